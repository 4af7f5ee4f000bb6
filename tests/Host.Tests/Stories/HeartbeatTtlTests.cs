using Wetware.Protocol.Routing;
using Wetware.Testing;

namespace Wetware.Host.Tests.Stories;

[Long]
[Simulated]
[NeedsVirtualTime]
public sealed class HeartbeatTtlTests
{
    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false, 9, 2)]
    [InlineData(true, 58, 3)]
    public async Task A_paused_node_stays_listed_only_with_a_TTL(bool isSet, int seconds, int listed)
    {
        await using var cluster = await TestCluster.StartAsync(
            3,
            (options, _) => isSet ? options with { HeartbeatTtl = TimeSpan.FromMinutes(1) } : options,
            cancellationToken: Limit
        );

        // In its first seconds, a node reports no failure.
        await Task.Delay(TimeSpan.FromSeconds(10), Limit);
        await cluster.PauseAsync(cluster.Nodes[2], Limit);
        await Task.Delay(TimeSpan.FromSeconds(seconds), Limit);
        Assert.Equal(listed, await CountAsync());
        Assert.Equal(2, (await cluster.Nodes[0].Session.Anchors.ListAsync(cancellationToken: Limit)).Count);
        await Task.Delay(TimeSpan.FromSeconds(10), Limit);
        Assert.Equal(2, await CountAsync());
        cluster.Heal();

        async Task<int> CountAsync() => await cluster.Nodes[0].Session.QueryAsync(Query.All, cancellationToken: Limit).CountAsync(Limit);
    }
}
