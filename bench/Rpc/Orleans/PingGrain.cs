#:package Microsoft.Orleans.Server@10.4.2
#:property PublishAot=false

// The pings of Loads.cs with Microsoft Orleans: "server ADDRESS" is a silo with one grain, and "client ADDRESS LOAD" calls it.
using System.Diagnostics;
using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

var (builder, port) = (Host.CreateEmptyApplicationBuilder(null), IPEndPoint.Parse(args[1]).Port);
_ =
    args[0] == "server"
        ? builder.UseOrleans(silo => silo.UseLocalhostClustering(gatewayPort: port))
        : builder.UseOrleansClient(client => client.UseLocalhostClustering(port));
using var host = builder.Build();
await host.StartAsync();
if (args[0] == "server")
{
    Console.WriteLine("ready");
    await host.WaitForShutdownAsync();
    return;
}

var grain = host.Services.GetRequiredService<IGrainFactory>().GetGrain<PingGrain.IPing>(0);
var (outstanding, count) = (args[2] == "conc" ? int.Parse(args[3]) : 1, long.Parse(args[^1]));

// The warm-up is long, because the JIT has much code of Orleans to recompile. Compare.cs gives Wetware the same warm-up.
var clock = Stopwatch.StartNew();
while (clock.Elapsed < TimeSpan.FromSeconds(10))
{
    await CallAsync(count / 20);
}

clock.Restart();
await CallAsync(count);
Console.WriteLine($"rate={count / clock.Elapsed.TotalSeconds:F0}");

Task CallAsync(long left)
{
    return Task.WhenAll(Enumerable.Range(0, outstanding).Select(_ => WorkAsync()));

    async Task WorkAsync()
    {
        while (Interlocked.Decrement(ref left) is >= 0 and var i)
        {
            ArgumentOutOfRangeException.ThrowIfNotEqual(await grain.Ping(i), i);
        }
    }
}

/// <summary>Returns what it receives.</summary>
[Orleans.Concurrency.Reentrant]
public sealed class PingGrain : Grain, PingGrain.IPing
{
    public interface IPing : IGrainWithIntegerKey
    {
        ValueTask<long> Ping(long x);
    }

    public ValueTask<long> Ping(long x) => new(x);
}
