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
        var accepting = listener.AcceptAsync();
        await using var client = RpcConnection.Start(
            await Wetware.Rpc.Transport.Transports.ConnectAsync(listener.EndPoint),
            RpcOptions.Inline with
            {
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
        return pings <= BytesPerCallMax && pieces <= BytesPerCallMax ? 0 : 1;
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
}
