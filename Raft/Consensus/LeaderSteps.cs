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
                Reading.Request(core, message.From, message.ReadId, message.AskedIn);
                return StepResult.Ok;
        }

        // All remaining message types concern the node in message.From. Ignore them if that node is not a member.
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

    /// <summary>Steps down unless a quorum has been active since the last check (Ongaro 2014, section 6.2).</summary>
    public static void CheckQuorum(RaftCore core)
    {
        // The only voter has no successor. If it stepped down for its storage, it would only stop answering reads.
        var isOnlyVoter = core.Tracker.Config is { IsJoint: false, Voters: [var only] } && only == core.Id;
        if (!core.Tracker.IsQuorumActive() || (core.IsStorageStalled && !isOnlyVoter))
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
            // A member cannot have acknowledged an index beyond the end of this leader's log.
            return StepResult.Malformed;
        }

        member.RecentActive = true;
        if (!message.Reject)
        {
            if (member.MaybeUpdate(message.Index) || (member.Match == message.Index && member.State == ProgressState.Probe))
            {
                HandleAcknowledgement(core, member, message.Index);
            }
        }
        else if (message.Context == Message.LostEntries)
        {
            HandleLostEntries(core, member, message);
        }
        else if (message.Context == Message.Unsure)
        {
            HandleUnsureFollower(core, member);
        }
        else
        {
            HandleRejection(core, member, message);
        }

        return StepResult.Ok;
    }

    /// <summary>Lowers the match index of a follower that has lost acknowledged entries, and sends them again.</summary>
    /// <remarks>
    /// Node 2 has acknowledged index 10, and restarts from a copy of its disk that ends at 7. Raft never lowers a match index, so the
    /// leader would ignore each rejection at or below 10 as outdated, and never send 8 to 10 again.
    /// </remarks>
    private static void HandleLostEntries(RaftCore core, Progress member, in Message message)
    {
        var hint = core.Log.FindConflictByTerm(message.RejectHint, message.LogTerm).Index;
        var agreed = core.Log.Matches(message.RejectHint, message.LogTerm) ? message.RejectHint : LogIndex.Zero;

        // The follower reports the loss in its answer to each heartbeat. These repetitions must not restart a snapshot in progress.
        if (member.State != ProgressState.Snapshot || member.Match > agreed)
        {
            member.Regress(agreed, hint.Next);
            Replication.MaybeSendAppend(core, member, sendIfEmpty: true);
        }
    }

    /// <summary>Sends an append to a restarted follower, which needs one to check that its log still agrees with the leader's.</summary>
    private static void HandleUnsureFollower(RaftCore core, Progress member)
    {
        if (member.State == ProgressState.Replicate)
        {
            member.BecomeProbe();
        }

        Replication.MaybeSendAppend(core, member, sendIfEmpty: true);
    }

    private static void HandleRejection(RaftCore core, Progress member, in Message message)
    {
        if (member.State == ProgressState.Probe && message.Index <= member.Match)
        {
            if (message.Index == member.Match && !member.FlowPaused)
            {
                Replication.Remind(core, member);
            }

            // The follower has rejected an index that it once acknowledged. An immediate retry would be rejected again, in a tight loop, so
            // the next append waits for a heartbeat.
            member.FlowPaused = true;
            return;
        }

        // Skips the entries that cannot agree. The follower reports term 2 at index 9, and this log has term 2 up to 4 and term 5 from 5
        // on. The follower has no term above 2 up to 9, so the next probe is at 4. That makes at most one probe for each term.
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
                // The follower has every entry that this leader has compacted, from the snapshot or otherwise. So appends can continue from
                // the leader's log.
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
            // Keep sending, because one acknowledgement can free room for several appends in the in-flight window.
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
            // Send an append even if it is empty: the follower may have all entries, with only its acknowledgement lost.
            Replication.MaybeSendAppend(core, member, sendIfEmpty: true, needsAnswer: true);
        }

        Reading.Acknowledge(core, member, message.Round);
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
        // Appends pause until the follower acknowledges the snapshot or, after a failed transfer, answers the next heartbeat.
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

        // The target of the transfer has one election timeout to catch up and win (Ongaro 2014, section 3.10).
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
