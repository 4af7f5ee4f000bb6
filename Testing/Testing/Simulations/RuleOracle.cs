using Wetware.Core;
using Wetware.Raft;

namespace Wetware.Testing.Simulations;

/// <summary>
/// Checks rules of the protocol directly: whatever a member believes or does must be justified by the messages that have reached it. A
/// broken rule rarely leads to two leaders or a lost entry within one run, so <see cref="GroupOracle"/> alone would miss it.
/// </summary>
internal abstract class RuleOracle
{
    public virtual void Sent(SimMember member, in Message message) { }

    /// <summary>A message has reached a member. The member may handle it later, or never.</summary>
    public virtual void Received(SimMember member, in Message message) { }

    /// <summary>A member hands an entry to its log.</summary>
    public virtual void Appended(SimMember member, in Entry entry) { }

    /// <summary>An iteration of a member's Raft loop has ended. It may have handled several events.</summary>
    public virtual void Turned(SimMember member, in MemberState before, in MemberState now) { }

    /// <summary>
    /// A member has answered a read with the given read index. The read began at <c>askedAt</c>, in microseconds of virtual time.
    /// </summary>
    public virtual void Read(SimMember member, LogIndex index, long askedAt) { }

    /// <summary>
    /// Whether a majority of the voters agrees, and in a joint configuration also a majority of the outgoing voters. It does not use the
    /// quorum code under test.
    /// </summary>
    protected static bool IsQuorum(ConfState config, Func<NodeId, bool> agrees) =>
        config.Voters.Count(agrees) > config.Voters.Length / 2
        && (config.VotersOutgoing.IsEmpty || config.VotersOutgoing.Count(agrees) > config.VotersOutgoing.Length / 2);
}
