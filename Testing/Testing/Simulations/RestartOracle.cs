using Wetware.Core;
using Wetware.Raft;

namespace Wetware.Testing.Simulations;

/// <summary>
/// Checks that a restarted member takes part in no election until it has heard from a leader or from all voters, or has waited for two
/// election timeouts. The reason is that its disk may have been replaced by an older copy.
/// </summary>
internal sealed class RestartOracle : RuleOracle
{
    // The restarted members that must still wait, each with the members from which it has heard.
    private readonly Dictionary<NodeId, HashSet<NodeId>> _waiting = [];
    private readonly Dictionary<NodeId, RawNode> _lives = [];

    public override void Received(SimMember member, in Message message)
    {
        _waiting.GetValueOrDefault(member.Id)?.Add(message.From);
        if (message.Type is MessageType.MsgApp or MessageType.MsgHeartbeat or MessageType.MsgSnap)
        {
            _waiting.Remove(member.Id);
        }
    }

    public override void Turned(SimMember member, in MemberState before, in MemberState now)
    {
        if (_lives.GetValueOrDefault(member.Id) != member.Raft)
        {
            (_lives[member.Id], _waiting[member.Id]) = (member.Raft, [member.Id]);
        }

        if (!_waiting.TryGetValue(member.Id, out var heard))
        {
            return;
        }

        if (
            before.Term == Term.Zero
            || before.Config != now.Config
            || member.Raft.SoftState.Leader != NodeId.None
            || member.Raft.Core.Ticks >= 2 * SimulationOptions.ElectionTicks
            || (heard.IsSupersetOf(now.Config.Voters) && heard.IsSupersetOf(now.Config.VotersOutgoing))
        )
        {
            _waiting.Remove(member.Id);
        }
        else if (now.Role != Role.Follower || (now.Vote != before.Vote && now.Vote != NodeId.None))
        {
            throw member.Oracle.Failure($"node {member.Id} takes part in an election before it has heard from all voters since its start");
        }
    }
}
