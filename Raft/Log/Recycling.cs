using Wetware.Raft.Log.Files;

namespace Wetware.Raft.Log;

/// <summary>
/// Plans how a log frees space on a full disk. Small batches (writes) are mostly padding, so old segments hold few needed bytes, but only
/// the oldest segment can be freed. A pass therefore copies the needed entries of one segment after another to the end of the log. The
/// space of each freed segment receives the entries of the next.
/// </summary>
internal sealed class Recycling(SegmentTable segments, LogTail tail, SegmentSizes sizes, SegmentUses uses)
{
    // The last segment that the current pass frees (zero if none runs), and the first segment that it fills with copies.
    private ulong _through;
    private ulong _firstWritten;

    public bool IsRunning => _through > 0;

    /// <summary>The bytes that a pass leaves free for the entries that are appended while it runs.</summary>
    private int MarginBytes => sizes.Smallest / 4 * 3;

    /// <summary>
    /// Ends a pass that is complete. Begins one if it would at least double the writable space, or if waiting would leave too little space
    /// to run it.
    /// </summary>
    public void Update()
    {
        if (IsRunning && (segments.Oldest.Number > _through || tail.Space == LogSpace.Enough))
        {
            End();
        }

        if (IsRunning || tail.Space == LogSpace.Enough || tail.IsLending)
        {
            return;
        }

        var (through, gain) = Plan(tail.RoomBytes, keptShare: 1, MarginBytes);
        var isLastChance = Plan(tail.RoomBytes, keptShare: 1, MarginBytes + (sizes.Smallest / 4)).Through < through;
        if (gain >= sizes.Smallest / 4 && (gain >= tail.ReserveBytes || isLastChance))
        {
            (_through, _firstWritten) = (through, tail.Active.Number + 1);
        }
        else if (
            through > 0
            && segments.Count > 1
            && !uses.Contains(segments.Oldest.Number)
            && segments.Oldest.LiveBytes < Math.Min(segments.Oldest.Bytes, tail.ReserveBytes) / 2
        )
        {
            // A whole pass gains too little. But the oldest segment is cheap to empty, and freeing it may already end the shortage.
            (_through, _firstWritten) = (segments.Oldest.Number, tail.Active.Number + 1);
        }
    }

    /// <summary>
    /// Ends the pass, and notes the padding in the segments that it wrote, so that the next pass does not count that as a gain.
    /// </summary>
    public void End()
    {
        foreach (var segment in segments.All)
        {
            segment.SlackBytes =
                segment.Number >= _firstWritten && segment != tail.Active
                    ? Math.Min(GarbageOf(segment), segment.Bytes / 4)
                    : segment.SlackBytes;
        }

        _through = 0;
    }

    /// <summary>Whether a pass could free all existing segments, including the current one.</summary>
    /// <param name="takenBytes">The disk space that another file, such as a snapshot, takes before the pass.</param>
    /// <param name="keptShare">The fraction of the entries' bytes that is still needed when the pass runs, from 0 to 1.</param>
    public bool CanFreeAll(long takenBytes = 0, double keptShare = 1) =>
        Plan(tail.RoomBytes - takenBytes, keptShare, MarginBytes).Through == tail.Active.Number;

    /// <summary>The number of the last segment that a pass can free (zero if none), and the bytes that the pass gains.</summary>
    private (ulong Through, long Gain) Plan(long room, double keptShare, int margin)
    {
        var (through, gain) = (0UL, 0L);
        foreach (var segment in segments.All)
        {
            var live = (long)(segment.LiveBytes * keptShare);
            var usable = room / sizes.Smallest * sizes.Smallest;
            if (segment == tail.Active ? live + margin > usable : live > 0 && live + margin > usable + tail.ReserveBytes)
            {
                break;
            }

            // If snapshot data refers to bytes of this segment, its file stays on the disk after it leaves the log, so it frees no space.
            var isRetained = uses.Contains(segment.Number);
            room += (isRetained ? 0 : segment.Bytes) - live;
            gain += isRetained ? -live : GarbageOf(segment) - segment.SlackBytes;
            through = segment.Number;
        }

        return (through, gain);
    }

    private long GarbageOf(Segment segment) => segment.Bytes - segment.LiveBytes - (segment == tail.Active ? tail.ReserveBytes : 0);
}
