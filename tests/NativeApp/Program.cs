// One generated JSON context serves a queue, its handler, recurring publishes, a singleton and a machine under Native AOT. The host
// runs twice on one folder. The program fails unless each part has worked.
using System.Runtime.CompilerServices;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Wetware.Client;
using Wetware.NativeApp;

if (RuntimeFeature.IsDynamicCodeSupported || JsonSerializer.IsReflectionEnabledByDefault)
{
    throw new InvalidOperationException("publish this program with Native AOT");
}

using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
var stop = limit.Token;
var folder = Directory.CreateTempSubdirectory("ww-native-");
try
{
    await RunAsync(run: 1);
    await RunAsync(run: 2);
    await new Values(folder, stop).CheckAsync();
    Console.WriteLine("ok");
}
finally
{
    folder.Delete(recursive: true);
}

async Task RunAsync(int run)
{
    var builder = Host.CreateEmptyApplicationBuilder(null);
    builder.Configuration["Wetware:DataFolder"] = Path.Combine(folder.FullName, "shop");

    // So the machine's state is saved and loaded too.
    builder.Configuration["Wetware:SnapshotEntries"] = "2";
    var wetware = builder.AddWetwareRuntime().UseJson(ShopJson.Default);
    wetware.AddMachine<Sales>("sales").AddSingletonService<Buyer>();
    wetware
        .AddQueue<Order>("orders", new() { AttemptsMax = 1, DeadLetters = "failed" })
        .AddHandler<OrderHandler>()
        .AddRecurring("cron", "* * * * * *", new("coffee"), static job => job with { TimeZone = "Europe/Berlin" })
        .AddRecurring("interval", TimeSpan.FromSeconds(1), new("cake"));
    using var host = builder.Build();
    await host.StartAsync(stop);

    var queues = host.Services.GetRequiredService<WetwareSession>().Queues;
    var sales = host.Services.GetRequiredService<IRemoteMachine<Order, string, long>>();
    await host.Services.GetRequiredService<IMessageQueue<Order>>().PublishAsync(new("tea", 2), cancellationToken: stop);
    var raw = await queues.OpenAsync("orders", cancellationToken: stop);
    await raw.PublishAsync("""{"item": "tea"}"""u8, cancellationToken: stop);
    await raw.PublishAsync("""{"quantity": 1}"""u8, cancellationToken: stop);

    await UntilAsync("tea", async () => await sales.QueryAsync("tea", stop) == 3 * run);
    await UntilAsync("the dead letter", async () => (await queues.DescribeAsync("failed", stop)).Stats.Ready == (ulong)run);
    foreach (var item in new[] { "milk", "coffee", "cake" })
    {
        await UntilAsync(item, async () => await sales.QueryAsync(item, stop) >= run);
    }

    await host.StopAsync(stop);
}

async Task UntilAsync(string what, Func<Task<bool>> holds)
{
    Console.WriteLine($"waiting for {what}");
    while (!await holds())
    {
        await Task.Delay(50, stop);
    }
}
