using System.Net.Http.Json;
using Wetware.Testing;
using Xunit;

namespace Service.Tests;

public sealed class OrderTests
{
    private const int Orders = 20;

    /// <summary>Runs three copies of Program.cs in virtual time. A failure prints the seed that repeats it.</summary>
    [Fact]
    public async Task Each_order_counts_once_through_crashes_and_partitions()
    {
        Assert.SkipWhen(ClusterSimulator.UnsupportedReason is not null, ClusterSimulator.UnsupportedReason ?? "");
        await ClusterSimulator.RunAsync(OrderDuringFaultsAsync, new() { Runs = 3 }, TestContext.Current.CancellationToken);
    }

    private static async Task OrderDuringFaultsAsync(SimulatedCluster cluster)
    {
        await cluster.StartCopiesOfAsync<Order>(3);
        using var http = new HttpClient { Timeout = TimeSpan.FromSeconds(5) };
        var faults = cluster.InjectFaultsAsync(TimeSpan.FromSeconds(10), SimulatedFaults.PowerLoss | SimulatedFaults.Partition);
        for (var number = 0; number < Orders; number++)
        {
            var order = new Order($"order-{number}", "tea", Quantity: 1);
            do
            {
                await Task.Delay(500);
            } while (!await TryPostAsync(http, order));
        }

        await faults;

        // The simulator fails a run in which this never ends.
        await using var client = await cluster.ConnectAsync();
        while ((await client.Session.Queues.DescribeAsync("orders")).Stats is not { Ready: 0, Leased: 0, Delayed: 0 })
        {
            await Task.Delay(500);
        }

        using var reader = new HttpClient();
        Assert.Equal(Orders, await reader.GetFromJsonAsync<long>("http://node1/sales/tea"));
    }

    /// <summary>After a failure, the order may have arrived or not.</summary>
    private static async Task<bool> TryPostAsync(HttpClient http, Order order)
    {
        try
        {
            using var response = await http.PostAsJsonAsync($"http://node{Random.Shared.Next(1, 4)}/orders", order);
            return response.IsSuccessStatusCode;
        }
        catch (Exception failure) when (failure is HttpRequestException or TaskCanceledException)
        {
            return false;
        }
    }
}
