using Wetware.Core;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Consensus.Membership;
using Wetware.Raft;

namespace Wetware.Host.Consensus.Snapshots;

/// <summary>Determines which old log entries a leader keeps for members that are catching up.</summary>
/// <param name="node">The Raft core of this member.</param>
/// <param name="quorum">Knows whose disk is full. Such a member cannot store the entries, but perhaps a smaller state after them.</param>
internal sealed class CatchUpRetention(RawNode node, QuorumMonitor quorum)
{
    /// <summary>
    /// Ticks for which entries are kept for a silent member: a minute at the default tick, which is enough for a restart.
    /// </summary>
    private const int PatienceTicks = 1_200;

    private readonly Dictionary<NodeId, long> _heardAt = [];
    private long _ticks;

    /// <summary>Notes which members are active.</summary>
    public void Tick()
    {
        _ticks++;
        Hear(node.ConfState.Voters.AsSpan());
        Hear(node.ConfState.Learners.AsSpan());
        foreach (var (member, at) in _heardAt)
        {
            if (_ticks - at > PatienceTicks)
            {
                _heardAt.Remove(member);
            }
        }
    }

    /// <summary>The lowest index that any member will need after the snapshot that it is receiving; zero if no member needs one.</summary>
    /// <param name="isLarge">
    /// Whether a snapshot is much larger than the log. Then members that are merely behind, and receive no snapshot, count too.
    /// </param>
    public LogIndex FindNext(bool isLarge)
    {
        var needed = LogIndex.Zero;
        foreach (var member in node.ConfState.Voters.Concat(node.ConfState.Learners))
        {
            var isAwaited = isLarge && _heardAt.ContainsKey(member) && quorum.FaultOf(member) != DiskFault.Full;
            if (node.TryProgress(member, out var progress) && (progress.NeedsSnapshot || isAwaited))
            {
                var next = progress.NeedsSnapshot || progress.Match == LogIndex.Zero ? progress.Next : progress.Match.Next;
                Invariant.Check(next > LogIndex.Zero);
                needed = needed == LogIndex.Zero || next < needed ? next : needed;
            }
        }

        return needed;
    }

    private void Hear(ReadOnlySpan<NodeId> members)
    {
        foreach (var member in members)
        {
            if (node.TryProgress(member, out var progress) && progress.RecentActive)
            {
                _heardAt[member] = _ticks;
            }
        }
    }
}
