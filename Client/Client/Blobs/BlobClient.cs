using Microsoft.Win32.SafeHandles;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Protocol.Blobs;
using Wetware.Protocol.Wire;

namespace Wetware.Client;

/// <summary>
/// Stores and fetches blobs: files that are addressed by the hash of their content. A blob can be fetched through any node, wherever it is
/// stored, and each block is verified against its hash. Safe for concurrent use. Every method throws <see cref="WetwareException"/> if the
/// node refuses the call, or if all nodes are lost.
/// </summary>
public sealed class BlobClient
{
    internal const int ReplicasDefault = 3;

    private readonly ISessionSource _source;
    private readonly Action<long, long>? _progress;

    internal BlobClient(ISessionSource source, Action<long, long>? progress = null) => (_source, _progress) = (source, progress);

    /// <summary>Returns a client whose transfers report their progress.</summary>
    /// <param name="progress">Called for each block in order, with the bytes so far and the total size, which is 0 if unknown.</param>
    public BlobClient WithProgress(Action<long, long> progress) => new(_source, progress);

    /// <summary>Stores content, and returns its id. It is pinned on up to three nodes until you remove it; see <see cref="PinAsync"/>.</summary>
    public async Task<Cid> PutAsync(Stream content, ContentHash hash = ContentHash.Sha256, CancellationToken cancellationToken = default)
    {
        var blob = await CacheAsync(content, hash, cancellationToken).ConfigureAwait(false);
        await PinAsync(blob, ReplicasDefault, cancellationToken).ConfigureAwait(false);
        return blob;
    }

    /// <summary>Adds content to the cache of the node, which can evict it unless it is pinned.</summary>
    internal async Task<Cid> CacheAsync(
        Stream content,
        ContentHash hash = ContentHash.Sha256,
        CancellationToken cancellationToken = default
    )
    {
        var (sent, total) = (0L, content.CanSeek ? content.Length - content.Position : 0);
        return (await BlobTree.WriteAsync(content, hash, PutBlockAsync, cancellationToken).ConfigureAwait(false)).Cid;

        Task PutBlockAsync(Cid cid, byte[] block)
        {
            sent += cid.IsTree ? 0 : block.Length;
            _progress?.Invoke(sent, total);
            return AskAsync(
                async blobs =>
                {
                    using var answer = blobs.Put(cid.Span, block, cancellationToken);
                    await answer.ConfigureAwait(false);
                    return true;
                },
                cancellationToken
            );
        }
    }

    /// <summary>Writes the content of a blob to a stream.</summary>
    public Task GetAsync(Cid blob, Stream destination, CancellationToken cancellationToken = default) =>
        BlobTree.ReadAsync(blob, (cid, _, _) => BlockAsync(cid, blob, cancellationToken), destination, _progress, cancellationToken);

    /// <summary>Downloads a blob to a file. Blocks that the file already has, as after an interruption, are not fetched.</summary>
    public async Task DownloadAsync(Cid blob, string path, CancellationToken cancellationToken = default)
    {
        var top = await BlockAsync(blob, blob, cancellationToken).ConfigureAwait(false);
        using var file = new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.Read, bufferSize: 0);
        var handle = file.CanSeek && file.Length > 0 ? file.SafeFileHandle : null;
        await BlobTree.ReadAsync(blob, FindAsync, file, _progress, cancellationToken).ConfigureAwait(false);
        if (handle is not null)
        {
            file.SetLength(file.Position);
        }

        // Pipes and devices have nothing to sync.
        if (file.CanSeek && file.Length > 0)
        {
            Core.Files.DiskSync.Sync(file);
        }

        async Task<byte[]> FindAsync(Cid cid, long offset, long? size) =>
            size is null
                ? top
                : Present(handle, cid, offset, size.Value) ?? await BlockAsync(cid, blob, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Makes the cluster keep a blob on <paramref name="replicas"/> nodes, and replace lost copies.</summary>
    /// <returns>The number of nodes that have it on disk now. It is at least 1.</returns>
    public Task<int> PinAsync(Cid blob, int replicas, CancellationToken cancellationToken = default) =>
        AskAsync(
            async blobs =>
            {
                using var answer = blobs.Pin(blob.Span, (uint)replicas, cancellationToken);
                return (int)(await answer.ConfigureAwait(false)).Holders;
            },
            cancellationToken
        );

    /// <summary>
    /// Removes this account's pin, and deletes the blob from all nodes unless another account still pins it. Only an operator can delete a
    /// blob that is not pinned. Returns whether the blob was pinned.
    /// </summary>
    public Task<bool> RemoveAsync(Cid blob, CancellationToken cancellationToken = default) =>
        AskAsync(
            async blobs =>
            {
                using var answer = blobs.Remove(blob.Span, cancellationToken);
                return (await answer.ConfigureAwait(false)).WasPinned;
            },
            cancellationToken
        );

    /// <summary>The pinned blobs.</summary>
    public Task<IReadOnlyList<BlobInfo>> ListAsync(CancellationToken cancellationToken = default) =>
        AskAsync<IReadOnlyList<BlobInfo>>(
            async blobs =>
            {
                using var answer = blobs.List(cancellationToken);
                var pins = new List<BlobInfo>();
                foreach (var pin in (await answer.ConfigureAwait(false)).Pins)
                {
                    pins.Add(new BlobInfo(Cid.TryFromBytes(pin.Root.Span, out var cid) ? cid : default, (long)pin.Size, (int)pin.Replicas));
                }

                return pins;
            },
            cancellationToken
        );

    /// <summary>Asks one node for a block, and verifies it.</summary>
    internal static async Task<byte[]> BlockAsync(BlobStore.Client blobs, Cid cid, Cid root, CancellationToken cancellationToken)
    {
        using var answer = blobs.Get(cid.Span, root.Span, cancellationToken);
        var block = BlockArrays.Copy((await answer.ConfigureAwait(false)).Block.Span);
        return cid.Identifies(block) ? block : throw new WetwareException($"the node sent other content than {cid}");
    }

    private static byte[]? Present(SafeFileHandle? file, Cid cid, long offset, long size)
    {
        if (file is null || cid.IsTree || size > Protocol.Blobs.Limits.BlockBytesMax)
        {
            return null;
        }

        var block = BlockArrays.Rent((int)size);
        return RandomAccess.Read(file, block, offset) == size && cid.Identifies(block) ? block : null;
    }

    private Task<byte[]> BlockAsync(Cid cid, Cid root, CancellationToken cancellationToken) =>
        AskAsync(blobs => BlockAsync(blobs, cid, root, cancellationToken), cancellationToken);

    private Task<T> AskAsync<T>(Func<BlobStore.Client, Task<T>> ask, CancellationToken cancellationToken) =>
        _source.CallAsync(services => ask(services.Blobs), cancellationToken);
}
