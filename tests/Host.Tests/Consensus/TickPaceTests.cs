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
        var lab = MemberLab.Founded(nodes, heartbeatTicks: 2);
        var groups = lab[0].Groups.All.AsSpan();
        var pace = new TickPace(TimeSpan.FromMilliseconds(tickMilliseconds));
        Assert.Equal(1, pace.Span(now: 10_000, groups));
        lab.Elect(0);
        Assert.Equal(idleSpan, pace.Span(now: 10_000, groups));
        pace.Hear([new RaftEvent(RaftEventKind.Call, default)], now: 10_000);
        Assert.Equal((1, idleSpan), (pace.Span(now: 14_999, groups), pace.Span(now: 15_000, groups)));
    }
}
