using Wetware.Raft.Log;

namespace Wetware.Host.Consensus.Storage;

/// <summary>
/// Starts the compaction of log segments of which little is still used, and finds room for that on a full disk. Owned by the Raft loop.
/// </summary>
/// <remarks>
/// After a purge, one chunk of 1 MiB may keep a segment of 64 MiB, while ballast (placeholder files that reserve disk space) has taken all
/// the room that the purge has freed. To copy the chunk out of its segment, the compactor then borrows space from the ballast. The loan is
/// safe, because the freed segment is more than twice as large as the copy.
/// </remarks>
internal sealed class SegmentCompactor
{
    private readonly WriteAheadLog _log;
    private readonly Action<long> _borrow;
    private bool _hasLoan;

    public SegmentCompactor(WriteAheadLog log)
    {
        _log = log;
        _borrow = bytes => _hasLoan = log.Room.TryLend(bytes);
    }

    /// <summary>
    /// Starts a compaction if one is due, or returns the space that the last one borrowed. Called once a second at the default tick.
    /// </summary>
    /// <param name="isShort">Whether the disk is short of room.</param>
    public void Look(bool isShort)
    {
        var parts = _log.Snapshots.Parts;
        if (parts.IsCompacting)
        {
            return;
        }

        if (_hasLoan)
        {
            _hasLoan = false;
            _log.Room.EndLoan();
            return;
        }

        parts.Compact(isShort, prepare: isShort ? _borrow : null);
    }
}
