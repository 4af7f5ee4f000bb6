using Wetware.Core;
using Wetware.Raft.Tracking;

namespace Wetware.Raft.Consensus;

/// <summary>How a leader answers requests for a read index (Ongaro 2014, section 6.4).</summary>
internal static class Reading
{
    /// <summary>Handles a request. It is from this node if <paramref name="from"/> is its own id or <see cref="NodeId.None"/>.</summary>
    public static void Request(RaftCore core, NodeId from, ulong context, Term askedIn = default)
    {
        if (!core.Reads.HasRoom)
        {
            return;
        }

        // A new leader's commit index may be stale until it commits an entry of its own term. Node 1 commits index 10, answers the client,
        // and crashes. Node 2 has entry 10 and wins, but only knows that 9 is committed. A read at 9 would miss the write.
        if (!core.Log.Matches(core.Log.Committed, core.Term))
        {
            core.Reads.Postpone(from, context);
            return;
        }

        // A leader that is the only voter needs no confirmation. The code checks that the only voter is this node, because a removed leader
        // may still lead while the only voter is another node.
        if ((core.Tracker.IsSingleton && core.Tracker.Config.Voters[0] == core.Id) || HasLease(core) || IsConfirmedBy(core, from, askedIn))
        {
            Answer(core, from, context, core.Log.Committed);
            return;
        }

        if (!core.Reads.IsRoundUnsent)
        {
            Replication.BroadcastHeartbeat(core);
        }

        core.Reads.Wait(from, context, core.Log.Committed);
    }

    /// <summary>Handles the requests that arrived before the first commit of the term.</summary>
    public static void Resume(RaftCore core)
    {
        for (var count = core.Reads.Postponed; count > 0 && core.Reads.TryResume(out var from, out var context); count--)
        {
            Request(core, from, context);
        }
    }

    /// <summary>
    /// Called when a member has answered a heartbeat. <c>round</c> is the sequence number of that heartbeat in this term.
    /// </summary>
    public static void Acknowledge(RaftCore core, Progress member, ulong round)
    {
        if (round > core.Reads.Round)
        {
            return;
        }

        member.AckRound(round);
        if (core.Reads.IsWaiting)
        {
            Release(core);
        }
    }

    /// <summary>Answers the reads that have been confirmed.</summary>
    public static void Release(RaftCore core)
    {
        var confirmed = core.Tracker.AckedRound();
        while (core.Reads.TryRelease(confirmed, out var from, out var context, out var index))
        {
            Answer(core, from, context, index);
        }
    }

    /// <summary>
    /// Whether the asking follower and this leader together are a quorum. Both were in this term after the read began. That is all that a
    /// round of heartbeats would prove, so the read needs none.
    /// </summary>
    private static bool IsConfirmedBy(RaftCore core, NodeId follower, Term askedIn) =>
        askedIn == core.Term
        && follower != core.Id
        && core.Tracker.Config is { IsJoint: false, Voters: { Length: <= 3 } voters }
        && voters.Contains(follower)
        && voters.Contains(core.Id);

    /// <summary>
    /// Whether this leader has a lease: no other leader can have been elected yet. After answering a heartbeat, a voter refuses other
    /// candidates for an election timeout. Counting in whole ticks can be off by one at either end, so the lease is the election timeout
    /// minus two ticks and minus the allowed clock drift.
    /// </summary>
    public static bool HasLease(RaftCore core)
    {
        if (core.Config.ReadMode != ReadMode.LeaseBased || core.IsLeaseVoid)
        {
            return false;
        }

        var confirmed = core.Tracker.AckedRound();
        return core.Reads.TrySentAt(confirmed, out var tick)
            && core.Ticks + (ulong)core.Config.LeaseDriftTicks + 2 <= tick + (ulong)core.Config.ElectionTicks;
    }

    private static void Answer(RaftCore core, NodeId from, ulong context, LogIndex index)
    {
        if (from == NodeId.None || from == core.Id)
        {
            core.ReadStates.Add(new(index, context));
            return;
        }

        ref var message = ref core.Send(MessageType.MsgReadIndexResp, from);
        message.Index = index;
        message.ReadId = context;
    }
}
