using Wetware.Core;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Host.Consensus.Storage;
using Wetware.Queue.Storage;

namespace Wetware.Host.Consensus;

/// <summary>
/// Delays a committed command while other threads read the data that it needs from the disk, so that the Raft loop does not block. Owned by
/// the Raft loop.
/// </summary>
internal sealed class ApplyPrefetch(GroupId id, IReplicatedState state, ILogWriter log)
{
    /// <summary>
    /// The maximum number of ticks that a command waits for its prefetch. After that, and until the prefetch ends, commands read their data
    /// directly on the Raft loop, where a hung disk is detected.
    /// </summary>
    public const int TicksMax = 20;

    /// <summary>
    /// A replica that lags behind the commit index by more than this many entries does not prefetch. Its reads then block the Raft loop,
    /// which slows down new appends (backpressure).
    /// </summary>
    private const ulong LagMax = 1024;

    private int _fetches;
    private int _ticksLeft;

    public bool IsHolding => _fetches > 0 && _ticksLeft > 0;

    public void Tick() => _ticksLeft = Math.Max(0, _ticksLeft - 1);

    /// <summary>Starts to prefetch the data for the next command. Returns true if applying it must wait for these reads.</summary>
    public bool TryHold(in Queue.CommittedCommand command, LogIndex commit)
    {
        if (_fetches > 0 || commit - command.Index > LagMax || state.Prefetch(command) is not [_, ..] reads)
        {
            return false;
        }

        var shares = Math.Min(reads.Length, ReaderPool.CountMax);
        _fetches = shares;
        _ticksLeft = TicksMax;
        for (var share = 0; share < shares; share++)
        {
            Fetch(reads, share, shares);
        }

        return IsHolding;
    }

    private void Fetch(ColdRead[] reads, int first, int step) => log.Fetch(id, () =>
        {
            for (var i = first; i < reads.Length; i += step)
            {
                // A failure is ignored here. The command repeats the read, and handles the error.
                _ = reads[i].TryFetch();
            }

            return () => _fetches--;
        });
}
