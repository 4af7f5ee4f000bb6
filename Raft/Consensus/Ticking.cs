using Wetware.Core;

namespace Wetware.Raft.Consensus;

/// <summary>Advances a node's election and heartbeat timers by one tick, and acts on those that expire.</summary>
internal static class Ticking
{
    public static void Tick(RaftCore core)
    {
        core.CountTick();
        core.Marks?.Tick();
        if (core.IsQuiescent)
        {
            return;
        }

        if (core.Role == Role.Leader)
        {
            TickLeader(core);
            return;
        }

        Elections.AskAfterRestart(core);
        core.ElectionElapsed++;
        if (core.IsPromotable && core.ElectionElapsed >= core.RandomizedElectionTicks)
        {
            core.ElectionElapsed = 0;
            Elections.Hup(core, isTransfer: false);
        }
    }

    private static void TickLeader(RaftCore core)
    {
        core.HeartbeatElapsed++;
        core.ElectionElapsed++;
        if (core.ElectionElapsed >= core.Config.ElectionTicks)
        {
            core.ElectionElapsed = 0;
            if (core.Config.CheckQuorum)
            {
                LeaderSteps.CheckQuorum(core);
            }

            // A transfer of leadership that has taken an election timeout is abandoned.
            core.Transferee = NodeId.None;
        }

        if (core.Role == Role.Leader && core.HeartbeatElapsed >= core.Config.HeartbeatTicks)
        {
            core.HeartbeatElapsed = 0;
            Replication.BroadcastHeartbeat(core);
        }
    }
}
