using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Raft;
using Wetware.Raft.Log;

namespace Wetware.Testing.Simulations;

/// <summary>
/// Observes all members of a group, and throws at the first forbidden event: two leaders in a term, logs that match at an index but not
/// before it, a leader that is missing a committed entry, two different commands or replies at an index, different states after an index,
/// an acknowledgment or a commit that a crash could undo, or a read that misses an entry which some member had applied before the read was
/// requested.
/// </summary>
internal sealed class GroupOracle(int group, bool hasMembershipChanges)
{
    private readonly Dictionary<ulong, ulong> _leaders = [];
    private readonly Dictionary<(ulong Node, ulong Term), ulong> _votes = [];
    private readonly Dictionary<(NodeId Node, Term Term), (Term Term, LogIndex Index)> _candidates = [];
    private readonly Dictionary<(ulong Index, ulong Term), (ulong Content, ulong PreviousTerm)> _entries = [];
    private readonly Dictionary<ulong, ulong> _applied = [];
    private readonly Dictionary<ulong, (ulong Command, ulong Reply)> _executed = [];
    private readonly Dictionary<ulong, ulong> _digests = [];
    private readonly Dictionary<ulong, ConfState> _configurations = [];
    private readonly SortedDictionary<ulong, ulong> _visibleInTerm = [];

    /// <summary>The highest index that any member has applied. A group starts from a snapshot at 1.</summary>
    public ulong Visible { get; private set; } = 1;

    /// <summary>The checks of Raft's internal rules; empty if only the results of the protocol are checked.</summary>
    public RuleOracle[] Rules { get; set; } = [];

    public long Reads { get; private set; }

    public long Elections => _leaders.Count;

    /// <summary>
    /// The number of elections that were won in a joint configuration, which needs a majority of the old voters and a majority of the new
    /// voters.
    /// </summary>
    public long JointElections { get; private set; }

    /// <summary>How often the configuration has changed.</summary>
    public long MemberChanges
    {
        get
        {
            var all = _configurations.OrderBy(static one => one.Key).Select(static one => one.Value).ToArray();
            return all.Zip(all.Skip(1)).Count(static pair => !pair.First.IsEquivalentTo(pair.Second));
        }
    }

    public static ulong Content(ReadOnlySpan<byte> bytes)
    {
        var hash = 14695981039346656037UL;
        foreach (var b in bytes)
        {
            hash = (hash ^ b) * 1099511628211UL;
        }

        return hash;
    }

    /// <summary>A member became the leader. Checks election safety and leader completeness.</summary>
    public void Led(SimMember member)
    {
        var (term, id) = (member.Raft.HardState.Term.Value, member.Id.Value);
        if (!_leaders.TryAdd(term, id))
        {
            Require(_leaders[term] == id, $"term {term} has two leaders, {_leaders[term]} and {id}");
            return;
        }

        JointElections += member.Raft.ConfState.IsJoint ? 1 : 0;
        // Require only the entries that were committed in earlier terms. A candidate that wins an old term late may be missing newer
        // entries without harm.
        var committed = 1UL;
        foreach (var (earlier, visible) in _visibleInTerm)
        {
            committed = earlier < term ? Math.Max(committed, visible) : committed;
        }

        if (committed > 1 && member.Raft.Core.Log.FirstIndex.Value <= committed)
        {
            var has = member.TermAt(new(committed));
            Require(
                has.Value == _applied[committed],
                $"leader {id} of term {term} has term {has} at {committed}, where term {_applied[committed]} was applied"
            );
        }
    }

    /// <summary>
    /// Called when a member sends a message. Checks that it votes once per term, and that a crash cannot remove the acknowledged entries.
    /// </summary>
    public void Sent(SimMember member, in Message message)
    {
        foreach (var rule in Rules)
        {
            rule.Sent(member, message);
        }

        if (message.Reject)
        {
            return;
        }

        if (message.Type == MessageType.MsgVote)
        {
            _candidates[(message.From, message.Term)] = (message.LogTerm, message.Index);
        }
        else if (message.Type == MessageType.MsgVoteResp)
        {
            var key = (message.From.Value, message.Term.Value);
            _votes.TryAdd(key, message.To.Value);
            Require(_votes[key] == message.To.Value, $"node {key.Item1} votes for {_votes[key]} and for {message.To} in term {key.Item2}");
            Require(
                !member.Stored.HasUnknown || _candidates.GetValueOrDefault((message.To, message.Term)).CompareTo(member.EndMax) >= 0,
                $"node {member.Id} votes in term {message.Term} for a log that may lack entries which it has acknowledged and lost"
            );
            member.LastVote = (message.Term, message.To);
        }
        else if (message.Type == MessageType.MsgAppResp && message.Term == member.Raft.HardState.Term)
        {
            var isNews = member.Acknowledged.Term != message.Term || member.Acknowledged.Index < message.Index;
            member.Acknowledged = isNews ? (message.Term, message.Index) : member.Acknowledged;
            var isDurable = message.Index < member.Stored.FirstIndex || message.Index <= member.Stored.DurableIndex;
            Require(isDurable, $"node {member.Id} acknowledges {message.Index}, but only {member.Stored.DurableIndex} is on its disk");
        }
    }

    /// <summary>
    /// Forgets a member's recorded votes. Called when its disk is replaced by an older copy, so that the member cannot know its later
    /// votes.
    /// </summary>
    public void ForgetVotes(NodeId node)
    {
        foreach (var key in _votes.Keys)
        {
            if (key.Node == node.Value)
            {
                _votes.Remove(key);
            }
        }
    }

    /// <summary>Called when a leader has activated a configuration. Checks that no new voter has an empty log.</summary>
    public void Promoted(ConfState before, ConfState now, SimMember[] all)
    {
        foreach (var voter in now.Voters)
        {
            Require(
                before.Voters.Contains(voter) || all[voter.Value - 1].Stored is not { StoredLast.Value: 0 },
                $"node {voter} is made a voter and holds nothing"
            );
        }
    }

    /// <summary>
    /// A member appended an entry. Checks log matching. A witness (a voter that stores no payloads) does not receive the content of
    /// entries.
    /// </summary>
    public void Appended(in Entry entry, Term previous, bool isWitness)
    {
        if (isWitness)
        {
            var isKnown = _entries.TryGetValue((entry.Index.Value, entry.Term.Value), out var known);
            Require(
                !isKnown || known.PreviousTerm == previous.Value,
                $"the witness has entry {entry.Index} of term {entry.Term} after another one than others have"
            );
            return;
        }

        var (key, value) = ((entry.Index.Value, entry.Term.Value), (Content(entry.Data.Span) ^ (ulong)entry.Type, previous.Value));
        if (!_entries.TryAdd(key, value))
        {
            var first = _entries[key];
            Require(first.Content == value.Item1, $"two different entries bear index {key.Item1} and term {key.Item2}");
            Require(
                first.PreviousTerm == previous.Value,
                $"entry {key.Item1} of term {key.Item2} follows terms {first.PreviousTerm} and {previous}"
            );
        }
    }

    /// <summary>A member applied an entry. Checks state machine safety.</summary>
    public void Applied(NodeId id, Term current, LogIndex index, Term term)
    {
        if (!_applied.TryAdd(index.Value, term.Value))
        {
            Require(
                _applied[index.Value] == term.Value,
                $"node {id} applies the entry of term {term} at {index}, another node that of term {_applied[index.Value]}"
            );
        }

        Require(index.Value <= Visible + 1, $"node {id} applies {index} before any node applied {Visible + 1}");
        Visible = Math.Max(Visible, index.Value);
        _visibleInTerm[current.Value] = Math.Max(_visibleInTerm.GetValueOrDefault(current.Value), index.Value);
    }

    /// <summary>
    /// Checks that all replicas execute the same command with the same reply at an index. Returns true if no replica has executed that
    /// index before.
    /// </summary>
    public bool Executed(NodeId id, LogIndex index, ulong command, ulong reply)
    {
        if (_executed.TryAdd(index.Value, (command, reply)))
        {
            return true;
        }

        Require(
            _executed[index.Value] == (command, reply),
            $"node {id} executes another command at {index} than another node did, or replies otherwise"
        );
        return false;
    }

    /// <summary>A member's state after an index. Checks that all members have the same state.</summary>
    public void Reached(NodeId id, LogIndex index, ulong digest)
    {
        if (!_digests.TryAdd(index.Value, digest))
        {
            Require(_digests[index.Value] == digest, $"the state of node {id} after {index} is not that of another node");
        }
    }

    /// <summary>Checks that all members have the same configuration in force after an index, because the log alone determines it.</summary>
    public void Configured(NodeId id, LogIndex index, ConfState configuration)
    {
        if (!_configurations.TryAdd(index.Value, configuration))
        {
            Require(
                _configurations[index.Value].IsEquivalentTo(configuration),
                $"node {id} has another configuration in force after {index} than the log gives"
            );
        }
    }

    /// <summary>
    /// A leader increased its commit index. Checks that a quorum has the entry durably. The increase and changes of members may happen in
    /// the same iteration of the Raft loop, so any configuration of that iteration may have been used.
    /// </summary>
    public void Committed(SimMember leader, IReadOnlyList<ConfState> configurations, SimMember[] all)
    {
        var index = leader.Raft.HardState.Commit;
        if (leader.IsReportedUnknown(index))
        {
            // The leader has just found that it cannot read the entry, and will stop. So only check that a quorum has the same entry.
            Require(
                all.Where(member => member.Stored is not null)
                    .Select(member => member.StoredTermAt(index))
                    .Distinct()
                    .Any(any => configurations.Any(config => IsHeld(config, index, any, all))),
                $"index {index} is committed by a leader that cannot read it, but no quorum holds one entry there durably"
            );
            return;
        }

        var term = leader.TermAt(index);
        // Counting replicas only commits entries of the leader's own term (Ongaro 2014, section 3.6.2). Skip the check if members change,
        // because a former voter may report an older entry as committed.
        Require(
            hasMembershipChanges || term == leader.Raft.HardState.Term,
            $"leader {leader.Id} of term {leader.Raft.HardState.Term} commits {index} of term {term}"
        );
        Require(
            configurations.Any(config => IsHeld(config, index, term, all)),
            $"index {index} of term {term} is committed, but no quorum holds it durably, only nodes "
                + $"[{string.Join(' ', all.Where(member => member.HoldsDurably(index, term)).Select(member => member.Id))}]"
        );
    }

    /// <summary>
    /// Called when a member has restarted. Checks that everything it had stored is still there, or is reported as damaged.
    /// </summary>
    public void Recovered(SimMember member, GroupLog before, GroupLog now)
    {
        var (id, (term, vote)) = (member.Id, member.LastVote);
        Require(
            now.HardState.Term > term || now.HardState == now.HardState with { Term = term, Vote = vote },
            $"node {id} voted for {vote} in term {term}, and finds {now.HardState} after a restart"
        );
        Require(
            now.HardState.Term >= member.Acknowledged.Term,
            $"node {id} acknowledged entries in term {member.Acknowledged.Term}, and finds {now.HardState} after a restart"
        );
        Require(
            member.Acknowledged.Term != member.Raft.HardState.Term || now.StoredLast >= member.Acknowledged.Index,
            $"node {id} acknowledged {member.Acknowledged.Index}, and finds a log up to {now.StoredLast} after a restart"
        );
        for (
            var index = before.FirstIndex > now.FirstIndex ? before.FirstIndex : now.FirstIndex;
            index <= before.DurableIndex;
            index = index.Next
        )
        {
            if (before.Term(index, out var was) == LogRead.Ok && (now.Term(index, out var found) != LogRead.Ok || was != found))
            {
                throw Failure($"node {id} had entry {index} of term {was} on its disk, and does not find it again");
            }
        }
    }

    /// <summary>
    /// A member starts. Checks that it knows its vote and where its log ends, and that each entry follows the one after which it was
    /// appended (log matching).
    /// </summary>
    public void Started(NodeId id, GroupLog stored)
    {
        Require(!stored.IsHardStateUnknown && !stored.IsTailUncertain, $"node {id} starts without knowing what it promised");
        for (var index = stored.FirstIndex.Next; index <= stored.LastIndex; index = index.Next)
        {
            if (
                stored.Term(index, out var term) == LogRead.Ok
                && stored.Term(index.Previous, out var previous) == LogRead.Ok
                && _entries.TryGetValue((index.Value, term.Value), out var entry)
                && entry.PreviousTerm != previous.Value
            )
            {
                throw Failure($"node {id} finds entry {index} of term {term} after one of term {previous}");
            }
        }
    }

    /// <summary>Whether an entry has the content with which it was first appended.</summary>
    public bool IsGenuine(in Entry entry) =>
        _entries.TryGetValue((entry.Index.Value, entry.Term.Value), out var known)
        && known.Content == (Content(entry.Data.Span) ^ (ulong)entry.Type);

    /// <summary>The term of an applied entry; zero if it is unknown.</summary>
    public Term AppliedTermAt(LogIndex index) => new(_applied.GetValueOrDefault(index.Value));

    /// <summary>Checks an answered read: it must reflect every entry that was visible when the read was requested.</summary>
    public void ReadAnswered(ulong number, LogIndex index, LogIndex applied, ulong visibleWhenAsked)
    {
        Reads++;
        Require(
            index.Value >= visibleWhenAsked,
            $"read {number} was answered with {index}, but {visibleWhenAsked} was visible when it was asked for"
        );
        Require(applied >= index, $"read {number} was answered with the state after {applied}, which is before {index}");
    }

    public void Require(bool condition, [InterpolatedStringHandlerArgument(nameof(condition))] ref FailureMessage otherwise)
    {
        if (!condition)
        {
            throw Failure(otherwise.ToStringAndClear());
        }
    }

    public SimulationFailure Failure(string what) => new($"group {group + 1}: {what}");

    private static bool IsHeld(ConfState config, LogIndex index, Term term, SimMember[] all) =>
        IsHeld(config.Voters, index, term, all) && (!config.IsJoint || IsHeld(config.VotersOutgoing, index, term, all));

    private static bool IsHeld(IReadOnlyCollection<NodeId> voters, LogIndex index, Term term, SimMember[] all) =>
        voters.Count(id => all[(int)id.Value - 1].HoldsDurably(index, term)) > voters.Count / 2;
}
