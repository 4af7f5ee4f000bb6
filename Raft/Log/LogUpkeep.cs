namespace Wetware.Raft.Log;

/// <summary>
/// Frees the disk space that the owner of a log leaves in use. It runs in <see cref="WriteAheadLog.Commit"/>, once a Raft core uses the
/// log. An owner that reclaims after its own commits leaves it nothing to do.
/// </summary>
internal sealed class LogUpkeep(LogRoom room, SegmentTable segments, Action flush)
{
    /// <summary>
    /// Old entries are copied out of mostly unused segments only if the log has more segments than this, or has just been opened. Fewer
    /// segments are not worth the copying, because the next snapshot frees them.
    /// </summary>
    private const int SparseSegmentsMax = 8;

    // The active segment at the last attempt to copy entries; zero before the first.
    private ulong _movedIn;

    /// <summary>Flushes the open batch, and then frees what could have been freed before.</summary>
    public void Commit()
    {
        var wasReclaimable = room.CanReclaim;
        flush();
        if (room.IsReclaiming)
        {
            return;
        }

        try
        {
            if (wasReclaimable)
            {
                room.Reclaim();
            }

            if (_movedIn == 0 || (segments.Count > SparseSegmentsMax && _movedIn != segments.Newest!.Number))
            {
                MoveOldEntries();
            }
        }
        catch (DiskFullException)
        {
            // The caller's batch is durable, and the log continues. The next append that lacks room reports the full disk.
            flush();
        }
    }

    /// <remarks>Each start begins a segment. So after 20 restarts without a snapshot, a few old entries would keep 20 segments.</remarks>
    private void MoveOldEntries()
    {
        _movedIn = segments.Newest!.Number;
        while (segments.Oldest.Number < _movedIn && room.IsOversized && room.IsSparse && room.MoveOldest())
        {
            flush();
            room.Reclaim();
        }
    }
}
