using Wetware.Core;
using Wetware.Raft.Tracking;

namespace Wetware.Raft.Consensus;

/// <summary>
/// Puts idle groups to sleep, so that thousands of unused groups cost nothing. A sleeping group sends no heartbeats and starts no
/// elections. A follower that misses the leader's request to sleep times out and asks for a pre-vote, which wakes the leader.
/// </summary>
internal static class Quiescence
{
    /// <summary>On a leader: puts the group to sleep if nothing is in progress. Returns whether the group sleeps.</summary>
    public static bool TryEnter(RaftCore core)
    {
        if (!core.IsQuiescent && !IsIdle(core))
        {
            return false;
        }

        if (!core.IsQuiescent)
        {
            foreach (var member in core.Tracker.Members)
            {
                if (member.Id != core.Id)
                {
                    ref var message = ref core.Send(MessageType.MsgHeartbeat, member.Id);
                    message.Commit = core.Log.Committed;
                    message.Round = core.Reads.Round;
                    message.AsksToSleep = true;
                }
            }

            core.IsQuiescent = true;
        }

        return true;
    }

    /// <summary>
    /// On a follower: handles a heartbeat of the leader. The follower goes to sleep if the heartbeat asks for that, the follower's log ends
    /// at the leader's commit index and is committed, and the follower has seen no heartbeat with a higher sequence number (round).
    /// </summary>
    /// <returns>Whether the leader needs an answer.</returns>
    public static bool Hear(RaftCore core, in Message heartbeat)
    {
        if (heartbeat.AsksToSleep && heartbeat.Round >= core.HeardRound)
        {
            core.IsQuiescent = core.Log.LastIndex == heartbeat.Commit && core.Log.Committed == heartbeat.Commit;
        }

        core.HeardRound = Math.Max(core.HeardRound, heartbeat.Round);
        return !heartbeat.AsksToSleep;
    }

    /// <summary>
    /// Whether a message ends the sleep. Messages from this node's own storage do not. Neither do late heartbeats from before the sleep,
    /// and the answers to them.
    /// </summary>
    public static bool IsEndedBy(RaftCore core, in Message message) =>
        message.Type switch
        {
            MessageType.MsgStorageAppendResp or MessageType.MsgStorageApplyResp or MessageType.MsgHeartbeatResp => false,
            MessageType.MsgHeartbeat => message.Term != core.Term || message.Round > core.HeardRound,
            _ => true,
        };

    /// <summary>Ends the sleep. A leader also wakes the other members.</summary>
    public static void Wake(RaftCore core)
    {
        if (!core.IsQuiescent)
        {
            return;
        }

        core.IsQuiescent = false;
        if (core.Role == Role.Leader)
        {
            core.RestartChecks();
            Replication.BroadcastHeartbeat(core);
        }
        else if (core.Config.ReadMode != ReadMode.LeaseBased)
        {
            // If timers only resumed, replacing a dead leader would take two election timeouts: this follower's campaign wakes the next
            // follower, which then waits for its own timeout. So each woken follower starts with half of its timeout elapsed.
            core.ElectionElapsed = Math.Max(core.ElectionElapsed, core.RandomizedElectionTicks / 2);
        }
    }

    private static bool IsIdle(RaftCore core)
    {
        var last = core.Log.LastIndex;
        if (core.Role != Role.Leader || core.Transferee != NodeId.None || core.Tracker.Config.IsJoint || !core.Reads.IsIdle)
        {
            return false;
        }

        if (core.Log.Committed != last || core.Apply.Applied != last || core.Log.Unstable.Count > 0)
        {
            return false;
        }

        foreach (var member in core.Tracker.Members)
        {
            if (member.Match != last || member.State != ProgressState.Replicate || !(member.RecentActive || member.Id == core.Id))
            {
                return false;
            }
        }

        return true;
    }
}
