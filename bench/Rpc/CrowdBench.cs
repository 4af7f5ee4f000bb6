using System.Diagnostics;
using System.Net;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Rpc;

namespace Wetware.Bench.Rpc;

/// <summary>
/// Pings over many connections, through a relay, and with continuations that run inline or on the thread pool. All ends are in this
/// process.
/// </summary>
internal static class CrowdBench
{
    public static async Task<int> RunAsync()
    {
        var inline = RpcOptions.Inline;
        await MeasureAsync("warm-up", 64, 1, 2, inline, seconds: 2);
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

        await MeasureAsync("TLS", 1, 1, 1, inline, isTls: true);
        await MeasureAsync("TLS, shared threads", 512, 1, 1, inline, isTls: true);
        return 0;
    }

    private static async Task MeasureAsync(
        string name,
        int connections,
        int outstanding,
        int hops,
        RpcOptions options,
        int seconds = 1,
        bool isTls = false
    )
    {
        using var key = PeerKey.Create();
        using var security = Dialer.NewSecurity(key, "bench", isInsecure: !isTls);
        using var listener = RpcListener.Listen(new IPEndPoint(IPAddress.Loopback, 0));
        var (open, clients) = (new List<RpcConnection>(), new Capability[connections]);
        var before = GC.GetTotalMemory(forceFullCollection: true);
        for (var i = 0; i < connections * hops; i++)
        {
            using var offered = clients[i / hops] ?? Capability.Serve(new BenchServer());
            var near = security.ConnectAsync(listener.EndPoint, PeerId.None, CancellationToken.None);
            var far = await security.AcceptAsync(await listener.AcceptAsync(), CancellationToken.None);
            open.Add(RpcConnection.Start(far.Transport, options with { Bootstrap = offered }));
            open.Add(RpcConnection.Start((await near).Transport, options));
            await (clients[i / hops] = open[^1].Bootstrap()).WhenSettledAsync();
        }

        var idle =
            connections < 500 ? "" : $", {(GC.GetTotalMemory(forceFullCollection: true) - before) / open.Count:N0} managed bytes an end";
        await RateAsync(clients, outstanding, seconds);
        var rate = await RateAsync(clients, outstanding, seconds);
        using var process = Process.GetCurrentProcess();
        Console.WriteLine(
            $"{name}, {connections} connections, {outstanding} outstanding: {rate:N0}/s, {process.Threads.Count} threads{idle}"
        );
        await Task.Yield();
        Array.ForEach(clients, client => client.Dispose());
        await Task.WhenAll(open.Select(connection => connection.DisposeAsync().AsTask()));
    }

    private static async Task<double> RateAsync(Capability[] clients, int outstanding, int seconds)
    {
        await Task.Yield();
        var watch = Stopwatch.StartNew();
        var counts = await Task.WhenAll(
            from client in clients
            from _ in Enumerable.Range(0, outstanding)
            select PingAsync(new(client), watch, seconds)
        );
        return counts.Sum() / watch.Elapsed.TotalSeconds;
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
