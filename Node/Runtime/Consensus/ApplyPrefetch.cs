using Wetware.Core;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Host.Consensus.Storage;
using Wetware.Queue.Storage;
using Wetware.Raft;

namespace Wetware.Host.Consensus;

/// <summary>
/// Delays a committed command while other threads read the data that it needs from the disk, so that the Raft loop does not block. Owned by
/// the Raft loop.
/// </summary>
internal sealed class ApplyPrefetch(GroupId id, IReplicatedState machine, ILogWriter log)
{
    /// <summary>
    /// The most ticks that a command waits for its prefetch. Then commands read on the Raft loop until the prefetch has ended, which
    /// detects a disk that hangs.
    /// </summary>
    public const int TicksMax = 20;

    /// <summary>
    /// A replica that is more entries behind does not prefetch. Its reads then block the Raft loop, which slows down new appends
    /// (backpressure).
    /// </summary>
    private const ulong LagMax = 1024;

    private int _fetches;
    private int _ticksLeft;

    public bool IsHolding => _fetches > 0 && _ticksLeft > 0;

    public void Tick() => _ticksLeft = Math.Max(0, _ticksLeft - 1);

    /// <summary>Starts the reads for the next entry. Returns whether it must wait for them.</summary>
    public bool TryHold(in Entry entry, LogIndex commit, bool isAwaited)
    {
        if (_fetches > 0 || commit - entry.Index > LagMax || entry.Type != EntryType.Normal || entry.Data.Length < EntryHeader.Bytes)
        {
            return false;
        }

        var reads = machine.Prefetch(EntryHeader.CommandOf(entry) with { IsAwaited = isAwaited });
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
