using Wetware.Core;
using Wetware.Core.Files;
using Wetware.Core.Multiformats;
using Wetware.Core.Threading;
using Wetware.Protocol.Blobs;

namespace Wetware.Host.Services.Blobs;

/// <summary>
/// The blocks of a node: a file for each, named by its id, and an empty file for each blob that the node holds. A held blob is one that
/// this node must keep. Each held blob has a claim on its blocks, and unclaimed blocks are a cache. The files are indexed at the first use.
/// Safe for concurrent use.
/// </summary>
internal sealed class BlockFolder(string path, long bytesMax)
{
    private const string Held = ".held";

    private readonly FairSemaphore<PeerId> _access = new(capacity: 1, holdersPerKey: 1);
    private readonly Lock _lock = new();
    private readonly Dictionary<Cid, (long Bytes, PeerId Account)> _blocks = [];

    // Invariant: it contains exactly the blocks without claims.
    private readonly BlockCache _cache = new();
    private readonly Dictionary<Cid, int> _claims = [];
    private readonly Dictionary<Cid, HashSet<Cid>> _held = [];
    private long _bytes;
    private bool _isOpen;
    private bool _isClosed;

    public long BytesMax => bytesMax;

    public string FullPath => path;

    public bool Exists => Directory.Exists(path);

    public Cid[] Roots => Locked(() => _held.Keys.ToArray());

    /// <summary>
    /// Runs an operation once the account gets its turn in a fair queue, so that a flood of calls does not block pool threads at the lock.
    /// </summary>
    public Task<T> WithPermitAsync<T>(PeerId account, Func<T> operation, CancellationToken cancellationToken) =>
        _access.RunAsync(account, () => Task.Run(operation, cancellationToken), cancellationToken);

    /// <summary>Returns a verified block; null if it is missing. A damaged one is deleted, so that it is fetched again.</summary>
    public byte[]? Read(Cid cid) => Locked(() => Load(cid));

    /// <summary>Stores a verified block. Returns false if held blobs leave no room for it.</summary>
    public bool Write(Cid cid, byte[] block, PeerId account = default) =>
        Locked(() =>
        {
            if (Load(cid) is not null)
            {
                return true;
            }

            while (_bytes + Charge(block.Length) > bytesMax)
            {
                if (_cache.Victim is not { } oldest)
                {
                    return false;
                }

                Delete(oldest);
            }

            using (var file = Create(FileOf(cid)))
            {
                file.Write(block);
            }

            Index(cid, block.Length, account);
            Invariant.Check(_bytes <= bytesMax);
            return true;
        });

    /// <summary>Whether the node holds a blob and has all its blocks.</summary>
    public bool Holds(Cid root) =>
        Locked(() => _held.TryGetValue(root, out var blocks) && blocks.All(_blocks.ContainsKey) && File.Exists(FileOf(root) + Held));

    /// <summary>Syncs the blocks of a blob, and keeps them from now on.</summary>
    /// <exception cref="WetwareException">Some have been evicted, because the blob does not fit.</exception>
    public void Hold(Cid root)
    {
        var blocks = Locked(() => Tree(root).All(_blocks.ContainsKey) ? Adopt(root) : throw Full());
        var syncs = blocks
            .Chunk(Math.Max(Limits.SyncsPerThreadMin, (blocks.Length + Limits.SyncThreadsMax - 1) / Limits.SyncThreadsMax))
            .Select(share =>
                Task.Factory.StartNew(() => Array.ForEach(share, Sync), default, TaskCreationOptions.LongRunning, TaskScheduler.Default)
            );
        Task.WhenAll(syncs).GetAwaiter().GetResult();

        Locked(() =>
        {
            // Sync the folder first: the names of the blocks must be on disk before the file that marks the blob as held.
            DiskSync.SyncFolder(path);
            AtomicFile.Write(FileOf(root) + Held, static _ => { });
        });
    }

    /// <summary>Stops holding a blob, and deletes those of its blocks that no other held blob claims.</summary>
    public void Drop(Cid root) =>
        Locked(() =>
        {
            if (_held.Remove(root, out var claimed))
            {
                claimed.ToList().ForEach(cid => Count(cid, -1));
                File.Delete(FileOf(root) + Held);
            }

            Tree(root).Where(cid => !_claims.ContainsKey(cid)).ToList().ForEach(Delete);
        });

    /// <summary>
    /// Waits for the operation in progress, and refuses later ones, because a call can still run after the node has stopped.
    /// </summary>
    public void Close()
    {
        lock (_lock)
        {
            _isClosed = true;
        }
    }

    public WetwareException Full() =>
        new(FailureReason.Exhausted, $"the node has no room for the blob within blob-bytes-max = {bytesMax}; remove others, or raise it");

    /// <summary>Returns the content of a file; null if it is too long for a block, or shorter than it says.</summary>
    private static byte[]? ReadFile(string file)
    {
        using var stream = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite, bufferSize: 0);
        if (stream.Length > Protocol.Blobs.Limits.BlockBytesMax)
        {
            return null;
        }

        var block = BlockArrays.Rent((int)stream.Length);
        return stream.ReadAtLeast(block, block.Length, throwOnEndOfStream: false) == block.Length ? block : null;
    }

    private static WetwareException Unusable(Exception cause) =>
        new(FailureReason.Storage, $"the node cannot use its blobs: {cause.Message}", cause);

    private static long Charge(long bytes) => Math.Max(bytes, Limits.BlockBytesMin);

    /// <summary>
    /// Syncs a block, while others use the folder. If that fails, the block is deleted, because the operating system could report a second
    /// sync as successful although the data never reached the disk.
    /// </summary>
    private void Sync(Cid cid)
    {
        using var file = Locked(() => File.OpenHandle(FileOf(cid), FileMode.Open, FileAccess.Write, FileShare.Read | FileShare.Delete));
        try
        {
            DiskSync.Sync(file, FileOf(cid));
        }
        catch (IOException failure)
        {
            Locked(() => Delete(cid));
            throw Unusable(failure);
        }
    }

    private void Locked(Action operation) =>
        Locked(() =>
        {
            operation();
            return true;
        });

    private T Locked<T>(Func<T> operation)
    {
        lock (_lock)
        {
            if (_isClosed)
            {
                throw new WetwareException(FailureReason.Unavailable, "the node has stopped");
            }

            try
            {
                if (!_isOpen)
                {
                    Open();
                }

                return operation();
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                throw Unusable(failure);
            }
        }
    }

    private void Open()
    {
        var files = Exists ? new DirectoryInfo(path).GetFiles() : [];
        foreach (var file in files.OrderBy(static file => (file.Extension == Held, file.LastWriteTimeUtc)))
        {
            if (Cid.TryParse(file.Name, out var cid) && !_blocks.ContainsKey(cid))
            {
                Index(cid, file.Length, PeerId.None);
            }
            else if (file.Extension == Held && Cid.TryParse(file.Name.AsSpan(..^Held.Length), out var root))
            {
                Adopt(root);
            }
        }

        _isOpen = true;
    }

    private Cid[] Adopt(Cid root)
    {
        var claimed = _held.GetValueOrDefault(root) ?? (_held[root] = []);
        Tree(root).Where(claimed.Add).ToList().ForEach(cid => Count(cid, 1));
        return [.. claimed];
    }

    /// <summary>The ids of a blob's blocks, found by following the links in the tree blocks that this node stores.</summary>
    private HashSet<Cid> Tree(Cid root)
    {
        var found = new HashSet<Cid>();
        var open = new Stack<Cid>([root]);
        while (open.TryPop(out var cid))
        {
            if (found.Add(cid) && cid.IsTree && Load(cid) is { } block)
            {
                TreeBlock.Decode(block).ForEach(link => open.Push(link.Cid));
            }
        }

        return found;
    }

    private byte[]? Load(Cid cid)
    {
        if (_blocks.ContainsKey(cid) && File.Exists(FileOf(cid)) && ReadFile(FileOf(cid)) is { } block && cid.Identifies(block))
        {
            Count(cid, 0);
            return block;
        }

        Delete(cid);
        return null;
    }

    private void Index(Cid cid, long bytes, PeerId account)
    {
        _blocks.Add(cid, (Charge(bytes), account));
        _bytes += Charge(bytes);
        Count(cid, 0);
    }

    /// <summary>Changes the number of claims on a block. A block without claims enters the cache as its most recently used entry.</summary>
    private void Count(Cid cid, int change)
    {
        _claims.Remove(cid, out var claims);
        Invariant.Check(claims + change >= 0);
        _cache.Remove(cid);
        if (claims + change > 0)
        {
            _claims[cid] = claims + change;
        }
        else if (_blocks.TryGetValue(cid, out var block))
        {
            _cache.Add(cid, block.Bytes, block.Account);
        }
    }

    private void Delete(Cid cid)
    {
        if (_blocks.Remove(cid, out var block))
        {
            _cache.Remove(cid);
            _bytes -= block.Bytes;
            Invariant.Check(_bytes >= 0);
            File.Delete(FileOf(cid));
        }
    }

    private FileStream Create(string file)
    {
        DiskSync.CreateFolder(path);
        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        return new FileStream(file, options);
    }

    private string FileOf(Cid cid) => Path.Combine(path, cid.ToString());
}
