using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Protocol.Blobs;
using Wetware.Raft.Log;

namespace Wetware.Host.Services.Blobs;

/// <summary>
/// The pinned blobs as the bytes of a <see cref="BlobArchiveFormat"/>. It stores only an index, and fetches each block again when its part
/// of the archive is read, so a backup needs no room for a copy. Safe for concurrent reads.
/// </summary>
internal sealed class BlobArchive
{
    /// <summary>The maximum number of missing blobs that get their own warning. The rest are only counted.</summary>
    private const int WarningsMax = 16;

    private readonly BlockExchange _exchange;
    private readonly List<Record> _records = [];
    private readonly List<long> _starts = [];
    private readonly List<string> _warnings = [];

    private BlobArchive(BlockExchange exchange) => _exchange = exchange;

    /// <summary>The size of all records, and their checksum.</summary>
    public SnapshotReference Data { get; private set; }

    /// <summary>Which blobs are left out, and why.</summary>
    public IReadOnlyList<string> Warnings => _warnings;

    /// <summary>Reads all pinned blobs once. Those that no node provides are left out, and named in <see cref="Warnings"/>.</summary>
    /// <param name="pins">The roots of the blobs.</param>
    /// <param name="exchange">Finds the blocks.</param>
    /// <param name="stop">Cancels the reading.</param>
    public static async Task<BlobArchive> OpenAsync(IReadOnlyCollection<Cid> pins, BlockExchange exchange, CancellationToken stop)
    {
        var archive = new BlobArchive(exchange);
        var missing = 0;

        foreach (var root in pins)
        {
            try
            {
                await archive.AddAsync(root, stop).ConfigureAwait(false);
            }
            catch (WetwareException failure) when (!stop.IsCancellationRequested)
            {
                if (++missing <= WarningsMax)
                {
                    archive._warnings.Add($"the backup lacks the pinned blob {root}: {failure.Message}");
                }
            }
        }

        if (missing > WarningsMax)
        {
            archive._warnings.Add($"the backup lacks {missing - WarningsMax} more pinned blobs");
        }

        return archive;
    }

    /// <summary>Reads a range of the records.</summary>
    /// <exception cref="WetwareException">A block is gone.</exception>
    public async Task<byte[]> ReadAsync(long start, int count, CancellationToken stop)
    {
        var bytes = new byte[count];
        var found = _starts.BinarySearch(start);
        for (var (i, done) = (found >= 0 ? found : ~found - 1, 0); done < count; i++)
        {
            var (cid, root, _) = _records[i];
            var block = root.IsNone ? null : await _exchange.GetAsync(cid, root, stop).ConfigureAwait(false);
            var rest = BlobArchiveFormat.Encode(cid, block).AsMemory((int)(start + done - _starts[i]));
            var taken = Math.Min(rest.Length, count - done);
            rest[..taken].CopyTo(bytes.AsMemory(done));
            done += taken;
        }

        return bytes;
    }

    /// <summary>Adds a whole blob, or nothing.</summary>
    private async Task AddAsync(Cid root, CancellationToken stop)
    {
        var (gate, seen, records, checksum) = (new Lock(), new HashSet<Cid>(), new List<Record>(), Data.Checksum);
        await BlobTree.ReadAsync(root, (cid, _, _) => FetchAsync(cid), Stream.Null, progress: null, stop).ConfigureAwait(false);
        Append(root, block: null);
        foreach (var record in records)
        {
            _records.Add(record);
            _starts.Add(Data.Bytes);
            Data = new(Data.Bytes + record.Bytes, checksum);
        }

        async Task<byte[]> FetchAsync(Cid cid)
        {
            var block = await _exchange.GetAsync(cid, root, stop).ConfigureAwait(false);
            lock (gate)
            {
                if (seen.Add(cid))
                {
                    Append(cid, block);
                }
            }

            return block;
        }

        void Append(Cid cid, byte[]? block)
        {
            var bytes = BlobArchiveFormat.Encode(cid, block);
            checksum = Crc32C.Append(checksum, bytes);
            records.Add(new(cid, block is null ? default : root, bytes.Length));
        }
    }

    /// <param name="Cid">The id of the block; in the record that ends a blob, the id of the blob's root.</param>
    /// <param name="Root">The root of the blob to which the block belongs; none in the record that ends a blob.</param>
    /// <param name="Bytes">The size of the encoded record.</param>
    private readonly record struct Record(Cid Cid, Cid Root, int Bytes);
}
