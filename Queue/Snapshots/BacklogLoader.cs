using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Wetware.Queue.Frontier;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Snapshots;

/// <summary>
/// Reads a backlog (the dedupe keys and waiting messages of a packed queue), as <see cref="FrozenBacklog"/> has written it to a snapshot.
/// The blocks that hold most of them stay on the disk.
/// </summary>
internal sealed class BacklogLoader(SnapshotReader reader, Backlog backlog, LaneSet? lanes)
{
    private const string Damage = "the snapshot contains an impossible backlog";

    /// <summary>Loads the backlog, after the lanes and messages of its queue.</summary>
    /// <param name="payloads">Finds the blocks.</param>
    /// <param name="version">The number of the snapshot's format.</param>
    /// <param name="room">The number of free slots in the message store, which limits the number of blocks.</param>
    public void Load(PayloadLoader payloads, int version, int room)
    {
        var (format, least) = (default(SavedMessageFormat), 0UL);
        for (var left = reader.Count(room, SavedMessageFormat.BytesMin); left > 0; left--)
        {
            var saved = format.Read(reader, version, out var place);
            SnapshotReader.Require(saved.Offset >= least && saved.Offset < uint.MaxValue, Damage);
            backlog.Blocks.Place((uint)saved.Offset, payloads.Add(place, hasHeaders: false), saved.PayloadHash);
            least = saved.Offset + 1;
        }

        backlog.Blocks.Next = reader.UInt32();
        SnapshotReader.Require(backlog.Blocks.Next >= least, Damage);
        (backlog.Bytes, backlog.KeysAccepted, backlog.History) = (reader.UInt64(), reader.UInt64(), reader.UInt64());
        for (var left = reader.Count(int.MaxValue, FrozenBacklog.ListBytesMin); left > 0; left--)
        {
            LoadList();
        }

        var buckets = reader.Count(int.MaxValue, FrozenBacklog.BucketBytesMin);
        for (var i = 0; i < buckets; i++)
        {
            backlog.Keys.Restore(i, LoadBucket());
        }

        SnapshotReader.Require(buckets == (backlog.Keys.Count / Limits.BucketKeys) + 1, Damage);
    }

    private void LoadList()
    {
        var number = (int)reader.UInt32();
        var list = new PackedList
        {
            Added = reader.UInt32(),
            Taken = reader.UInt32(),
            Position = (int)reader.UInt32(),
            Blocks = Read<PackedList.BlockEnd>(),
            Tail = Read(backlog.Tails),
        };
        var (end, position) = (list.Taken, (uint)list.Position);
        foreach (var block in list.Blocks.Items)
        {
            SnapshotReader.Require(block.End > end && backlog.Blocks.LengthOf(block.Number) > 0, Damage);
            (end, position) = (block.End, 0);
        }

        var lane = number / Backlog.Priorities;
        var fits = lanes is null ? number == 0 && list.Taken == 0 : lane > 0 && lane <= lanes.All.Count;
        SnapshotReader.Require(
            fits && position == 0 && list.Position >= 0 && end <= list.Added && list.Count > 0 && backlog.TryRestore(number, list),
            Damage
        );
        lanes?.All[lane - 1].Open += list.Count;
        lanes?.Pack(lane, list.Count);
    }

    private KeyBucket LoadBucket()
    {
        var bucket = new KeyBucket { Blocks = Read<uint>(), Tags = Read(backlog.Keys.Cells) };
        var newest = reader.Bytes(KeyBucket.BlockBytes - 1);
        SnapshotReader.Require(
            bucket.Tags.Count == (long)bucket.Blocks.Count * KeyBucket.BlockTagBytes && newest.Length % KeyBucket.KeyBytes == 0,
            Damage
        );
        bucket.Add(MemoryMarshal.Cast<byte, UInt128>(newest), backlog.Keys.Cells, backlog.Blocks);
        foreach (var block in bucket.Blocks.Items)
        {
            SnapshotReader.Require(backlog.Blocks.LengthOf(block) == KeyBucket.BlockBytes, Damage);
        }

        return bucket;
    }

    private CellList Read(SlabAllocator cells)
    {
        var (list, bytes) = (default(CellList), reader.Count(Array.MaxLength, bytesEach: 1));
        while (list.Count < bytes)
        {
            list.Add(reader.Take(Math.Min(bytes - list.Count, Limits.ArenaChunkBytes)), cells);
        }

        return list;
    }

    private AppendList<T> Read<T>()
        where T : unmanaged
    {
        var (list, bytes) = (default(AppendList<T>), reader.Count(Array.MaxLength, bytesEach: 1));
        SnapshotReader.Require(bytes % Unsafe.SizeOf<T>() == 0, Damage);
        for (var rest = MemoryMarshal.AsBytes(list.Extend(bytes / Unsafe.SizeOf<T>())); !rest.IsEmpty; )
        {
            var piece = reader.Take(Math.Min(rest.Length, Limits.ArenaChunkBytes));
            piece.CopyTo(rest);
            rest = rest[piece.Length..];
        }

        return list;
    }
}
