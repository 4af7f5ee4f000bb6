using Wetware.Host.Consensus;

namespace Wetware.Host.Tests.Consensus;

/// <summary>When a node takes several ticks at one wake-up.</summary>
public sealed class TickPaceTests
{
    [Theory]
    [InlineData(1, 50, 5)]
    [InlineData(1, 1_000, 1)]
    [InlineData(3, 50, 2)]
    [InlineData(3, 200, 1)]
    public void A_member_with_a_leader_and_without_events_does(int nodes, int tickMilliseconds, int idleSpan)
    {
        var (cluster, pace) = (
            new LockstepCluster(nodes, groups: 1, heartbeatTicks: 2),
            new TickPace(TimeSpan.FromMilliseconds(tickMilliseconds))
        );
        Assert.Equal(1, pace.Span(now: 10_000, cluster.GroupsOf(0)));
        cluster.Elect(node: 0, group: 0);
        Assert.Equal(idleSpan, pace.Span(now: 10_000, cluster.GroupsOf(0)));
        pace.Hear([new RaftEvent(RaftEventKind.Call, default)], now: 10_000);
        Assert.Equal((1, idleSpan), (pace.Span(now: 14_999, cluster.GroupsOf(0)), pace.Span(now: 15_000, cluster.GroupsOf(0))));
    }
}
