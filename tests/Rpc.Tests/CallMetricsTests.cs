using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Wetware.Core;
using Wetware.Rpc.Tests.Generated;

namespace Wetware.Rpc.Tests;

using Bench = Wetware.Bench.Rpc.Generated.Bench;

/// <summary>The measured durations of calls, and the cost of calls without a listener.</summary>
[Collection(nameof(Listening))]
public sealed class CallMetricsTests
{
    [Fact]
    public async Task A_call_is_measured_at_both_ends_in_seconds_by_method_and_error()
    {
        var measured = new ConcurrentQueue<(string Instrument, string? Unit, double Value, Dictionary<string, object?> Tags)>();
        using var listener = new MeterListener
        {
            InstrumentPublished = static (instrument, listener) =>
            {
                if (instrument.Meter.Name == WetwareTelemetry.Name)
                {
                    listener.EnableMeasurementEvents(instrument);
                }
            },
        };
        listener.SetMeasurementEventCallback<double>(
            (instrument, value, tags, _) =>
                measured.Enqueue(
                    (instrument.Name, instrument.Unit, value, tags.ToArray().ToDictionary(static tag => tag.Key, static tag => tag.Value))
                )
        );
        listener.Start();
        await using var pair = Pair.InMemory(new WorkerServer());
        using var worker = pair.Client.Bootstrap<Worker.Client>();
        await worker.Open().WhenDoneAsync();
        using (var failing = worker.Fail((ushort)RpcErrorType.Overloaded, "on purpose"))
        {
            await Assert.ThrowsAsync<RpcException>(async () => await failing);
        }

        await Eventually.TrueAsync(() => measured.Count >= 4);

        foreach (var name in (string[])["rpc.client.call.duration", "rpc.server.call.duration"])
        {
            var open = Assert.Single(measured, one => one.Instrument == name && (string?)one.Tags["rpc.method"] == "Worker/open");
            Assert.Equal("s", open.Unit);
            Assert.InRange(open.Value, double.Epsilon, 10);
            Assert.Equal("capnp", open.Tags["rpc.system.name"]);
            Assert.DoesNotContain("error.type", open.Tags.Keys);
            var failed = Assert.Single(measured, one => one.Instrument == name && (string?)one.Tags["rpc.method"] == "Worker/fail");
            Assert.Equal("overloaded", failed.Tags["error.type"]);
        }
    }

    /// <summary>A short form of <c>bench rpc alloc</c>. Also checks that the measurement detects a listener.</summary>
    [Fact]
    [Long]
    public async Task A_call_allocates_nothing_without_a_listener()
    {
        await using var pair = await Pair.SocketAsync(new BenchServer(), new System.Net.IPEndPoint(System.Net.IPAddress.Loopback, 0));
        using var bench = pair.Client.Bootstrap<Bench.Client>();
        await MedianOf(bench, rounds: 2);
        // Less than the smallest object: the growth of pools and tables, divided by the number of calls.
        Assert.True(await MedianOf(bench, rounds: 5) < 8);
        using var spans = new SpanCollector();
        Assert.True(await MedianOf(bench, rounds: 1) > 100);
    }

    private static async Task<double> MedianOf(Bench.Client bench, int rounds)
    {
        const int Calls = 5_000;
        var bytes = new double[rounds];
        for (var round = 0; round < rounds; round++)
        {
            var before = GC.GetTotalAllocatedBytes(precise: true);
            for (var i = 0; i < Calls; i++)
            {
                using var answer = bench.Ping((ulong)i);
                _ = (await answer).X;
            }

            bytes[round] = (GC.GetTotalAllocatedBytes(precise: true) - before) / (double)Calls;
        }

        return bytes.Order().ElementAt(rounds / 2);
    }
}
