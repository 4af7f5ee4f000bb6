using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Protocol.Members;

namespace Wetware.Host.Control.Members;

/// <summary>
/// Decides whether a node can take part in the consensus of a group. A member hears only those members that it knows, so that a node which
/// is not a member cannot depose the leader or replace entries. There are two exceptions: a node that is not a member itself, or the only
/// one, hears all nodes, and so does one that has had no leader for long, because all others may have been replaced while it was away. Safe
/// for concurrent use.
/// </summary>
/// <param name="loop">The groups of this node.</param>
/// <param name="time">The clock.</param>
internal sealed class KnownSenders(RaftLoop loop, TimeProvider time)
{
    /// <summary>How long a member waits for a leader that it knows. An election takes a second or two.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <summary>A leader sends heartbeats more often than this. After a longer pause, the wait starts again.</summary>
    private static readonly TimeSpan s_pauseMax = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private long? _leaderlessSince;
    private long _askedAt;

    /// <summary>Whether the messages of a node count.</summary>
    public bool Accepts(GroupId id, NodeId sender)
    {
        if (loop.Find(id) is not { Topology: var status } group || group.Directory.Find(sender) is not null)
        {
            return true;
        }

        if (loop.Find(GroupInfo.First)?.Directory.Find(sender) is not null)
        {
            // Hear any member of the cluster: a placement group can move to any of them while this node is away.
            return true;
        }

        if (status.Leader == sender)
        {
            // This leader was accepted after a long time without one. Its entries will show that it is a member.
            return true;
        }

        var isMember = status.Voters.Contains(status.Node) || status.Learners.Contains(status.Node);
        if (id != GroupInfo.First)
        {
            // A new replica hears anyone: a node that has left the cluster still leads its groups until they have moved.
            return !isMember;
        }

        return !isMember || (status.Voters.Length == 1 && status.Voters[0] == status.Node) || IsLostFor(status.Leader == NodeId.None);
    }

    private bool IsLostFor(bool isLeaderless)
    {
        lock (_gate)
        {
            var now = time.GetTimestamp();
            var isPaused = time.GetElapsedTime(_askedAt, now) > s_pauseMax;
            _askedAt = now;
            _leaderlessSince = isLeaderless ? (isPaused ? now : _leaderlessSince ?? now) : null;
            Invariant.Check(_leaderlessSince is null || _leaderlessSince <= now);
            return _leaderlessSince is { } since && time.GetElapsedTime(since, now) > Patience;
        }
    }
}
