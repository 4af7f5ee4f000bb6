using Wetware.Core;
using Wetware.Raft.Quorums;

namespace Wetware.Raft.Consensus;

/// <summary>Standing for election, and voting.</summary>
internal static class Elections
{
    /// <summary>Starts a campaign, unless this node leads, cannot lead, or may be about to apply a change of the voters.</summary>
    /// <param name="core">The node.</param>
    /// <param name="isTransfer">Whether the leader requested it. Then there is no pre-vote.</param>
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

        // Learners vote too: a promoted learner may not know of its promotion, and the candidate knows the voters. The answer has the term
        // of the request. A pre-candidate has not entered that term yet, and would ignore an answer with an older one.
        ref var grant = ref core.Send(answer, message.From);
        (grant.Term, grant.Context) = (message.Term, isPreVote && core.MayLackVotes ? Message.SkipTerms : 0);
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
                // A refusal reported a committed entry, which removes this node.
                core.BecomeFollower(core.Term, NodeId.None);
                break;
            case VoteResult.Won when core.Role == Role.PreCandidate:
                core.BecomeCandidate();
                RequestVotes(core, MessageType.MsgVote, core.Term, isTransfer: false);
                break;
            case VoteResult.Won when core.Tracker.Find(core.Id)!.Vote is null:
                // Until its own vote is durable, a crash could make this node lead the same term again with other entries at the same
                // indexes.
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
    /// Adds the highest committed index to a refusal, if this node is no longer a voter. A removed leader steps down as soon as it knows
    /// that its removal is committed, and may be the only one that knows. The others would still need its vote, and its log may stay longer
    /// than theirs.
    /// </summary>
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
    /// Applies the commit index from <see cref="ShareCommit"/>. If this log contains that entry, it contains everything before it, and all
    /// of it is committed.
    /// </summary>
    public static void LearnCommit(RaftCore core, in Message refusal)
    {
        if (refusal.Commit > core.Log.Committed && core.Log.Matches(refusal.Commit, refusal.LogTerm))
        {
            core.Log.CommitTo(refusal.Commit);
        }
    }

    /// <summary>While a restarted member has no leader, it asks all voters in every tick where their logs end.</summary>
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
            if (core.RollCall.IsOpen && member.Id != core.Id && (member.IsIncoming || member.IsOutgoing))
            {
                core.Send(MessageType.MsgPreVote, member.Id).Context = Message.RollCall;
            }
        }
    }

    /// <summary>Answers the question of a restarted member, or handles the answer to this one's. Neither changes a term.</summary>
    public static void HearRollCall(RaftCore core, in Message message)
    {
        if (message.Type == MessageType.MsgPreVote)
        {
            ref var answer = ref core.Send(MessageType.MsgPreVoteResp, message.From);
            (answer.Context, answer.Index, answer.LogTerm) = (Message.RollCall, core.Log.LastIndex, core.Log.LastTerm);
            // With a leader, there is no election.
            answer.Reject = core.Leader != NodeId.None && core.ElectionElapsed < core.Config.ElectionTicks;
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
        }
    }
}
