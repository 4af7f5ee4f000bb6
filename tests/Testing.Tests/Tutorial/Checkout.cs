using System.Text;
using FsCheck.Fluent;
using Wetware.Client;

namespace Wetware.Testing.Tests.Tutorial;

internal static class Checkout
{
    public static async Task ChargesEachOrderOnce(SimulatedCluster cluster)
    {
        var charges = new List<string>(); // The payment provider, which outlives each node.
        await cluster.StartNodesAsync(3, async (node, stop) =>
        {
            var queue = await node.Session.Queues.OpenAsync("orders", default, stop);
            await queue.ProcessAsync(ChargeAsync, null, stop);
        });

        await using var client = await cluster.ConnectAsync();
        var orders = await client.Session.Queues.OpenAsync("orders");
        var times = cluster.Generate(Gen.Choose(0, 9_000).ToArbitrary(), count: 8);
        await Task.WhenAll([.. times.Select(OrderAsync), cluster.InjectFaultsAsync(TimeSpan.FromSeconds(9), SimulatedFaults.Kill)]);
        while ((await orders.StatsAsync()).Open > 0)
        {
            await Task.Delay(1_000);
        }

        Assert.Distinct(charges);
        Assert.Equal(times.Count, charges.Count);

        async Task OrderAsync(int milliseconds, int number)
        {
            await Task.Delay(milliseconds);
            await orders.PublishPooledAsync(Encoding.UTF8.GetBytes($"order {number}"));
        }

        async ValueTask ChargeAsync(QueueMessage message, CancellationToken stop)
        {
            charges.Add(Encoding.UTF8.GetString(message.Payload.Span));
            cluster.Log($"charges {charges[^1]}");
            await Task.Delay(800, stop); // The provider's reply.
        }
    }
}
