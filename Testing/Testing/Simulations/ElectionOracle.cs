using Wetware.Core;
using Wetware.Raft;

namespace Wetware.Testing.Simulations;

/// <summary>The rules of elections (Ongaro 2014, sections 3.4 and 3.6.1).</summary>
internal sealed class ElectionOracle(Simulation world) : RuleOracle
{
    private readonly HashSet<(Term Term, NodeId Voter, NodeId Candidate)> _granted = [];
    private readonly Dictionary<Term, NodeId> _leaders = [];

    public override void Sent(SimMember member, in Message message)
    {
        if (message.Type is MessageType.MsgApp or MessageType.MsgHeartbeat or MessageType.MsgSnap or MessageType.MsgTimeoutNow)
        {
            Leads(member, member.Id, message.Term);
        }
    }

    public override void Received(SimMember member, in Message message)
    {
        if (message is { Type: MessageType.MsgVoteResp, Reject: false })
        {
            _granted.Add((message.Term, message.From, member.Id));
        }
    }

    public override void Turned(SimMember member, in MemberState before, in MemberState now)
    {
        if (member.Raft.SoftState.Leader is var leader && leader != NodeId.None)
        {
            Leads(member, leader, now.Term);
        }

        if (member.LostUpTo > now.Last.Index && member.Raft.Core.IsPromotable)
        {
            throw member.Oracle.Failure($"node {member.Id} would campaign although it has lost entries up to {member.LostUpTo}");
        }

        if (now.Term == before.Term && before.Vote != NodeId.None && now.Vote != before.Vote)
        {
            throw member.Oracle.Failure($"node {member.Id} takes back its vote for {before.Vote} in term {now.Term}");
        }

        if (now.Vote != NodeId.None && (now.Term, now.Vote) != (before.Term, before.Vote) && now.Last == before.Last)
        {
            Voted(member, now);
        }

        if (now.Role == Role.Candidate)
        {
            Campaigns(member, now);
        }
        else if (now.Role == Role.Leader && !before.Leads(now.Term))
        {
            Elected(member, now.Term, before.Applied);
        }
    }

    /// <summary>
    /// Checks election safety: a term has at most one leader. Called when a node acts as the leader of a term, or a member follows it.
    /// </summary>
    private void Leads(SimMember observer, NodeId leader, Term term)
    {
        if (!_leaders.TryAdd(term, leader) && _leaders[term] != leader)
        {
            throw observer.Oracle.Failure($"both node {_leaders[term]} and node {leader} count as the leader of term {term}");
        }
    }

    /// <summary>
    /// Checks that a voter does not vote for a less up-to-date log. A candidate's log does not change, so its current log is the
    /// one that got the vote.
    /// </summary>
    private void Voted(SimMember voter, in MemberState now)
    {
        var candidate = MemberState.Of(world.Members(voter.Group)[now.Vote.Value - 1].Raft);
        if (candidate.Role == Role.Candidate && candidate.Term == now.Term && candidate.Last.CompareTo(now.Last) < 0)
        {
            throw voter.Oracle.Failure($"node {voter.Id}, whose log ends with {now.Last}, votes for one that ends with {candidate.Last}");
        }
    }

    private void Campaigns(SimMember member, in MemberState now)
    {
        if (now.Vote != member.Id)
        {
            throw member.Oracle.Failure($"node {member.Id} campaigns in term {now.Term} without voting for itself");
        }

        foreach (var voter in member.Raft.Core.Tracker.Members)
        {
            if (voter.Vote == true && voter.Id != member.Id && !_granted.Contains((now.Term, voter.Id, member.Id)))
            {
                throw member.Oracle.Failure($"node {member.Id} counts a vote that node {voter.Id} has not given in term {now.Term}");
            }
        }
    }

    private void Elected(SimMember member, Term term, LogIndex applied)
    {
        bool Agrees(NodeId voter) => voter == member.Id || _granted.Contains((term, voter, member.Id));
        if (member.IsWitness || !member.ConfigurationsSince(applied).Exists(config => IsQuorum(config, Agrees)))
        {
            throw member.Oracle.Failure($"node {member.Id} leads term {term} as a witness, or without the votes of a quorum");
        }

        // The leader voted for itself. Record that, so that a second vote in this term is detected.
        member.LastVote = (term, member.Id);
    }
}
