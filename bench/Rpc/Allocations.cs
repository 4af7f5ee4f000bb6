using System.Net;
using Wetware.Bench.Embedding;
using Wetware.Rpc;
using Wetware.Rpc.Flow;

namespace Wetware.Bench.Rpc;

/// <summary>Counts the managed bytes that a call allocates, in client and server together, after a warm-up. It must be zero.</summary>
internal static class Allocations
{
    private const int Calls = 20_000;

    // The smallest object has 24 bytes. So an average below this limit cannot be an object for each call; it only means that a flow-control
    // window or a pool has grown.
    private const double BytesPerCallMax = 8;

    // A fixed flow-control window, which allows a thousand stream calls in flight. The default window adapts to the timing, and a narrow
    // one would hide pools that are too small.
    private const int WindowBytes = 1 << 20;

    public static async Task<int> RunAsync()
    {
        using var listener = RpcListener.Listen(new IPEndPoint(IPAddress.Loopback, 0));
        using var server = Capability.Serve(new BenchServer());
        using var sender = Capability.Serve(new Sender());
        var accepting = listener.AcceptAsync();
        await using var client = RpcConnection.Start(
            await Wetware.Rpc.Transport.Transports.ConnectAsync(listener.EndPoint),
            RpcOptions.Inline with
            {
                Bootstrap = sender,
                FlowControl = static () => new FixedWindow(WindowBytes),
            }
        );
        await using var serving = RpcConnection.Start(
            Wetware.Rpc.Transport.Transports.FromSocket(await accepting),
            RpcOptions.Inline with
            {
                Bootstrap = server,
            }
        );
        using var bench = client.Bootstrap<Generated.Bench.Client>();
        var pings = await MeasureAsync("ping", count => PingAsync(bench, count));
        var pieces = await MeasureAsync("stream", count => StreamAsync(bench, count));
        using var feed = serving.Bootstrap<Generated.Bench.Client>();
        using var stop = new CancellationTokenSource();
        var items = await MeasureAsync("item through Inflow", count => ReadAsync(feed, count, isSlow: false, stop.Token));
        var held = await MeasureAsync("item through Inflow to a slow reader", count => ReadAsync(feed, count, isSlow: true, stop.Token));
        return new[] { pings, pieces, items, held }.Max() <= BytesPerCallMax ? 0 : 1;
    }

    private static async Task<double> MeasureAsync(string what, Func<int, Task> run)
    {
        var bytes = await AllocationMeter.MedianAsync(async () =>
        {
            var before = AllocationMeter.Total;
            await run(Calls);
            return (AllocationMeter.Total - before) / (double)Calls;
        });
        Console.WriteLine($"{what}: {bytes:F2} managed bytes per call, both ends, in the median round");
        return bytes;
    }

    private static async Task StreamAsync(Generated.Bench.Client bench, int count)
    {
        var data = new byte[1024];
        for (var i = 0; i < count; i++)
        {
            await bench.WriteAsync(data);
        }

        await bench.Capability.WhenStreamIdleAsync();
    }

    private static async Task PingAsync(Generated.Bench.Client bench, int count)
    {
        for (var i = 0; i < count; i++)
        {
            using var answer = bench.Ping((ulong)i);
            _ = (await answer).X;
        }
    }

    /// <summary>Reads through the generated sink. A slow reader fills the window, so that calls and their sender wait.</summary>
    private static async Task ReadAsync(Generated.Bench.Client feed, int count, bool isSlow, CancellationToken stop)
    {
        var read = 0;
        await foreach (var _ in Generated.Bench.Client.ReadWriteAsync(Start, static write => write.Data.Length, stop))
        {
            if (isSlow)
            {
                Thread.SpinWait(100);
            }

            read++;
        }

        if (read != count)
        {
            throw new InvalidOperationException($"{read} of {count} items have arrived");
        }

        Answer<Generated.Bench.DoneResults.Reader, NoPipeline> Start(Generated.Bench.Client sink)
        {
            var request = feed.Capability.NewRequest(interfaceId: (ulong)count, methodId: 0);
            Capability.Write(request.Params, sink.Capability);
            return new(request.Send(stop));
        }
    }

    /// <summary>Streams to the capability that is a call's parameter. The call's interface id is the number of items.</summary>
    private sealed class Sender : ICapabilityServer
    {
        public async ValueTask DispatchAsync(ulong interfaceId, ushort methodId, CallContext call)
        {
            var sink = new Generated.Bench.Client(Capability.Read(call.Parameters));
            var data = new byte[1024];
            for (var i = 0UL; i < interfaceId; i++)
            {
                await sink.WriteAsync(data, call.Cancellation);
            }
        }
    }
}
