using Wetware.Core;
using Wetware.Raft.Quorums;

namespace Wetware.Raft.Consensus;

/// <summary>Standing for election, and voting.</summary>
internal static class Elections
{
    /// <summary>
    /// Starts a campaign, unless this node leads, cannot lead, or may have a committed configuration change that it has not applied yet.
    /// </summary>
    /// <remarks>
    /// A node applies its committed configuration changes before it campaigns. The voters are 1, 2 and 3. Entries 10 and 11 add nodes 4 and
    /// 5, and node 1 has committed both but applied neither. It could win a term with node 2, as two of three, while node 3 wins the same
    /// term with nodes 4 and 5, as three of five.
    /// </remarks>
    /// <param name="core">The node.</param>
    /// <param name="isTransfer">Whether the leader is transferring its leadership to this node. Then there is no pre-vote.</param>
    public static void Hup(RaftCore core, bool isTransfer)
    {
        var (log, apply) = (core.Log, core.Apply);
        if (core.Role == Role.Leader || !core.IsPromotable)
        {
            return;
        }

        if (apply.Applied < log.Committed && log.HasConfChange(apply.Applied, log.Committed))
        {
            return;
        }

        if (core.Config.PreVote && !isTransfer)
        {
            core.BecomePreCandidate();
            RequestVotes(core, MessageType.MsgPreVote, core.Term.Next, isTransfer);
        }
        else
        {
            core.BecomeCandidate();
            RequestVotes(core, MessageType.MsgVote, core.Term, isTransfer);
        }
    }

    /// <summary>Answers a request for a vote in this term, or for a pre-vote in a later one.</summary>
    public static void HandleRequest(RaftCore core, in Message message)
    {
        var isPreVote = message.Type == MessageType.MsgPreVote;
        core.RollCall.Note(message.From, message.Index, message.LogTerm);
        var mayVote =
            core.Vote == message.From
            || (core.Vote == NodeId.None && core.Leader == NodeId.None)
            || (isPreVote && message.Term > core.Term);
        var answer = isPreVote ? MessageType.MsgPreVoteResp : MessageType.MsgVoteResp;
        if (!mayVote || core.WouldForget(message.Index, message.LogTerm) || !core.Log.IsUpToDate(message.Index, message.LogTerm))
        {
            ref var refusal = ref core.Send(answer, message.From);
            refusal.Reject = true;
            ShareCommit(core, ref refusal);
            return;
        }

        // Learners vote too: a promoted learner may not know of its promotion yet, and only the candidate decides whose votes count.
        // A grant carries the term of the request. Node 1 in term 4 asks for a pre-vote for term 5, and node 2 is still in term 3. Node 1
        // would drop an answer with term 3 as outdated.
        ref var grant = ref core.Send(answer, message.From);
        (grant.Term, grant.Context) = (message.Term, isPreVote && core.MayLackVotes ? Message.SkipTerms : 0);
        core.Marks?.Attach(ref grant);
        if (!isPreVote)
        {
            core.CastVote(message.From);
        }
    }

    /// <summary>Counts an answer to this node's own candidacy.</summary>
    public static void HandleResponse(RaftCore core, in Message message)
    {
        core.Tracker.RecordVote(message.From, !message.Reject);
        core.HasUnsureVoter |= message.Context == Message.SkipTerms;
        switch (core.Tracker.TallyVotes())
        {
            case VoteResult.Won when core.Tracker.Find(core.Id) is not { IsLearner: false, IsWitness: false }:
                // During the campaign, this node has learned of and applied a committed entry that removes it from the voters that may
                // lead.
                core.BecomeFollower(core.Term, NodeId.None);
                break;
            case VoteResult.Won when core.Role == Role.PreCandidate:
                core.BecomeCandidate();
                RequestVotes(core, MessageType.MsgVote, core.Term, isTransfer: false);
                break;
            case VoteResult.Won when core.Tracker.Find(core.Id)!.Vote is null:
                // A candidate leads only once its own vote is on disk. Otherwise:
                // 1. Node 1 campaigns in term 5. Nodes 2 and 3 vote for it before its own disk has stored term 5.
                // 2. It leads, sends entry 11 to node 2, and loses power.
                // 3. It restarts in term 4, campaigns in term 5 again, and node 3 repeats its vote.
                // 4. It appends another entry 11 in term 5. Node 2 mistakes that entry for the one it has, and the logs differ for ever.
                break;
            case VoteResult.Won:
                core.BecomeLeader();
                Replication.BroadcastAppend(core);
                break;
            case VoteResult.Lost:
                core.BecomeFollower(core.Term, NodeId.None);
                break;
        }
    }

    /// <summary>
    /// Adds this node's commit index, and the term of the entry there, to a refused vote, if this node is no longer a voter.
    /// </summary>
    /// <remarks>
    /// The voters are 1 and 2. Leader 1 proposes its own removal at index 10, and appends entry 11, which node 2 never gets. Node 2
    /// acknowledges 10. Node 1 commits it and steps down before node 2 hears of the commit. Node 2 believes that it still needs the vote of
    /// node 1, which refuses the shorter log for ever. From the refusal, node 2 learns that 10 is committed, and then leads alone.
    /// </remarks>
    public static void ShareCommit(RaftCore core, ref Message refusal)
    {
        if (
            core.Tracker.Find(core.Id) is not ({ IsIncoming: true } or { IsOutgoing: true })
            && core.Log.TryTerm(core.Log.Committed, out var term)
        )
        {
            refusal.Commit = core.Log.Committed;
            refusal.LogTerm = term;
        }
    }

    /// <summary>
    /// Commits up to the entry that a refused vote names as committed, if this log has that entry. The two logs then also agree on all
    /// earlier entries.
    /// </summary>
    public static void LearnCommit(RaftCore core, in Message refusal)
    {
        if (refusal.Commit > core.Log.Committed && core.Log.Matches(refusal.Commit, refusal.LogTerm))
        {
            core.Log.CommitTo(refusal.Commit);
        }
    }

    /// <summary>
    /// Runs one tick of the roll call, which detects a disk that was replaced by an older copy: while a restarted member has no leader, it
    /// asks all other voters where their logs end.
    /// </summary>
    public static void AskAfterRestart(RaftCore core)
    {
        if (core.Leader != NodeId.None)
        {
            core.RollCall.Wait();
            return;
        }

        core.RollCall.Tick();
        foreach (var member in core.Tracker.Members)
        {
            if (core.RollCall.IsOpen && member.Id != core.Id && member.IsVoter)
            {
                core.Send(MessageType.MsgPreVote, member.Id).Context = Message.RollCall;
            }
        }
    }

    /// <summary>
    /// Tells a restarted member where this log ends, or records such an answer from another member. Neither changes a term.
    /// </summary>
    public static void HearRollCall(RaftCore core, in Message message)
    {
        if (message.Type == MessageType.MsgPreVote)
        {
            ref var answer = ref core.Send(MessageType.MsgPreVoteResp, message.From);
            answer.Context = Message.RollCall;
            (answer.LogTerm, answer.Index) = core.AcknowledgedEnd;
            // A rejection tells the restarted member that a leader is active, and that the member should wait for that leader's append.
            answer.Reject = core.Leader != NodeId.None && core.ElectionElapsed < core.Config.ElectionTicks;
            if (!answer.Reject)
            {
                core.Marks?.Attach(ref answer);
            }
        }
        else if (message.Reject)
        {
            core.RollCall.Wait();
        }
        else
        {
            core.RollCall.Note(message.From, message.Index, message.LogTerm);
        }
    }

    private static void RequestVotes(RaftCore core, MessageType type, Term term, bool isTransfer)
    {
        foreach (var member in core.Tracker.Members)
        {
            if (!member.IsIncoming && !member.IsOutgoing)
            {
                continue;
            }

            if (member.Id == core.Id)
            {
                // This node's own vote counts once it is durable.
                var answer = type == MessageType.MsgPreVote ? MessageType.MsgPreVoteResp : MessageType.MsgVoteResp;
                core.Send(answer, core.Id).Term = term;
                continue;
            }

            ref var message = ref core.Send(type, member.Id);
            message.Term = term;
            message.Index = core.Log.LastIndex;
            message.LogTerm = core.Log.LastTerm;
            message.Context = isTransfer ? Message.CampaignTransfer : 0;
            core.Marks?.Attach(ref message);
        }
    }
}
