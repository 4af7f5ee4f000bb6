using Wetware.Core;
using Wetware.Raft.Tracking;

namespace Wetware.Raft.Consensus;

/// <summary>What a leader sends to its followers.</summary>
internal static class Replication
{
    /// <summary>Sends each follower its missing entries, or at least the commit index.</summary>
    public static void BroadcastAppend(RaftCore core)
    {
        foreach (var member in core.Tracker.Members)
        {
            if (member.Id != core.Id)
            {
                MaybeSendAppend(core, member, sendIfEmpty: true);
            }
        }
    }

    /// <summary>Sends entries only to followers that have not been sent all of the log yet.</summary>
    public static void BroadcastMissing(RaftCore core)
    {
        foreach (var member in core.Tracker.Members)
        {
            if (member.Id != core.Id)
            {
                MaybeSendAppend(core, member, sendIfEmpty: false);
            }
        }
    }

    /// <summary>Sends a heartbeat to every other member. They share one round number, with which their answers confirm reads.</summary>
    public static void BroadcastHeartbeat(RaftCore core)
    {
        var round = core.Reads.StartRound(core.Ticks);
        foreach (var member in core.Tracker.Members)
        {
            if (member.Id == core.Id)
            {
                member.AckRound(round);
                continue;
            }

            // The commit index is capped at the follower's match index, because after that index, the follower's entries may differ from
            // the leader's.
            var commit = member.Match < core.Log.Committed ? member.Match : core.Log.Committed;
            ref var message = ref core.Send(MessageType.MsgHeartbeat, member.Id);
            message.Commit = commit;
            message.Round = round;
            member.SentCommitIndex(commit);
        }
    }

    /// <summary>Sends the witnesses (voters that store no payloads) the entries that this leader has just made durable.</summary>
    public static void FeedWitnesses(RaftCore core)
    {
        foreach (var member in core.Tracker.Members)
        {
            if (member.IsWitness)
            {
                MaybeSendAppend(core, member, sendIfEmpty: false);
            }
        }
    }

    /// <summary>
    /// Sends the next entries to a follower, unless its flow control forbids it. A message without entries, which contains the commit
    /// index, is sent only if requested. Returns whether a message was sent.
    /// </summary>
    public static bool MaybeSendAppend(RaftCore core, Progress member, bool sendIfEmpty, bool needsAnswer = false)
    {
        if (member.IsPaused)
        {
            return false;
        }

        var log = core.Log;
        var previous = member.Next.Previous;
        if (!log.TryTerm(previous, out var previousTerm))
        {
            return MaybeSendSnapshot(core, member);
        }

        var batch = default(SharedEntries);
        // When the window of unanswered appends is full, only empty appends are sent. If the earlier appends with entries were lost, the
        // follower rejects the empty one, and the leader sends those entries again.
        var mayCarryEntries = member.State != ProgressState.Replicate || !member.Inflights.IsFull;
        // A witness only gets entries that are on the leader's disk. Suppose leader 1 sends index 10 to witness 3, and loses that entry in
        // a power failure while voter 2 is down. The witness would refuse the shorter log of node 1 for ever, and cannot lead itself.
        var last = member.IsWitness ? log.DurableIndex : log.LastIndex;
        if (mayCarryEntries && member.Next <= last && !TryRead(core, member, last, out batch))
        {
            return MaybeSendSnapshot(core, member);
        }

        if (batch.Entries.IsEmpty && !sendIfEmpty)
        {
            return false;
        }

        ref var message = ref core.Send(MessageType.MsgApp, member.Id);
        message.Index = previous;
        message.LogTerm = previousTerm;
        message.Entries = batch.Entries;
        message.Commit = log.Committed;
        // If the follower has lost entries that it had acknowledged, each append tells it their last index. The follower may have restarted
        // before it stored that index from an earlier append.
        message.AcknowledgedUpTo = member.RepairsUpTo;
        if (core.Config.QuietCommits && !needsAnswer && batch.Entries.IsEmpty && mayCarryEntries && member.State == ProgressState.Replicate)
        {
            message.Context = Message.NoAnswer;
        }

        member.SentEntries(batch.Entries.Length, batch.PayloadBytes);
        member.SentCommitIndex(log.Committed);
        return true;
    }

    /// <summary>
    /// Handles a follower that rejects entries which it had acknowledged. Either the rejection is late, or the follower has lost the
    /// entries. The leader sends the acknowledged index, and the follower's answer shows which case applies.
    /// </summary>
    public static void Remind(RaftCore core, Progress member)
    {
        if (core.Log.TryTerm(member.Match, out var term))
        {
            ref var message = ref core.Send(MessageType.MsgApp, member.Id);
            (message.Index, message.LogTerm, message.AcknowledgedUpTo) = (member.Match, term, member.Match);
        }
    }

    /// <summary>Asks a follower to campaign at once.</summary>
    public static void SendTimeoutNow(RaftCore core, NodeId to)
    {
        core.IsLeaseVoid = true;
        core.Send(MessageType.MsgTimeoutNow, to);
    }

    private static bool TryRead(RaftCore core, Progress member, LogIndex last, out SharedEntries batch)
    {
        var (log, outgoing) = (core.Log, core.OutgoingMessages);
        var wanted = new SharedEntries(member.Next, log.LastIndex, log.Version, core.Config.MessageBytesMax, default, 0);
        if (!member.IsWitness && outgoing.TryShare(wanted, out batch))
        {
            return true;
        }

        var start = outgoing.Entries.Count;
        if (!log.TryRead(member.Next, last.Next, core.Config.MessageBytesMax, outgoing.Entries))
        {
            batch = default;
            return false;
        }

        if (member.IsWitness)
        {
            // A witness needs configuration changes, but no commands.
            outgoing.Entries.DropCommands(start);
        }

        var entries = outgoing.Entries.Range(start, outgoing.Entries.Count - start);
        ulong bytes = 0;
        foreach (ref readonly var entry in entries.Span)
        {
            bytes += (ulong)entry.Data.Length;
        }

        batch = wanted with { Entries = entries, PayloadBytes = bytes };
        if (!member.IsWitness)
        {
            outgoing.Share(batch);
        }

        return true;
    }

    private static bool MaybeSendSnapshot(RaftCore core, Progress member)
    {
        // A snapshot is the most expensive message, so it is not sent to a member that has been silent.
        if (!member.RecentActive || core.Log.Snapshot() is not { } snapshot)
        {
            return false;
        }

        if (!snapshot.Metadata.ConfState.Contains(member.Id))
        {
            // A member that is not in the snapshot's configuration would reject the snapshot.
            core.NeedsNewerSnapshot = true;
            return false;
        }

        core.NeedsNewerSnapshot = false;
        member.BecomeSnapshot(snapshot.Metadata.Index);
        core.Send(MessageType.MsgSnap, member.Id).Snapshot = member.IsWitness ? new(snapshot.Metadata, default) : snapshot;
        return true;
    }
}
