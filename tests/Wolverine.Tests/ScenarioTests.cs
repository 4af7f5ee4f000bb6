using Wetware.Core;
using Wetware.Testing;

namespace Wetware.Wolverine.Tests;

public sealed class ScenarioTests
{
    [Fact]
    public async Task The_scenarios_have_their_outcomes_and_leave_nothing_behind()
    {
        await using var cluster = await TestCluster.StartAsync();

        Assert.Equal(Scenarios.Expected, await Scenarios.RunAsync(new WetwareBroker(cluster.Session)));

        var queues = await cluster.Session.Queues.ListAsync();
        Assert.All(queues, static queue => Assert.Equal(0UL, queue.Stats.Ready + queue.Stats.Leased + queue.Stats.Delayed));
        Assert.DoesNotContain(queues, static queue => queue.Name.StartsWith("wolverine.response.", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_host_without_a_session_fails_its_start_with_the_remedy()
    {
        var failure = await Assert.ThrowsAsync<WetwareOptionsException>(() =>
            App.StartAsync(null, static options => options.ListenToWetwareQueue("orders"))
        );

        Assert.Contains("AddWetwareClient", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("orders/EU 100%")]
    [InlineData("a/../b?c#d")]
    [InlineData("größe%2F")]
    public void A_name_survives_its_address(string name)
    {
        var transport = new WetwareTransport();

        Assert.Same(transport.Queue(name), transport.GetOrCreateEndpoint(new(transport.Queue(name).Uri.ToString())));
        Assert.Same(transport.Topic(name), transport.GetOrCreateEndpoint(transport.Topic(name).Uri));
    }

    [Theory]
    [InlineData("wetware://orders")]
    [InlineData("wetware://queue/")]
    [InlineData("wetware://queue/orders?durable")]
    [InlineData("wetware://queue/a%0Ab")]
    public void A_malformed_address_is_refused(string address) =>
        Assert.Throws<ArgumentException>(() => new WetwareTransport().GetOrCreateEndpoint(new(address)));
}
