using Wetware.Fuzz.Programs;
using Wetware.Linearizability;

namespace Wetware.Fuzz.Tests;

/// <summary>Hosts of a simulated cluster lose their disks, and return as new members.</summary>
public sealed class LostDiskSimulationTests
{
    /// <summary>The host of voter 3 returns as member 7, and takes the vote of member 6, whose disk is full for a while.</summary>
    [Fact]
    public void A_spare_replaces_a_voter_whose_host_has_taken_another_vote()
    {
        var dequeue = QueueCall<long>.Dequeue();
        QueueCall<long>[] calls = [QueueCall<long>.Enqueue(2), dequeue, dequeue, dequeue, QueueCall<long>.Enqueue(6)];
        Assert.Null(ProgramRun.OfQueue(new(1505260654, [calls])));
    }
}
