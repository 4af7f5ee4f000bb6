namespace Wetware.Host.Tests.Consensus;

/// <summary>The number of heartbeat messages between nodes with many groups.</summary>
[Long]
public sealed class HeartbeatTests
{
    private const int Nodes = 3;
    private const int HeartbeatTicks = 5;
    private const int Intervals = 20;

    [Theory]
    [InlineData(1)]
    [InlineData(64)]
    [InlineData(512)]
    public void The_heartbeats_of_any_number_of_groups_are_one_request_per_peer_and_interval(int groups)
    {
        var lab = Started(groups, group => 0);
        Assert.Equal(2 * (Nodes - 1) * Intervals, lab.Requests); // Heartbeats, and the answers to them.
        Assert.Equal(2 * (Nodes - 1) * Intervals * groups, lab.Messages);
    }

    [Theory]
    [InlineData(64)]
    [InlineData(512)]
    public void Leaders_on_all_nodes_share_the_requests_too(int groups)
    {
        var lab = Started(groups, group => group % Nodes);
        Assert.Equal(2 * Nodes * (Nodes - 1) * Intervals, lab.Requests);
        Assert.Equal(2 * (Nodes - 1) * Intervals * groups, lab.Messages);
    }

    [Fact]
    public void A_command_is_two_messages_to_each_follower_and_one_answer()
    {
        var lab = Started(groups: 1, group => 0);
        (lab.Requests, lab.Messages) = (0, 0);
        lab.Replicate();
        Assert.Equal(3 * (Nodes - 1), lab.Requests);
        Assert.Equal(3 * (Nodes - 1), lab.Messages);
    }

    // The leaders are elected at different ticks of the interval.
    private static MemberLab Started(int groups, Func<int, int> leaderOf)
    {
        var lab = MemberLab.Founded(Nodes, groups, HeartbeatTicks);
        foreach (var some in Enumerable.Range(0, groups).GroupBy(group => group % HeartbeatTicks))
        {
            foreach (var group in some)
            {
                lab.Elect(leaderOf(group), group);
            }

            lab.Tick();
        }

        while (lab.Requests != 0)
        {
            lab.Requests = 0;
            lab.Tick();
        }

        (lab.Requests, lab.Messages) = (0, 0);
        for (var tick = 0; tick < Intervals * HeartbeatTicks; tick++)
        {
            lab.Tick();
        }

        TestContext.Current.TestOutputHelper?.WriteLine(
            $"{groups} groups: {lab.Requests / (double)Intervals} requests and {lab.Messages / (double)Intervals} " + "messages an interval"
        );
        return lab;
    }
}
