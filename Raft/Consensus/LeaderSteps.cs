using Wetware.Core;
using Wetware.Raft.Tracking;

namespace Wetware.Raft.Consensus;

/// <summary>How a leader handles a message of its own term.</summary>
internal static class LeaderSteps
{
    public static StepResult Step(RaftCore core, in Message message)
    {
        switch (message.Type)
        {
            case MessageType.MsgProp:
                return Proposals.Propose(core, message.Entries);
            case MessageType.MsgReadIndex:
                Reading.Request(core, message.From, message.Context, askedIn: new(message.Index.Value));
                return StepResult.Ok;
        }

        // All other messages are about a member. Messages from other nodes are ignored.
        if (core.Tracker.Find(message.From) is not { } member)
        {
            return StepResult.Ok;
        }

        switch (message.Type)
        {
            case MessageType.MsgAppResp:
                return HandleAppendAnswer(core, member, message);
            case MessageType.MsgHeartbeatResp:
                HandleHeartbeatAnswer(core, member, message);
                break;
            case MessageType.MsgSnapStatus:
                HandleSnapshotStatus(member, message.Reject);
                break;
            case MessageType.MsgUnreachable when member.State == ProgressState.Replicate:
                // Most likely, an append was lost.
                member.BecomeProbe();
                break;
            case MessageType.MsgTransferLeader:
                Transfer(core, member);
                break;
        }

        return StepResult.Ok;
    }

    /// <summary>Steps down unless a quorum has been active since the last check (section 6.2).</summary>
    public static void CheckQuorum(RaftCore core)
    {
        if (!core.Tracker.IsQuorumActive() || core.IsStorageStalled)
        {
            core.BecomeFollower(core.Term, NodeId.None);
        }

        foreach (var member in core.Tracker.Members)
        {
            if (member.Id != core.Id)
            {
                member.RecentActive = false;
            }
        }
    }

    /// <summary>Commits the entries that a quorum has. Returns whether the commit index increased.</summary>
    public static bool MaybeCommit(RaftCore core) => core.Log.MaybeCommit(core.Tracker.Committed(), core.Term);

    private static StepResult HandleAppendAnswer(RaftCore core, Progress member, in Message message)
    {
        if (!message.Reject && message.Index > core.Log.LastIndex)
        {
            // No member can have more of this leader's log than the leader itself.
            return StepResult.Malformed;
        }

        member.RecentActive = true;
        if (message.Reject && message.Context == Message.LostEntries)
        {
            // The follower had acknowledged these entries, so its answer would otherwise look outdated.
            var hint = core.Log.FindConflictByTerm(message.RejectHint, message.LogTerm).Index;
            var agreed = core.Log.Matches(message.RejectHint, message.LogTerm) ? message.RejectHint : LogIndex.Zero;
            // Several heartbeats may be in flight. Their answers must not restart the snapshot.
            if (member.State != ProgressState.Snapshot || member.Match > agreed)
            {
                member.Regress(agreed, hint.Next);
                Replication.MaybeSendAppend(core, member, sendIfEmpty: true);
            }
        }
        else if (message.Reject && message.Context == Message.Unsure)
        {
            if (member.State == ProgressState.Replicate)
            {
                member.BecomeProbe();
            }

            Replication.MaybeSendAppend(core, member, sendIfEmpty: true);
        }
        else if (message.Reject)
        {
            HandleRejection(core, member, message);
        }
        else if (member.MaybeUpdate(message.Index) || (member.Match == message.Index && member.State == ProgressState.Probe))
        {
            HandleAcknowledgement(core, member, message.Index);
        }

        return StepResult.Ok;
    }

    private static void HandleRejection(RaftCore core, Progress member, in Message message)
    {
        if (member.State == ProgressState.Probe && message.Index <= member.Match)
        {
            if (message.Index == member.Match && !member.FlowPaused)
            {
                Replication.Remind(core, member);
            }

            // An immediate repetition would get the same answer, at the speed of the network.
            member.FlowPaused = true;
            return;
        }

        // The follower's term at the hint shows how far back its log must differ from this one: where the terms here are higher, the logs
        // cannot agree. So there is at most one probe per term.
        var hint =
            message.LogTerm > Term.Zero ? core.Log.FindConflictByTerm(message.RejectHint, message.LogTerm).Index : message.RejectHint;
        if (!member.MaybeDecreaseTo(message.Index, hint))
        {
            return;
        }

        if (member.State == ProgressState.Replicate)
        {
            member.BecomeProbe();
        }

        Replication.MaybeSendAppend(core, member, sendIfEmpty: true);
    }

    private static void HandleAcknowledgement(RaftCore core, Progress member, LogIndex index)
    {
        switch (member.State)
        {
            case ProgressState.Probe:
                member.BecomeReplicate();
                break;
            case ProgressState.Snapshot when member.Match.Next >= core.Log.FirstIndex:
                // Whatever brought the follower this far, the log can continue from here.
                member.BecomeProbe();
                member.BecomeReplicate();
                break;
            case ProgressState.Replicate:
                member.Inflights.FreeUpTo(index);
                break;
        }

        if (MaybeCommit(core))
        {
            Reading.Resume(core);
            Replication.BroadcastAppend(core);
        }
        else if (member.Id != core.Id && member.CanBumpCommit(core.Log.Committed))
        {
            Replication.MaybeSendAppend(core, member, sendIfEmpty: true);
        }

        if (member.Id == core.Id)
        {
            return;
        }

        while (Replication.MaybeSendAppend(core, member, sendIfEmpty: false))
        {
            // One acknowledgement can free room for several messages.
        }

        if (core.Transferee == member.Id && member.Match == core.Log.LastIndex)
        {
            Replication.SendTimeoutNow(core, member.Id);
        }
    }

    private static void HandleHeartbeatAnswer(RaftCore core, Progress member, in Message message)
    {
        member.RecentActive = true;
        member.FlowPaused = false;
        if (member.Match < core.Log.LastIndex || member.State == ProgressState.Probe)
        {
            // The follower may have all entries, and only its acknowledgement is lost.
            Replication.MaybeSendAppend(core, member, sendIfEmpty: true, needsAnswer: true);
        }

        Reading.Acknowledge(core, member, message.Context);
    }

    private static void HandleSnapshotStatus(Progress member, bool hasFailed)
    {
        if (member.State != ProgressState.Snapshot)
        {
            return;
        }

        if (hasFailed)
        {
            member.ForgetSnapshot();
        }

        member.BecomeProbe();
        // Then wait for the follower's own answer if the snapshot was installed, or for a heartbeat before the next attempt if it was not.
        member.FlowPaused = true;
    }

    private static void Transfer(RaftCore core, Progress member)
    {
        if (member.IsLearner || member.IsWitness || core.Transferee == member.Id)
        {
            return;
        }

        core.Transferee = NodeId.None;
        if (member.Id == core.Id)
        {
            return;
        }

        // The new leader has one election timeout to catch up and win (section 3.10).
        core.ElectionElapsed = 0;
        core.Transferee = member.Id;
        if (member.Match == core.Log.LastIndex)
        {
            Replication.SendTimeoutNow(core, member.Id);
        }
        else
        {
            Replication.MaybeSendAppend(core, member, sendIfEmpty: true);
        }
    }
}
