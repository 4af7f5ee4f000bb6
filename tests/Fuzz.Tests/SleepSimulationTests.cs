using Wetware.Fuzz.Raft;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Alarms;
using Wetware.Raft;

namespace Wetware.Fuzz.Tests;

public sealed class SleepSimulationTests
{
    [Fact]
    public void A_full_disk_that_a_late_answer_reports_to_a_sleeping_leader_does_not_stop_the_group_for_good()
    {
        var simulation = Worlds.Start(1, Failover.Options with { Nodes = 2, Voters = 2, Clients = 0, QuiesceTicks = 5 });
        var members = simulation.Members(0);
        Failover.Until(simulation, () => Array.TrueForAll(members, static member => member.Raft.IsQuiescent));
        var leader = members.Single(static member => member.Raft.SoftState.Role == Role.Leader);
        var late = new Message
        {
            Type = MessageType.MsgHeartbeatResp,
            From = members.Single(member => member != leader).Id,
            To = leader.Id,
            Term = leader.Raft.HardState.Term,
            Trouble = (byte)DiskFault.Full,
        };
        simulation.Nodes[leader.Id.Value - 1].Turn(new RaftEvent(RaftEventKind.Message, new(1)) { Subject = Envelope.Of(late) });
        var (reported, last) = (simulation.Agenda.Now, leader.Raft.LastIndex);
        Failover.Until(simulation, () => simulation.Agenda.Now > reported + 1_000_000);

        simulation.Heal();
        Assert.True(leader.Raft.HardState.Commit > last);
    }
}
