using Wetware.Core;
using Wetware.Raft;

namespace Wetware.Testing.Simulations;

/// <summary>
/// Checks the rules of elections and of configuration changes directly. Their violation rarely leads to two leaders or a lost entry within
/// one run, so the checks of <see cref="GroupOracle"/> alone would miss it.
/// </summary>
internal sealed class LeaderOracle(GroupOracle group)
{
    private readonly HashSet<(Term Term, NodeId Voter, NodeId Candidate)> _granted = [];
    private readonly Dictionary<Term, NodeId> _leaders = [];
    private readonly List<(LogIndex Index, Term Term)> _changes = [];

    public void Sent(SimMember member, in Message message)
    {
        if (message is { Type: MessageType.MsgVoteResp, Reject: false })
        {
            _granted.Add((message.Term, member.Id, message.To));
        }
        else if (message.Type is MessageType.MsgApp or MessageType.MsgHeartbeat or MessageType.MsgSnap)
        {
            Leads(member.Id, message.Term);
        }
    }

    /// <summary>A member has won an election. It needs a majority of each half of some configuration that it had in that turn.</summary>
    public void Elected(SimMember member, List<ConfState> configurations)
    {
        var term = member.Raft.HardState.Term;
        if (!configurations.Exists(config => IsWon(config.Voters) && (!config.IsJoint || IsWon(config.VotersOutgoing))))
        {
            group.Require(condition: false, $"node {member.Id} leads term {term} without the votes of a quorum");
        }

        bool IsWon(IReadOnlyCollection<NodeId> voters) =>
            voters.Count(voter => voter == member.Id || _granted.Contains((term, voter, member.Id))) > voters.Count / 2;
    }

    /// <summary>A node acts as the leader of a term, or is followed as that. A follower that obeys an older term fails here.</summary>
    public void Leads(NodeId leader, Term term)
    {
        if (!_leaders.TryAdd(term, leader) && _leaders[term] != leader)
        {
            group.Require(condition: false, $"both node {_leaders[term]} and node {leader} count as the leader of term {term}");
        }
    }

    /// <summary>A member has appended an entry. A leader starts a configuration change only after it has applied the one before.</summary>
    public void Appended(SimMember member, in Entry entry)
    {
        if (!entry.IsConfChange || _changes.Contains((entry.Index, entry.Term)))
        {
            return;
        }

        foreach (var (index, term) in _changes)
        {
            if (
                index > member.Applied
                && index < entry.Index
                && _leaders.GetValueOrDefault(entry.Term) == member.Id
                && member.TermAt(index) == term
            )
            {
                group.Require(
                    condition: false,
                    $"leader {member.Id} appends a configuration change at {entry.Index} while that at {index} is pending"
                );
            }
        }

        _changes.Add((entry.Index, entry.Term));
    }
}
