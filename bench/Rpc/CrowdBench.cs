using System.Diagnostics;
using System.Net;
using Wetware.Rpc;
using Wetware.Rpc.Transport;

namespace Wetware.Bench.Rpc;

/// <summary>Pings over many connections, through a relay, and with each kind of continuation. All ends are in this process.</summary>
internal static class CrowdBench
{
    public static async Task<int> RunAsync()
    {
        var inline = RpcOptions.Inline;
        await MeasureAsync("warm-up", 64, 1, 2, inline, seconds: 4);
        foreach (var outstanding in (int[])[1, 64])
        {
            await MeasureAsync("direct", 1, outstanding, 1, inline);
            await MeasureAsync("relay", 1, outstanding, 2, inline);
            await MeasureAsync("thread pool", 1, outstanding, 1, RpcOptions.Default);
        }

        await MeasureAsync("a thread each", 512, 1, 1, inline with { ReceiveThreadsMax = int.MaxValue });
        foreach (var connections in (int[])[64, 512, 5000])
        {
            await MeasureAsync("shared threads", connections, 1, 1, inline);
        }

        return 0;
    }

    private static async Task MeasureAsync(string name, int connections, int outstanding, int hops, RpcOptions options, int seconds = 2)
    {
        using var listener = RpcListener.Listen(new IPEndPoint(IPAddress.Loopback, 0));
        var (open, clients) = (new List<RpcConnection>(), new Capability[connections]);
        var before = GC.GetTotalMemory(forceFullCollection: true);
        for (var i = 0; i < connections * hops; i++)
        {
            using var offered = clients[i / hops] ?? Capability.Serve(new BenchServer());
            var near = await Transports.ConnectAsync(listener.EndPoint);
            open.Add(RpcConnection.Start(Transports.FromSocket(await listener.AcceptAsync()), options with { Bootstrap = offered }));
            open.Add(RpcConnection.Start(near, options));
            await (clients[i / hops] = open[^1].Bootstrap()).WhenSettledAsync();
        }

        var idle = connections < 500 ? "" : $", {(GC.GetTotalMemory(forceFullCollection: true) - before) / open.Count:N0} bytes an end";
        var watch = Stopwatch.StartNew();
        var counts = await Task.WhenAll(
            from client in clients
            from _ in Enumerable.Range(0, outstanding)
            select PingAsync(new(client), watch, seconds)
        );
        var rate = counts.Sum() / watch.Elapsed.TotalSeconds;
        Console.WriteLine($"{name}, {connections} connections, {outstanding} outstanding: {rate:N0}/s{idle}");
        await Task.Yield();
        Array.ForEach(clients, client => client.Dispose());
        await Task.WhenAll(open.Select(connection => connection.DisposeAsync().AsTask()));
    }

    private static async Task<long> PingAsync(Generated.Bench.Client bench, Stopwatch watch, int seconds)
    {
        var count = 0UL;
        while (watch.ElapsedMilliseconds < seconds * 1000)
        {
            using var answer = bench.Ping(count);
            count += (await answer).X == count ? 1UL : throw new InvalidOperationException("a ping returned another number");
        }

        return (long)count;
    }
}
