using Wetware.Core;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Format;

namespace Wetware.Testing.Simulations;

/// <summary>The invariants of a log that take a pass over all its entries, and so are too costly for a node.</summary>
internal static class LogInvariants
{
    /// <summary>Whether all records of the log are on disk. Only then do its counters and its entries have to agree.</summary>
    public static bool IsFlushed(WriteAheadLog log) => log.PendingBytes == 0 && log.DurableBatch + 1 == log.OpenBatch;

    /// <summary>Recomputes the counters of a log that has nothing to flush, from the positions of its entries.</summary>
    public static void Check(WriteAheadLog log)
    {
        Invariant.Check(IsFlushed(log));
        var live = log.Segments.All.ToDictionary(static segment => segment, static _ => (Count: 0L, Bytes: 0L));
        foreach (var group in log.Groups)
        {
            var bytes = 0L;
            var lastReadable = group.FirstIndex.Previous;
            for (var index = group.FirstIndex; index <= group.StoredLast; index = index.Next)
            {
                var position = group.Table[index];
                Invariant.Check(position.HasRecord || position.State == EntryState.Lost);
                if (position.State == EntryState.Known && index == lastReadable.Next)
                {
                    lastReadable = index;
                }

                if (position.HasRecord)
                {
                    var segment = log.SegmentOf(position);
                    var size = RecordHeader.Occupied(position.Length);
                    live[segment] = (live[segment].Count + 1, live[segment].Bytes + size);
                    bytes += size;
                }
            }

            Invariant.Check(group.Bytes == bytes && group.LastIndex == lastReadable);
            Invariant.Check(group.DurableIndex <= group.StoredLast && !group.IsTouched);
        }

        // A count that is too low deletes a segment with needed entries. One that is too high keeps the segment for ever.
        foreach (var (segment, counted) in live)
        {
            Invariant.Check((segment.Live, segment.LiveBytes) == counted);
        }
    }
}
