using Wetware.Core;
using Wetware.Raft;

namespace Wetware.Testing.Simulations;

/// <summary>The rules of log replication (Ongaro 2014, section 3.5).</summary>
internal sealed class ReplicationOracle(Simulation world) : RuleOracle
{
    // The highest acknowledgement of each follower that has reached the leader of a term.
    private readonly Dictionary<(Term Term, NodeId Follower), LogIndex> _acknowledged = [];

    // The highest commit index that any member is known to have had.
    private LogIndex _commit;

    public override void Sent(SimMember member, in Message message)
    {
        Note(member.Raft.HardState.Commit, isLeader: member.Raft.SoftState.Role == Role.Leader);

        // A heartbeat's commit index must not exceed what the follower has acknowledged. The follower checks that index against its own
        // log, so without this rule the mistake would show only as a false report of lost entries.
        if (message.Type == MessageType.MsgHeartbeat && message.Commit > _acknowledged.GetValueOrDefault((message.Term, message.To)))
        {
            throw member.Oracle.Failure(
                $"leader {member.Id} tells node {message.To} to commit {message.Commit}, which it has not acknowledged"
            );
        }

        if (message is { Type: MessageType.MsgAppResp, Context: Message.LostEntries } && message.Term == member.Raft.HardState.Term)
        {
            member.Oracle.Require(
                member.Raft.IsRepairing || member.Raft.Core.Agreed > LogIndex.Zero,
                $"node {member.Id} reports lost entries, but would vote without them"
            );
        }

        if (message is not { Type: MessageType.MsgAppResp, Reject: false } || message.Term != member.Raft.HardState.Term)
        {
            return;
        }

        var leader = world.Members(member.Group)[message.To.Value - 1];
        var (here, there) = (member.TermAt(message.Index), leader.TermAt(message.Index));
        if (leader.IsUp && MemberState.Of(leader.Raft).Leads(message.Term) && here != there && here != Term.Zero && there != Term.Zero)
        {
            throw member.Oracle.Failure($"node {member.Id} acknowledges {message.Index} of term {there}, but has term {here} there");
        }
    }

    public override void Received(SimMember member, in Message message)
    {
        var key = (message.Term, message.From);
        if (message is { Type: MessageType.MsgAppResp, Reject: false } && message.Index > _acknowledged.GetValueOrDefault(key))
        {
            _acknowledged[key] = message.Index;
        }
    }

    public override void Turned(SimMember member, in MemberState before, in MemberState now)
    {
        // A leader may have crashed in the same iteration of the Raft loop in which it committed. That commit then first shows in its state
        // after the restart.
        Note(before.Commit, isLeader: true);
        Note(now.Commit, before.Role == Role.Leader || now.Role == Role.Leader);
        if (now.Commit > _commit)
        {
            throw member.Oracle.Failure($"node {member.Id} commits {now.Commit}, but no leader has committed more than {_commit}");
        }

        member.Oracle.Require(member.Raft.Core.Apply.Applying >= now.Applied, $"node {member.Id} would apply {now.Applied} again");
        if (member.Acknowledged.Term == now.Term && now.Last.Index < member.Acknowledged.Index)
        {
            throw member.Oracle.Failure($"node {member.Id} drops entry {member.Acknowledged.Index} in the term of its acknowledgement");
        }

        foreach (var follower in now.Role == Role.Leader ? member.Raft.Core.Tracker.Members : [])
        {
            if (follower.Id != member.Id && follower.Match > _acknowledged.GetValueOrDefault((now.Term, follower.Id)))
            {
                throw member.Oracle.Failure(
                    $"leader {member.Id} counts on entry {follower.Match} at node {follower.Id}, which has not acknowledged it in term {now.Term}"
                );
            }
        }
    }

    private void Note(LogIndex commit, bool isLeader) => _commit = isLeader && commit > _commit ? commit : _commit;
}
