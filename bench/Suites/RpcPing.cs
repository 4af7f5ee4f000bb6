using System.Threading.Channels;
using BenchmarkDotNet.Attributes;
using Wetware.Bench.Rpc;
using Wetware.Core;
using Wetware.Rpc;
using Wetware.Rpc.Transport;
using Generated = Wetware.Bench.Rpc.Generated;

namespace Wetware.Bench.Suites;

/// <summary>One call and its return, both ends in this process, over memory.</summary>
[BenchmarkCategory("rpc")]
public class RpcPing : IDisposable
{
    // A new thread of the pool allocates up to 20 KB once. Spread over this many pings, that is less than half a byte each.
    internal const int Pings = 50_000;

    private RpcConnection? _server;
    private RpcConnection? _client;
    private Generated.Bench.Client _bench;
    private ulong _x;
    private Listeners? _listeners;

    /// <summary>Connects.</summary>
    [GlobalSetup]
    public void Connect()
    {
        var (one, other) = Transports.InMemory();
        using var served = Capability.Serve(new BenchServer());
        _server = RpcConnection.Start(one, RpcOptions.Inline with { Bootstrap = served });
        _client = RpcConnection.Start(other, RpcOptions.Inline);
        _bench = _client.Bootstrap<Generated.Bench.Client>();
    }

    /// <summary>Sequential pings, each returning its parameter. Waiting for the last one allocates some bytes; the calls do not.</summary>
    [Benchmark(OperationsPerInvoke = Pings)]
    [ZeroAllocation]
    public void Ping() => PingAsync().GetAwaiter().GetResult();

    /// <summary>Connects with a telemetry listener.</summary>
    [GlobalSetup(Target = nameof(PingWatched))]
    public void ConnectWatched()
    {
        _listeners = new Listeners();
        Connect();
    }

    /// <summary>The same pings, with a span and a duration metric recorded at each end.</summary>
    [Benchmark(OperationsPerInvoke = Pings)]
    public void PingWatched() => Ping();

    /// <summary>The same through two of .NET's channels and a task: what handing a number to another thread and back costs.</summary>
    [Benchmark(Baseline = true, OperationsPerInvoke = Pings)]
    public void Channels() => EchoAsync().GetAwaiter().GetResult();

    /// <inheritdoc/>
    [GlobalCleanup]
    public void Dispose()
    {
        _listeners?.Dispose();
        _bench.Dispose();
        _client?.Dispose();
        _server?.Dispose();
        GC.SuppressFinalize(this);
    }

    private static async Task EchoAsync()
    {
        var (there, back) = (Channel.CreateUnbounded<ulong>(), Channel.CreateUnbounded<ulong>());
        var echo = Task.Run(async () =>
        {
            await foreach (var x in there.Reader.ReadAllAsync())
            {
                Invariant.Check(back.Writer.TryWrite(x));
            }
        });
        for (var x = 0UL; x < Pings; x++)
        {
            Invariant.Check(there.Writer.TryWrite(x));
            Invariant.Check(await back.Reader.ReadAsync() == x);
        }

        there.Writer.Complete();
        await echo;
    }

    private async Task PingAsync()
    {
        for (var i = 0; i < Pings; i++)
        {
            var x = ++_x;
            using var answer = _bench.Ping(x);
            Invariant.Check((await answer).X == x);
        }
    }
}
