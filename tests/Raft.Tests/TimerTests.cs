namespace Wetware.Raft.Tests;

/// <summary>The exact tick at which each timer of a leader fires, from every phase of its other timers.</summary>
public sealed class TimerTests
{
    private const int ElectionTicks = 10;
    private const int HeartbeatTicks = 3;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void AWokenLeaderStartsItsTimersAgain(bool aligns)
    {
        for (var phase = 0; phase < ElectionTicks; phase++)
        {
            var cluster = Start(phase, aligns);
            var leader = cluster[1].Raft;
            Assert.True(leader.TryQuiesce());
            cluster.Tick(50);
            leader.Wake();
            var (beats, tick) = (new List<int>(), 0);
            for (; leader.SoftState.Role == Role.Leader && tick < 100; tick++)
            {
                cluster.Collect();
                beats.AddRange(cluster.Take(message => message.To.Value == 2).Select(_ => tick));
                leader.Tick();
            }

            Assert.Equal(2 * ElectionTicks, tick);
            Assert.Equal(Enumerable.Range(0, tick).Where(at => at == 0 || (at + (aligns ? phase + 50 : 0)) % HeartbeatTicks == 0), beats);
        }
    }

    [Fact]
    public void ATransferHasOneElectionTimeout()
    {
        for (var phase = 0; phase < ElectionTicks; phase++)
        {
            var cluster = Start(phase, aligns: false);
            cluster.Cut(2);
            for (var tick = 0; tick < ElectionTicks; tick++)
            {
                cluster[1].Raft.TransferLeader(new(2));
                Assert.False(cluster[1].Raft.TryQuiesce());
                cluster.Tick(1);
                Assert.Equal(tick < ElectionTicks - 1 ? StepResult.ProposalDropped : StepResult.Ok, cluster.Propose(1, "x"));
            }
        }
    }

    private static TestCluster Start(int ticks, bool aligns)
    {
        var cluster = new TestCluster(3, config =>
            config with
            {
                ElectionTicks = ElectionTicks,
                HeartbeatTicks = HeartbeatTicks,
                AlignHeartbeats = aligns,
            }
        );
        cluster.Elect(1);
        cluster.Tick(ticks);
        return cluster;
    }
}
