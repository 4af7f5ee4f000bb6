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
                core.ReadStates.Add(new(message.Index, message.Context));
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

        if (message.RejectHint > log.Committed)
        {
            core.Debt.Claim(message.RejectHint, message.Term);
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

    /// <summary>
    /// Rejects an append, with a hint where the logs may still agree. Entries here with a higher term than the leader's previous entry
    /// cannot be in the leader's log before it. So all entries of a term are skipped at once.
    /// </summary>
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
        // An idle leader sends no append by itself. Until one ends the roll call, this member can neither lead nor vote.
        var awaitsAppend = core.RollCall.IsOpen && message.Commit == core.Log.LastIndex;
        if (!awaitsAppend && (message.Commit <= core.Log.Committed || message.Commit <= core.Agreed))
        {
            core.Log.CommitTo(message.Commit);
        }
        else
        {
            // A leader only asks a follower to commit entries that the follower has acknowledged.
            DoubtOwnLog(core, message);
        }

        if (Quiescence.Hear(core, message))
        {
            core.Send(MessageType.MsgHeartbeatResp, message.From).Context = message.Context;
        }
    }

    /// <summary>
    /// Called when this node must commit entries that it acknowledged before a restart. First, the leader must confirm that the log still
    /// agrees with its own. If the log does not reach that far, it has lost acknowledged entries.
    /// </summary>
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

        var start = core.Outbox.Entries.Count;
        core.Outbox.Entries.AddRange(message.Entries.Span);
        ref var forwarded = ref core.Send(MessageType.MsgProp, core.Leader);
        forwarded.From = message.From;
        forwarded.Entries = core.Outbox.Entries.Range(start, message.Entries.Length);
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
        forwarded.Context = message.Context;
        // A forwarded message has no term, so the index carries it. A member speaks only for itself.
        forwarded.Index = core.Config.ReadsConfirmLeader && message.From == NodeId.None ? new(core.Term.Value) : LogIndex.Zero;
    }
}
