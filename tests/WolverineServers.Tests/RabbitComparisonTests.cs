using Wetware.Testing;
using Wetware.Wolverine.Tests;

namespace Wetware.WolverineServers.Tests;

[Long]
public sealed class RabbitComparisonTests
{
    [Fact]
    public async Task The_scenarios_have_the_same_outcomes_on_RabbitMQ()
    {
        using var rabbit = new RabbitBroker();
        await rabbit.StartAsync();
        await using var cluster = await TestCluster.StartAsync(nodes: 3);

        var theirs = await Scenarios.RunAsync(rabbit);
        var ours = await Scenarios.RunAsync(new WetwareBroker(cluster.Session));

        Assert.Equal(theirs, ours);
        Assert.Equal(Scenarios.Expected, ours);
    }
}
