using Wetware.Core;

namespace Wetware.Raft.Consensus;

/// <summary>How followers handle a message of their own term.</summary>
internal static class FollowerSteps
{
    public static StepResult Step(RaftCore core, in Message message)
    {
        switch (message.Type)
        {
            case MessageType.MsgApp:
                core.Follow(message.From);
                return HandleAppend(core, message);
            case MessageType.MsgHeartbeat when core.Log.Contradicts(message.Index, message.LogTerm, []):
                return StepResult.Forked;
            case MessageType.MsgHeartbeat:
                core.Follow(message.From);
                HandleHeartbeat(core, message);
                return StepResult.Ok;
            case MessageType.MsgSnap:
                core.Follow(message.From);
                return HandleSnapshot(core, message);
            case MessageType.MsgProp:
                return Forward(core, message);
            case MessageType.MsgReadIndex:
                ForwardRead(core, message);
                return StepResult.Ok;
            case MessageType.MsgReadIndexResp:
                core.ReadStates.Add(new(message.Index, message.ReadId));
                return StepResult.Ok;
            case MessageType.MsgTransferLeader when core.Leader != NodeId.None:
                core.Send(MessageType.MsgTransferLeader, core.Leader).From = message.From;
                return StepResult.Ok;
            case MessageType.MsgTimeoutNow:
                Elections.Hup(core, isTransfer: true);
                return StepResult.Ok;
            case MessageType.MsgForgetLeader when core.Config.ReadMode != ReadMode.LeaseBased:
                core.ForgetLeader();
                return StepResult.Ok;
            default:
                return StepResult.Ok;
        }
    }

    private static StepResult HandleAppend(RaftCore core, in Message message)
    {
        var log = core.Log;
        if (log.Contradicts(message.Index, message.LogTerm, message.Entries.Span))
        {
            return StepResult.Forked;
        }

        // The leader reports entries that this node has acknowledged and may have lost. The node owes them until an append confirms them.
        // A late report of entries that are confirmed already is ignored, because an idle leader sends no append that would end the debt.
        if (message.AcknowledgedUpTo > log.Committed && message.AcknowledgedUpTo > core.Agreed)
        {
            core.Debt.Claim(message.AcknowledgedUpTo, message.Term);
        }

        if (message.Index < log.Committed)
        {
            core.Send(MessageType.MsgAppResp, message.From).Index = log.Committed;
            return StepResult.Ok;
        }

        switch (log.MaybeAppend(message.Index, message.LogTerm, message.Entries.Span, message.Commit))
        {
            case AppendOutcome.Appended:
                var last = message.Index + (ulong)message.Entries.Length;
                core.Agree(last, message.Entries.IsEmpty ? message.LogTerm : message.Entries.Span[^1].Term);
                if (message.Context != Message.NoAnswer || !message.Entries.IsEmpty)
                {
                    core.Send(MessageType.MsgAppResp, message.From).Index = last;
                }

                return StepResult.Ok;
            case AppendOutcome.Contradiction:
                return StepResult.Malformed;
            default:
                RejectAppend(core, message);
                return StepResult.Ok;
        }
    }

    /// <summary>Rejects an append, with a hint at the last index at which the logs may still agree.</summary>
    /// <remarks>
    /// The leader's append follows index 9 of term 2. This log has term 2 up to index 4, and term 3 from 5 to 9. Terms never decrease along
    /// a log, so the leader has no entry of term 3 before 9. The hint is 4, which saves a round trip for each of 8 to 5.
    /// </remarks>
    private static void RejectAppend(RaftCore core, in Message message)
    {
        var last = message.Index < core.Log.LastIndex ? message.Index : core.Log.LastIndex;
        var (index, term) = core.Log.FindConflictByTerm(last, message.LogTerm);
        ref var answer = ref core.Send(MessageType.MsgAppResp, message.From);
        answer.Index = message.Index;
        answer.Reject = true;
        answer.RejectHint = index;
        answer.LogTerm = term;
        answer.Context = core.IsRepairing ? Message.LostEntries : 0;
    }

    private static void HandleHeartbeat(RaftCore core, in Message message)
    {
        // A restarted member's disk may be an older copy, so the member restricts its vote (the roll call) until an append confirms its
        // log. An idle leader sends no appends. So the member asks for one, although its log looks complete.
        var awaitsAppend = core.RollCall.IsOpen && message.Commit == core.Log.LastIndex;
        if (!awaitsAppend && (message.Commit <= core.Log.Committed || message.Commit <= core.Agreed))
        {
            core.Log.CommitTo(message.Commit);
        }
        else
        {
            // The leader believes that this node has acknowledged the entries up to this commit index. But since its restart, this node has
            // not compared those entries with the leader's.
            DoubtOwnLog(core, message);
        }

        if (Quiescence.Hear(core, message))
        {
            core.Send(MessageType.MsgHeartbeatResp, message.From).Round = message.Round;
        }
    }

    /// <summary>
    /// Answers a heartbeat that commits entries which this node acknowledged before its restart. The node asks for an append to compare the
    /// logs first. If its log ends before the commit index, it also records the missing entries as lost.
    /// </summary>
    /// <remarks>
    /// 1. Node 2 has uncommitted entries 8 to 10 of term 2, and an operator copies its disk.
    /// 2. The leader of term 3 replaces them by its own 8 to 10, which node 2 acknowledges.
    /// 3. Node 2 restarts from the copy, and the next heartbeat says "commit 10".
    /// A heartbeat need not name the term of index 10. If node 2 obeyed it, it would apply the entries of term 2, which no other node
    /// applies.
    /// </remarks>
    private static void DoubtOwnLog(RaftCore core, in Message heartbeat)
    {
        var isLost = heartbeat.Commit > core.Log.LastIndex;
        if (isLost)
        {
            core.Debt.Claim(heartbeat.Commit, heartbeat.Term);
        }

        ref var answer = ref core.Send(MessageType.MsgAppResp, heartbeat.From);
        (answer.Index, answer.Reject, answer.Context) = (heartbeat.Commit, true, isLost ? Message.LostEntries : Message.Unsure);
        (answer.RejectHint, answer.LogTerm) = (core.Log.LastIndex, core.Log.LastTerm);
    }

    private static StepResult HandleSnapshot(RaftCore core, in Message message)
    {
        if (message.Snapshot is not { } snapshot)
        {
            return StepResult.Malformed;
        }

        if (core.Log.Contradicts(snapshot.Metadata.Index, snapshot.Metadata.Term, []))
        {
            return StepResult.Forked;
        }

        var isRestored = Configuration.MaybeRestore(core, snapshot);
        core.Agree(core.Log.Committed, snapshot.Metadata.Term);
        core.Send(MessageType.MsgAppResp, message.From).Index = isRestored ? core.Log.LastIndex : core.Log.Committed;
        return StepResult.Ok;
    }

    private static StepResult Forward(RaftCore core, in Message message)
    {
        if (core.Leader == NodeId.None || !core.Config.ForwardProposals)
        {
            return StepResult.ProposalDropped;
        }

        var start = core.OutgoingMessages.Entries.Count;
        core.OutgoingMessages.Entries.AddRange(message.Entries.Span);
        ref var forwarded = ref core.Send(MessageType.MsgProp, core.Leader);
        forwarded.From = message.From;
        forwarded.Entries = core.OutgoingMessages.Entries.Range(start, message.Entries.Length);
        core.Forwarded.Stamp(core, ref forwarded);
        return StepResult.Ok;
    }

    private static void ForwardRead(RaftCore core, in Message message)
    {
        if (core.Leader == NodeId.None)
        {
            return;
        }

        ref var forwarded = ref core.Send(MessageType.MsgReadIndex, core.Leader);
        forwarded.From = message.From == NodeId.None ? core.Id : message.From;
        forwarded.ReadId = message.ReadId;
        // A follower's own read request proves that it still follows this leader in this term. A request that it relays for another member
        // proves nothing.
        forwarded.AskedIn = core.Config.ReadsConfirmLeader && message.From == NodeId.None ? core.Term : Term.Zero;
    }
}
