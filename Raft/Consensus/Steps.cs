using Wetware.Core;

namespace Wetware.Raft.Consensus;

/// <summary>The part of message handling that all roles share: it compares terms, and then calls the handler of the role.</summary>
internal static class Steps
{
    /// <summary>Handles a message from another member or from this node's own storage.</summary>
    public static StepResult Step(RaftCore core, in Message message)
    {
        if (message.Type is MessageType.MsgPreVote or MessageType.MsgPreVoteResp or MessageType.MsgVote or MessageType.MsgVoteResp)
        {
            core.Marks?.Hear(message);
            if (core.Marks is not null && message.IsReport)
            {
                return StepResult.Ok;
            }
        }

        if (core.IsQuiescent && Quiescence.IsEndedBy(core, message))
        {
            Quiescence.Wake(core);
        }

        if (message is { Context: Message.RollCall, Type: MessageType.MsgPreVote or MessageType.MsgPreVoteResp })
        {
            Elections.HearRollCall(core, message);
            return StepResult.Ok;
        }

        if (message is { Reject: true, Type: MessageType.MsgVoteResp or MessageType.MsgPreVoteResp })
        {
            Elections.LearnCommit(core, message);
        }

        if (message.Term > core.Term)
        {
            if (!MeetHigherTerm(core, message))
            {
                return StepResult.Ok;
            }
        }
        else if (message.Term < core.Term && message.Term != Term.Zero)
        {
            AnswerLowerTerm(core, message);
            return StepResult.Ok;
        }

        switch (message.Type)
        {
            case MessageType.MsgStorageAppendResp:
                HandleAppended(core, message);
                return StepResult.Ok;
            case MessageType.MsgStorageApplyResp:
                HandleApplied(core, message.Entries.Span);
                return StepResult.Ok;
            case MessageType.MsgVote:
            case MessageType.MsgPreVote:
                Elections.HandleRequest(core, message);
                return StepResult.Ok;
            default:
                return core.Role switch
                {
                    Role.Leader => LeaderSteps.Step(core, message),
                    Role.Follower => FollowerSteps.Step(core, message),
                    _ => CandidateSteps.Step(core, message),
                };
        }
    }

    /// <summary>Records that entries up to <paramref name="index"/>, with this many bytes, have been applied.</summary>
    public static void AppliedTo(RaftCore core, LogIndex index, ulong bytes)
    {
        core.Apply.AppliedTo(index, bytes);
        Proposals.LeaveJointIfDue(core);
    }

    /// <summary>
    /// Handles a message from a later term, and moves this node to that term if necessary. Returns false if the message must be ignored.
    /// </summary>
    private static bool MeetHigherTerm(RaftCore core, in Message message)
    {
        var isRequest = message.Type is MessageType.MsgVote or MessageType.MsgPreVote;
        if (isRequest && message.Context != Message.CampaignTransfer && (core.IsInLease || core.MayHaveForgottenLease))
        {
            // This node has heard from a leader recently, or may have before its restart. A candidate that cannot reach that leader must
            // not depose it while other members still reach it.
            return false;
        }

        // Requests and grants of pre-votes do not change the term. A refusal from a member in a later term does.
        if (message.Type == MessageType.MsgPreVote || (message.Type == MessageType.MsgPreVoteResp && !message.Reject))
        {
            return true;
        }

        var isFromLeader = message.Type is MessageType.MsgApp or MessageType.MsgHeartbeat or MessageType.MsgSnap;
        core.BecomeFollower(message.Term, isFromLeader ? message.From : NodeId.None);
        return true;
    }

    private static void AnswerLowerTerm(RaftCore core, in Message message)
    {
        switch (message.Type)
        {
            case MessageType.MsgHeartbeat or MessageType.MsgApp when core.Config.CheckQuorum || core.Config.PreVote || !core.IsPromotable:
                // The answer makes a leader of an older term step down. Node 3 returns from a partition in term 7, while node 1 leads term
                // 5. Node 3 ignores node 1, and the others ignore its candidacy because they have a leader. Without the answer, node 3
                //    would never rejoin.
                core.Send(MessageType.MsgAppResp, message.From);
                break;
            case MessageType.MsgPreVote:
                // The refusal tells the pre-candidate the current term. Node 1 has the longest log but is in term 4, and node 2 is in term
                // 7. Node 2 cannot win with its shorter log, and node 1 would ask for term 5 for ever.
                ref var refusal = ref core.Send(MessageType.MsgPreVoteResp, message.From);
                refusal.Reject = true;
                Elections.ShareCommit(core, ref refusal);
                break;
            case MessageType.MsgStorageAppendResp when message.Snapshot is not null:
                // A storage report from an older term says nothing about the entries, which may have been replaced since. The report that a
                // snapshot was installed still counts, because a snapshot is committed state in any term.
                AppliedSnapshot(core, message.Snapshot);
                break;
        }
    }

    private static void HandleAppended(RaftCore core, in Message message)
    {
        if (message.Index != LogIndex.Zero)
        {
            core.Log.Unstable.StableTo(message.Index, message.LogTerm);
            if (core.Role == Role.Leader)
            {
                Replication.FeedWitnesses(core);
            }
        }

        if (message.Snapshot is not null)
        {
            AppliedSnapshot(core, message.Snapshot);
        }
    }

    private static void HandleApplied(RaftCore core, ReadOnlySpan<Entry> entries)
    {
        if (entries.Length == 0)
        {
            return;
        }

        AppliedTo(core, entries[^1].Index, ApplyQueue.BytesOf(entries));
        ulong payload = 0;
        foreach (ref readonly var entry in entries)
        {
            payload += (ulong)entry.Data.Length;
        }

        core.UncommittedBytes -= Math.Min(core.UncommittedBytes, payload);
    }

    private static void AppliedSnapshot(RaftCore core, Snapshot snapshot)
    {
        core.Log.Unstable.StableSnapshotTo(snapshot.Metadata.Index);
        AppliedTo(core, snapshot.Metadata.Index, 0);
    }
}
