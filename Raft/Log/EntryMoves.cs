using Wetware.Core;
using Wetware.Raft.Log.Format;

namespace Wetware.Raft.Log;

/// <summary>
/// Copies entries of one group from an old segment to the end of the log, so that the segment can be deleted. Until the copies are on disk,
/// the entries are read from their old place. The open batch is the set of records that the next flush will write.
/// </summary>
internal sealed class EntryMoves(WriteAheadLog log, GroupLog group, EntryTable entries)
{
    private List<Move> _open = [];
    private List<Move> _flushing = [];

    // The segment that is being emptied, and the last index that has been examined for it. The next call continues there.
    private ulong _segment;
    private LogIndex _through;

    private readonly record struct Move(LogIndex Index, EntryPosition From, EntryPosition To);

    /// <summary>
    /// Copies entries from a segment to the open batch, up to <paramref name="bytesMax"/> bytes. Unreadable entries stay, and so does the
    /// segment, until they are repaired.
    /// </summary>
    /// <returns>Bytes copied, headers included.</returns>
    /// <exception cref="DiskFullException">There is no room for another segment.</exception>
    public long OutOf(Segment segment, long bytesMax)
    {
        if (_segment != segment.Number)
        {
            (_segment, _through) = (segment.Number, LogIndex.Zero);
        }

        var bytes = 0L;
        var index = new LogIndex(Math.Max(_through.Value, entries.Offset.Value)).Next;
        for (; index <= entries.StoredLast && bytes < bytesMax; index = index.Next)
        {
            var from = entries[index];
            if (from.HasRecord && from.Segment == (uint)segment.Number && from.State == EntryState.Known && TryCopy(index, from))
            {
                bytes += RecordHeader.Padded(from.Length);
            }

            _through = index;
        }

        return bytes;
    }

    /// <summary>Called when the open batch is closed for a flush. The copies made so far belong to that flush.</summary>
    public void BeginFlush() => (_open, _flushing) = (_flushing, _open);

    /// <summary>Called when the flush has ended. The copies in that flush are on disk, so reads use them from here on.</summary>
    /// <param name="batch">The number of the last batch on disk.</param>
    public void EndFlush(ulong batch)
    {
        foreach (var (index, from, to) in _flushing)
        {
            entries.Moved(index, from, to, batch);
        }

        _flushing.Clear();
    }

    private bool TryCopy(LogIndex index, in EntryPosition from)
    {
        // For the largest entry, ArrayPool.Shared would keep 16 MiB on this thread, outside any budget.
        var buffer = ByteArrays.Rent(RecordHeader.Bytes + from.Length);
        var isRead = log.TryRead(group.Id, index, from, out var entry, buffer);
        if (isRead)
        {
            AppendCopy(entry, from);
        }

        ByteArrays.Return(buffer);
        return isRead;
    }

    private void AppendCopy(in Entry entry, in EntryPosition old)
    {
        var at = group.AddRecord(entry, RecordFlags.Restates, out var segment);
        segment.AddLive(old.Length);
        _open.Add(new(entry.Index, old, old with { Segment = (uint)segment.Number, Offset = at }));
    }
}
