using Wetware.Fuzz.Raft;

namespace Wetware.Fuzz.Mutants;

/// <summary>The handwritten mutants that the Raft simulator must kill: bugs that other systems had, or that this one had.</summary>
internal static class Catalogue
{
    public static readonly Mutant[] All =
    [
        .. GroupMutants.All,
        // The Raft core.
        new(
            "commit-of-prior-term",
            "Raft/Consensus/RaftLog.cs",
            "if (index <= Committed || !Matches(index, term))",
            "if (index <= Committed)"
        ),
        new(
            "minority-commits",
            "Raft/Quorums/QuorumMath.cs",
            "return values[^((values.Length / 2) + 1)];",
            "return values[values.Length - Math.Max(1, values.Length / 2)];"
        ),
        new(
            "one-half-of-joint-commits",
            "Raft/Tracking/ProgressTracker.cs",
            "return new(Math.Min(QuorumMath.Reached(incoming[..i]), QuorumMath.Reached(outgoing[..o])));",
            "return new(QuorumMath.Reached(incoming[..i]));"
        ),
        new(
            "overlapping-changes",
            "Raft/Consensus/Proposals.cs",
            "return core.PendingConfIndex <= core.Apply.Applied &&",
            "return",
            World.Removals
        ),
        new(
            "no-commit-after-removal",
            "Raft/Consensus/Configuration.cs",
            "if (LeaderSteps.MaybeCommit(core))",
            "if (core.Id == NodeId.None)",
            World.Removals
        ),
        new(
            "two-votes-a-term",
            "Raft/Consensus/Elections.cs",
            "var mayVote = core.Vote == message.From",
            "var mayVote = core.Vote != core.Id"
        ),
        new(
            "vote-for-shorter-log",
            "Raft/Consensus/Elections.cs",
            "|| core.WouldForget(message.Index, message.LogTerm) || !core.Log.IsUpToDate(message.Index, message.LogTerm)",
            "|| core.WouldForget(message.Index, message.LogTerm)"
        ),
        new(
            "removed-candidate-leads",
            "Raft/Consensus/Elections.cs",
            "case VoteResult.Won when core.Tracker.Find(core.Id) is not { IsLearner: false, IsWitness: false }:",
            "case VoteResult.Won when core.Id == NodeId.None:",
            World.Removals
        ),
        new(
            "leads-before-own-vote",
            "Raft/Consensus/Elections.cs",
            "case VoteResult.Won when core.Tracker.Find(core.Id)!.Vote is null:",
            "case VoteResult.Won when core.Id == NodeId.None:",
            World.Power
        ),
        new("append-after-unknown-entry", "Raft/Consensus/RaftLog.cs", "if (!Matches(prev, prevTerm))", "if (prev > LastIndex)"),
        new(
            "heartbeat-commits-too-much",
            "Raft/Consensus/Replication.cs",
            "var commit = member.Match < core.Log.Committed ? member.Match : core.Log.Committed;",
            "var commit = core.Log.Committed;"
        ),
        new("stale-read", "Raft/Consensus/Reading.cs", "|| HasLease(core) ||", "|| core.Role == Role.Leader ||"),
        new(
            "repairing-node-votes",
            "Raft/Consensus/Elections.cs",
            "|| core.WouldForget(message.Index, message.LogTerm) || !core.Log.IsUpToDate(message.Index, message.LogTerm)",
            "|| !core.Log.IsUpToDate(message.Index, message.LogTerm)"
        ),
        new(
            "reads-before-first-commit",
            "Raft/Consensus/Reading.cs",
            "if (!core.Log.Matches(core.Log.Committed, core.Term))",
            "if (core.Term == Term.Zero)"
        ),
        new("read-round-used-twice", "Raft/Consensus/ReadIndexes.cs", "        Round++;\n", "        Round = Math.Max(Round, 1);\n"),
        new(
            "durable-whatever-its-term",
            "Raft/Consensus/UnstableLog.cs",
            "if (index < Offset || !TryTerm(index, out var here) || here != term)",
            "if (index < Offset || !TryTerm(index, out _))",
            World.SlowDisks
        ),
        new(
            "witness-sent-too-much",
            "Raft/Consensus/Replication.cs",
            "var last = member.IsWitness ? log.DurableIndex : log.LastIndex;",
            "var last = log.LastIndex;",
            World.Witness
        ),
        new(
            "sleeper-not-woken",
            "Raft/Consensus/Quiescence.cs",
            "or MessageType.MsgHeartbeatResp => false,",
            "or MessageType.MsgHeartbeatResp or MessageType.MsgUnreachable => false,",
            World.Asleep
        ),
        new(
            "joint-left-early",
            "Raft/Consensus/Proposals.cs",
            "            _ = Propose(core, LeaveJoint);\n",
            "            if (Propose(core, LeaveJoint) == StepResult.Ok)\n            {\n"
                + "                _ = Configuration.Apply(core, ConfChangeV2.Leave);\n            }\n",
            World.Operator
        ),
        new(
            "learner-counted",
            "Raft/Tracking/ProgressTracker.cs",
            "incoming[i++] = member.Match.Value;\n            }\n",
            "incoming[i++] = member.Match.Value;\n            }\n            else if (member.IsLearner)\n            {\n"
                + "                incoming[i++] = member.Match.Value;\n            }\n",
            World.Operator
        ),
        new(
            "removed-voter-still-votes",
            "Raft/Tracking/ProgressTracker.cs",
            "member.IsIncoming = config.Voters.Contains(member.Id);",
            "member.IsIncoming |= config.Voters.Contains(member.Id);"
        ),
        new(
            "lease-beyond-its-bound",
            "Raft/Consensus/Reading.cs",
            "core.Ticks + (ulong)core.Config.LeaseDriftTicks + 2 <= tick",
            "core.Ticks <= tick + (ulong)core.Config.LeaseDriftTicks",
            World.Leases
        ),
        new(
            "old-copy-read-as-new",
            "Raft/Consensus/Debt.cs",
            "public bool IsOwed => UpTo > LogIndex.Zero;",
            "public bool IsOwed => UpTo == new LogIndex(ulong.MaxValue);",
            World.Operator
        ),
        new(
            "old-copy-forgotten-by-restart",
            "Raft/Consensus/RaftCore.cs",
            "Debt.Claim(state.LostUpTo, state.LostIn);",
            "Debt.Claim(default, state.LostIn);",
            World.Operator
        ),
        new("restart-without-questions", "Raft/Consensus/RollCall.cs", "_phase = Phase.Asking;", "", World.Operator),
        // The log.
        new(
            "no-sync",
            "Raft/Log/LogTail.cs",
            "batch.Segment.File.WriteDurably(_flushing[batch], batch.FileStart);",
            "batch.Segment.File.WriteAt(_flushing[batch], batch.FileStart);"
        ),
        new(
            "failed-sync-ignored",
            "Raft/Log/LogTail.cs",
            "                batch.Segment.File.WriteDurably(_flushing[batch], batch.FileStart);\n            }\n        }\n"
                + "        catch (Exception failure) when (failure is IOException or LogException)\n        {\n"
                + "            throw health.Fail(failure);\n        }",
            "                batch.Segment.File.WriteDurably(_flushing[batch], batch.FileStart);\n            }\n        }\n"
                + "        catch (IOException)\n        {\n        }"
        ),
        new("vote-forgotten-by-restart", "Raft/Log/GroupLog.cs", "Vote = header.Vote", "Vote = NodeId.None"),
        new(
            "last-batch-not-said-again",
            "Raft/Log/WriteAheadLog.cs",
            "while (records.Length >= RecordHeader.Bytes)",
            "while (records.Length > int.MaxValue - 1)"
        ),
        new(
            "segments-freed-without-slots",
            "Raft/Log/LogRoom.cs",
            "            _checkpoint.Write();\n            foreach",
            "            foreach"
        ),
        new(
            "snapshot-name-not-synced",
            "Raft/Log/SnapshotWriter.cs",
            "        _files.SyncFolder();\n        IsComplete = true;",
            "        IsComplete = true;"
        ),
        new(
            "two-writers-of-a-snapshot",
            "Raft/Log/SnapshotStore.cs",
            "if (at >= 0 && _stored[at].Writer is { IsOpen: true })",
            "if (at >= _stored.Count)",
            World.Transfers
        ),
        new(
            "truncation-forgotten-by-restart",
            "Raft/Log/GroupLog.cs",
            "if (header.Flags == RecordFlags.None)",
            "if (header.Flags == RecordFlags.None && header.Index <= _entries.Offset)"
        ),
        new(
            "damaged-record-trusted",
            "Raft/Log/Format/SegmentScanner.cs",
            "\n        && RecordHeader.IsIntact(_segment.Slice(at, RecordHeader.Bytes + header.Length), _salt);",
            ";",
            World.Rot
        ),
        new(
            "torn-tail-kept",
            "Raft/Log/Format/SegmentScanner.cs",
            "if (!isVouchedFor && IsTorn(frame, copies))",
            "if (!isVouchedFor && frame.Count < 0 && IsTorn(frame, copies))"
        ),
        new(
            "segment-freed-before-release",
            "Raft/Log/LogRoom.cs",
            "_checkpoint.Write(); "
                + "foreach (var segment in _leaving.Where(segment => !_parts.TryRetain(segment.Number))) "
                + "{ _files.Delete(FileNames.Segment(segment.Number)); }",
            "foreach (var segment in _leaving.Where(segment => !_parts.TryRetain(segment.Number))) "
                + "{ _files.Delete(FileNames.Segment(segment.Number)); } _checkpoint.Write();",
            World.Reclaims
        ),
        // The node's runtime around the Raft core.
        new(
            "ack-before-sync",
            "Node/Runtime/Consensus/RaftGroup.cs",
            "Apply(ready, effort);\n            if (ready.NeedsAppend)",
            "Apply(ready, effort);\n            foreach (ref readonly var early in ready.AfterAppend)\n            {\n"
                + "                if (early.To != _node.Id)\n                {\n                    _links.Send(Id, early);\n"
                + "                }\n            }\n\n            if (ready.NeedsAppend)"
        ),
        new(
            "damaged-node-votes",
            "Raft/Log/GroupStart.cs",
            "config = config with { LostUpTo = group.StoredLast, LostTermMax = group.HardState.Term };",
            "config = config with { LostTermMax = group.HardState.Term };"
        ),
        new(
            "unknown-vote-ignored",
            "Raft/Log/GroupStart.cs",
            "string? LostPromise(GroupLog group)\n    {",
            "string? LostPromise(GroupLog group)\n    {\n        if (group.Id.Value > 0)\n        {\n            return null;\n        }\n"
        ),
        new(
            "snapshot-before-commit-index",
            "Raft/Log/GroupStart.cs",
            "&& latest.Index > state.Commit &&",
            "&& latest.Index == LogIndex.Zero &&"
        ),
        new(
            "commit-index-before-entries",
            "Raft/Log/ReadyWriter.cs",
            "Commit = isReplacing || state.Commit > group.StoredLast ? before.Commit : state.Commit,",
            "Commit = state.Commit,",
            World.Rot
        ),
        new(
            "timeout-called-dropped",
            "Node/Runtime/Consensus/Proposals/PendingProposals.cs",
            "proposal.Complete(Outcome.Unknown(\"it was not committed in time\"));",
            "proposal.Complete(Outcome.Dropped(\"it was not committed in time\"));"
        ),
        new(
            "snapshot-of-wrong-index",
            "Node/Runtime/Consensus/Snapshots/GroupSnapshots.cs",
            "new(applied, term, _node.ConfState)",
            "new SnapshotMetadata(applied.Previous, term, _node.ConfState)"
        ),
        new(
            "compacts-past-snapshot",
            "Node/Runtime/Consensus/Storage/LogWriter.cs",
            "log.Compact(keepFrom.Previous);",
            "log.Compact(log.LastIndex);"
        ),
        new("installed-snapshot-not-loaded", "Node/Runtime/Consensus/Snapshots/GroupSnapshots.cs", "place();\n                Log", "Log"),
        new(
            "reads-before-applied",
            "Node/Runtime/Consensus/Reads/PendingReads.cs",
            "if (read.Index != LogIndex.Zero && read.Index <= applied)",
            "if (read.Index != LogIndex.Zero)"
        ),
        new(
            "read-numbers-start-over",
            "Node/Runtime/Consensus/Reads/PendingReads.cs",
            "private ulong _number = from;",
            "private ulong _number = Math.Min(from, 0);",
            World.Restarts
        ),
        new(
            "outcome-by-index-alone",
            "Node/Runtime/Consensus/Proposals/PendingProposals.cs",
            "if (first.Index == index && first.Header == header)",
            "if (first.Index == index)"
        ),
        new(
            "promoted-without-entries",
            "Node/Runtime/Consensus/Membership/MembershipPlanner.cs",
            "&& progress.RecentActive\n        && progress.Match > LogIndex.Zero\n"
                + "        && progress.Match + Limits.CaughtUpEntries >= node.LastIndex;",
            ";",
            World.Operator
        ),
        new(
            "snapshot-one-entry-ahead",
            "Node/Runtime/Consensus/Snapshots/GroupSnapshots.cs",
            "new(applied, term, _node.ConfState)",
            "new SnapshotMetadata(applied.Next, term, _node.ConfState)"
        ),
        new(
            "forward-sent-twice",
            "Protocol/Outcome.cs",
            "public bool MayBeRepeated => Kind is OutcomeKind.Dropped or OutcomeKind.Refused;",
            "public bool MayBeRepeated => Kind != OutcomeKind.Committed;"
        ),
        // Votes after a disk was replaced by an older copy.
        new("any-append-ends-roll-call", "Raft/Consensus/RaftCore.cs", "if (made == Term)", "if (made <= Term)", World.Mix),
        new(
            "roll-call-hides-damage",
            "Raft/Consensus/Elections.cs",
            "core.AcknowledgedEnd;",
            "(core.Log.LastTerm, core.Log.LastIndex);",
            World.Mix
        ),
        new(
            "smaller-debt-paid-early",
            "Raft/Consensus/Debt.cs",
            "if (IsHeldBy(index, made))",
            "if (index >= UpTo || made > ClaimedIn)",
            World.Mix
        ),
        // Command sessions, which recognize retries.
        new(
            "session-replies-lost-in-snapshot",
            "Queue/Snapshots/QueueSnapshot.cs",
            "            writer.UInt32(session.Account);\n"
                + "            for (var place = 0; place < QueueLimits.SessionWindow; place++)\n            {\n"
                + "                writer.UInt64(session.Sequences[place]);\n"
                + "                writer.Bytes(sessions.Reply(session, place));",
            "            writer.UInt32(session.Account);\n"
                + "            for (var place = 0; place < QueueLimits.SessionWindow; place++)\n            {\n"
                + "                writer.UInt64(0);\n                writer.Bytes(default);"
        ),
        new(
            "retry-counts-twice",
            "Queue/Machine/CommandHandler.cs",
            "if (session.Sequences[place] == command.Sequence)",
            "if (session.Sequences[place] == ulong.MaxValue)"
        ),
        new(
            "session-reply-evicted-early",
            "Queue/Sessions/SessionTable.cs",
            "        session.Sequences[place] = sequence;\n",
            "        session.Sequences[place] = sequence;\n"
                + "        var earlier = (place + QueueLimits.SessionWindow - 1) % QueueLimits.SessionWindow;\n"
                + "        _replies.Free(session.Replies[earlier]);\n"
                + "        (session.Sequences[earlier], session.Replies[earlier], session.ReplyHashes[earlier]) = (0, default, 0);\n"
        ),
    ];
}
