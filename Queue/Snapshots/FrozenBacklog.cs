using System.Runtime.InteropServices;
using Wetware.Queue.Frontier;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Snapshots;

/// <summary>
/// A frozen copy of a backlog (the dedupe keys and waiting messages of a packed queue). Any thread can write it to a snapshot.
/// </summary>
internal sealed class FrozenBacklog(Backlog backlog)
{
    public const int ListBytesMin = 24;
    public const int BucketBytesMin = 12;

    public readonly uint BlockCount = (uint)backlog.Blocks.Count;

    private readonly FrozenKeys _keys = new(backlog.Keys);
    private readonly (SlabAllocator Live, SlabAllocator Copy) _tails = (backlog.Tails, backlog.Tails.Freeze());
    private readonly uint _nextBlock = backlog.Blocks.Next;
    private readonly ulong[] _counters = [backlog.Bytes, backlog.KeysAccepted, backlog.History];
    private readonly KeyValuePair<int, PackedList>[] _lists = [.. backlog.Lists];

    /// <summary>
    /// About how many bytes <see cref="Save"/> would write. Each dedupe key counts with its 16-bit tag, plus a share of the keys that are
    /// not in blocks yet.
    /// </summary>
    public static long Measure(Backlog backlog) =>
        backlog.TailBytes + (3L * backlog.Keys.Count) + (8L * backlog.Blocks.Count) + ((long)ListBytesMin * backlog.Lists.Count);

    /// <summary>Writes the backlog without the contents of its blocks, which the snapshot stores like payloads.</summary>
    public void Save(ref SnapshotWriter writer)
    {
        writer.UInt32(_nextBlock);
        foreach (var counter in _counters)
        {
            writer.UInt64(counter);
        }

        writer.UInt32((uint)_lists.Length);
        foreach (var (number, list) in _lists)
        {
            writer.UInt32((uint)number);
            writer.UInt32(list.Added);
            writer.UInt32(list.Taken);
            writer.UInt32((uint)list.Position);
            writer.Bytes(MemoryMarshal.AsBytes(list.Blocks.Items));
            Write(ref writer, list.Tail, list.Tail.Count, _tails.Copy);
        }

        writer.UInt32((uint)_keys.BucketCount);
        foreach (var bucket in _keys.Buckets)
        {
            writer.Bytes(MemoryMarshal.AsBytes(bucket.Blocks.Items));
            Write(ref writer, bucket.Tags, bucket.Blocks.Count * KeyBucket.BlockTagBytes, _keys.Cells);
            Write(ref writer, bucket.Newest, bucket.Newest.Count, _keys.Cells);
        }
    }

    /// <summary>Ends the use of this copy.</summary>
    public void Release()
    {
        _keys.Release();
        _tails.Live.Release();
    }

    private static void Write(ref SnapshotWriter writer, in CellList list, int count, SlabAllocator cells)
    {
        writer.UInt32((uint)count);
        writer.Put(list.Read(count, cells));
    }
}
