using Wetware.Core;

namespace Wetware.Raft.Log;

/// <summary>The records of some entries of a group, which any thread can verify while the log stays in use.</summary>
internal sealed class StoredEntries
{
    private readonly GroupId _group;
    private readonly List<(LogIndex Index, Segment Segment, EntryPosition Position)> _records = [];

    internal StoredEntries(GroupId group, LogIndex from) => (_group, Next) = (group, from);

    /// <summary>The index after the last of these entries.</summary>
    public LogIndex Next { get; private set; }

    /// <summary>The size of the records in bytes.</summary>
    public long Bytes { get; private set; }

    /// <summary>Reads the records from their segments.</summary>
    /// <returns>
    /// The last entry that cannot be read or fails its checksum; null if there is none. The log may have removed or moved it in the
    /// meantime, so the thread that owns the log must read this entry again before it counts as damaged.
    /// </returns>
    public LogIndex? FindDamaged()
    {
        for (var i = _records.Count - 1; i >= 0; i--)
        {
            var (index, segment, position) = _records[i];
            try
            {
                if (!SegmentRecords.TryRead(segment, _group, index, position, out _))
                {
                    return index;
                }
            }
            catch (ObjectDisposedException)
            {
                // The log has closed the segment because it is no longer needed. That is not damage.
            }
        }

        return null;
    }

    internal void Add(Segment? segment, in EntryPosition position)
    {
        if (segment is not null)
        {
            _records.Add((Next, segment, position));
        }

        (Next, Bytes) = (Next.Next, Bytes + Format.RecordHeader.Occupied(position.Length));
    }
}
