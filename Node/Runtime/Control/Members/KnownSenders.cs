using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Protocol.Members;

namespace Wetware.Host.Control.Members;

/// <summary>
/// Decides whose Raft messages this node accepts. A member accepts them only from members that it knows, so that an outsider cannot depose
/// the leader or replace entries. In group 1, this node accepts any sender in three cases: this node is not a member; it is the only voter;
/// or it has had no leader for a long time, which can mean that all other members were replaced while it was away. Safe for concurrent use.
/// </summary>
/// <param name="loop">The groups of this node.</param>
/// <param name="time">The clock.</param>
internal sealed class KnownSenders(RaftLoop loop, TimeProvider time)
{
    /// <summary>How long a member must be without a leader before it accepts unknown senders. An election takes a second or two.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <summary>
    /// After a longer gap than this between messages from unknown senders, the wait of <c>Patience</c> starts again. A real leader sends
    /// heartbeats more often.
    /// </summary>
    private static readonly TimeSpan s_pauseMax = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private long? _leaderlessSince;
    private long _askedAt;

    /// <summary>Whether Raft messages from a node are accepted for a group.</summary>
    public bool Accepts(GroupId id, NodeId sender)
    {
        if (loop.Find(id) is not { Topology: var status } group || group.Directory.Find(sender) is not null)
        {
            return true;
        }

        if (loop.Find(GroupInfo.First)?.Directory.Find(sender) is not null)
        {
            // Accept any member of the cluster: a group can move to any of them while this node is away.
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
            // A new replica accepts any sender: a node that has left the cluster still leads its groups until they have moved.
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
