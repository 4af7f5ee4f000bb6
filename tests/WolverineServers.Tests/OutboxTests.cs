using System.Collections.Concurrent;
using System.Net.Http.Json;
using System.Net.Sockets;
using Wetware.Fuzz.Processes;

namespace Wetware.WolverineServers.Tests;

/// <summary>Runs <c>samples/Outbox</c> as a process. Each kill ends the application and its node together.</summary>
[Long]
public sealed class OutboxTests : IDisposable
{
    private const int Kills = 3;
    private const int Callers = 16;
    private const int OrdersBetweenKills = 150;

    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("ww-outbox-");
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false })
    {
        BaseAddress = new($"http://127.0.0.1:{Ports.Take()}"),
    };
    private readonly ConcurrentQueue<Guid> _confirmed = new();

    [Fact]
    public async Task Each_saved_order_is_shipped_once_although_the_process_is_killed_under_load()
    {
        await using var postgres = new Postgres();
        await postgres.StartAsync();
        for (var kill = 0; kill < Kills; kill++)
        {
            var (goal, load) = (_confirmed.Count + OrdersBetweenKills, Task.CompletedTask);
            using (var doomed = Start(postgres))
            {
                await doomed.ReadyAsync(IsReadyAsync);

                // Wolverine compiles its handler at the first message. The kill must come later, to interrupt handlers too.
                var first = await OrderAsync();
                await ListUntilAsync(doomed, all => all.Any(order => order.Id == first && order.Shipments > 0));
                load = Task.WhenAll(Enumerable.Range(0, Callers).Select(_ => OrderUntilKilledAsync()));
                await Eventually.TrueAsync(() => _confirmed.Count >= goal || load.IsCompleted, () => doomed.Output);
                Assert.False(load.IsCompleted, $"{load.Exception}\n{doomed.Output}");
            }

            await load;
        }

        using var survivor = Start(postgres);
        await survivor.ReadyAsync(IsReadyAsync);
        var orders = await ListUntilAsync(survivor, static all => all.All(static order => order.Shipments > 0));

        Assert.Empty(_confirmed.Except(orders.Select(static order => order.Id)));
        Assert.All(orders, static order => Assert.Equal(1, order.Shipments));
        TestContext.Current.TestOutputHelper!.WriteLine($"{_confirmed.Count} orders confirmed, and {orders.Length} saved");
    }

    public void Dispose()
    {
        _http.Dispose();
        _data.Delete(recursive: true);
    }

    private Server Start(Postgres postgres) =>
        new([
            "dotnet",
            Path.Combine(AppContext.BaseDirectory, "../../../../../samples/Outbox/bin/Release/net11.0/outbox.dll"),
            $"--urls={_http.BaseAddress}",
            $"--contentRoot={_data}",
            $"--ConnectionStrings:Shop={postgres.ConnectionString}",
            $"--Wetware:DataFolder={_data}/node",
            "--Wetware:Listen:0=127.0.0.1:0",
            "--Logging:LogLevel:Default=Warning",
        ]);

    private async Task<bool> IsReadyAsync()
    {
        try
        {
            using var response = await _http.GetAsync(new Uri("ready", UriKind.Relative));
            return response.IsSuccessStatusCode;
        }
        catch (Exception failure) when (failure is HttpRequestException or SocketException)
        {
            return false;
        }
    }

    private Task<Order[]> ListUntilAsync(Server app, Func<Order[], bool> holds) =>
        Eventually.ReturnsAsync(async () => (await _http.GetFromJsonAsync<Order[]>("orders"))!, holds, () => app.Output);

    private async Task<Guid> OrderAsync()
    {
        using var response = await _http.PostAsync(new Uri("orders?item=tea", UriKind.Relative), content: null);
        Assert.True(response.IsSuccessStatusCode, $"an order has failed with {response.StatusCode}");
        var id = await response.Content.ReadFromJsonAsync<Guid>();
        _confirmed.Enqueue(id);
        return id;
    }

    private async Task OrderUntilKilledAsync()
    {
        try
        {
            while (true)
            {
                await OrderAsync();
            }
        }
        catch (Exception failure) when (failure is HttpRequestException or SocketException)
        {
            // The outcome of this order is unknown. If it was saved, it must be shipped too.
        }
    }

    private sealed record Order(Guid Id, int Shipments);
}
