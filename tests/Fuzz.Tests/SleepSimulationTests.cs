using Wetware.Fuzz.Raft;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Alarms;
using Wetware.Raft;

namespace Wetware.Fuzz.Tests;

public sealed class SleepSimulationTests
{
    [Fact]
    public void A_sleeping_leader_wakes_if_a_late_answer_reports_a_full_disk()
    {
        var simulation = Worlds.Start(1, Failover.Options with { Nodes = 2, Voters = 2, Clients = 0, QuiesceTicks = 5 });
        var members = simulation.Members(0);
        Failover.Until(simulation, () =>
            simulation.Agenda.Now > 5_000_000 && Array.TrueForAll(members, static member => member.Raft.IsQuiescent)
        );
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
        var deadline = simulation.Agenda.Now + 1_000_000;
        Failover.Until(simulation, () => !leader.Raft.IsQuiescent || simulation.Agenda.Now > deadline);
        Assert.False(leader.Raft.IsQuiescent);

        // It sleeps again only when a heartbeat has shown that the disk has room.
        Failover.Until(simulation, () => leader.Raft.IsQuiescent);
    }
}
