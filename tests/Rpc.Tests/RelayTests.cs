using System.Diagnostics;
using Wetware.Rpc.Transport;

namespace Wetware.Rpc.Tests;

using Bench = Wetware.Bench.Rpc.Generated.Bench;

/// <summary>
/// Vats (parties of Cap'n Proto RPC) in a row, on several threads. Calls and answers of both ends meet in the vats between them. The timing
/// differs from run to run, so a seed cannot replay it. Each test repeats its case for one or two seconds.
/// </summary>
[Long]
public sealed class RelayTests : IAsyncLifetime
{
    private const int Calls = 20_000;

    private readonly List<RpcConnection> _connections = [];
    private readonly Bench.Client _server = Bench.Client.Serve(new BenchServer());

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        foreach (var connection in _connections)
        {
            await connection.DisposeAsync();
        }

        _server.Dispose();
    }

    /// <summary>
    /// The pipelined call reaches the middle at about the time when the answer for it returns from the far side. So one thread determines
    /// its target while another one settles the promise.
    /// </summary>
    [Fact]
    public async Task A_call_pipelined_through_a_relay_is_answered_whenever_it_comes()
    {
        using (var relayed = Connect(_server, RpcOptions.Default))
        using (var bench = Connect(relayed, RpcOptions.Default))
        {
            for (var i = 0ul; i < Calls; i++)
            {
                using var next = bench.Next();
                SpinMicroseconds((long)(i % 64));
                using var ping = next.Pipeline.Node.Ping(i);
                Assert.Equal(i, await AnswerAsync(ping));
            }
        }

        await EndAsync();
    }

    [Fact]
    public async Task Whatever_several_do_through_relays_at_once_is_answered_and_leaves_nothing_behind()
    {
        using (var near = Connect(_server, RpcOptions.Default))
        using (var relayed = Connect(near, RpcOptions.Default))
        {
            var clients = Enumerable.Range(0, 3).Select(i => Task.Run(() => CallAsync(relayed, i)));
            await Task.WhenAll(clients);
        }

        await EndAsync();
    }

    private async Task CallAsync(Bench.Client relayed, int client)
    {
        using var bench = Connect(relayed, RpcOptions.Default with { RunContinuationsAsynchronously = client == 0 });
        var random = new Random(client);
        for (var i = 0ul; i < Calls / 4; i++)
        {
            using var next = bench.Next();
            SpinMicroseconds(random.Next(64));
            switch (random.Next(5))
            {
                case 0:
                    using (var inner = next.Pipeline.Node.Next())
                    {
                        SpinMicroseconds(random.Next(64));
                        using var far = inner.Pipeline.Node.Ping(i);
                        Assert.Equal(i, await AnswerAsync(far));
                    }

                    break;
                case 1:
                    // A call that is dropped while it may still be in flight.
                    using (next.Pipeline.Node.Ping(i))
                    {
                        SpinMicroseconds(random.Next(64));
                    }

                    break;
                case 2:
                    var node = next.Pipeline.Node.AddRef();
                    next.Dispose();
                    using (var late = node.Ping(i))
                    {
                        node.Dispose();
                        Assert.Equal(i, await AnswerAsync(late));
                    }

                    break;
                case 3:
                    using (var early = next.Pipeline.Node.Ping(i))
                    {
                        using var known = (await next).Node.AddRef();
                        using var late = known.Ping(i + 1);
                        Assert.Equal(i + 1, await AnswerAsync(late));
                        Assert.True(early.IsCompleted, "calls to one object are answered in their order");
                    }

                    break;
                default:
                    using (var ping = next.Pipeline.Node.Ping(i))
                    {
                        Assert.Equal(i, await AnswerAsync(ping));
                    }

                    break;
            }
        }
    }

    // Awaits a ping. A failure lists the reasons why connections ended, because a call only learns that its connection did.
    private async Task<ulong> AnswerAsync(Answer<Bench.PingResults.Reader, NoPipeline> ping)
    {
        try
        {
            return await ping.ThenAsync(static results => results.X).WaitAsync(TimeSpan.FromSeconds(30), Limit);
        }
        catch (Exception failure) when (failure is RpcException or TimeoutException)
        {
            var ends = _connections
                .Where(static connection => connection.Closed.IsCompleted)
                .Select(static connection => connection.Closed.Result.ToString());
            throw new InvalidOperationException($"a call was not answered; connections that ended: {string.Join("\n", ends)}", failure);
        }
    }

    // The vats are released from the nearest one on, because a relay's offers live as long as the relay.
    private async Task EndAsync()
    {
        for (var i = _connections.Count - 2; i >= 0; i -= 2)
        {
            await Idle.Async(_connections[i], _connections[i + 1]);
            await _connections[i].DisposeAsync();
            await _connections[i + 1].DisposeAsync();
        }
    }

    /// <summary>
    /// Adds one more vat at the near end of the row, and returns its reference to the capability that its neighbour offers.
    /// </summary>
    private Bench.Client Connect(Bench.Client offered, RpcOptions options)
    {
        var (near, far) = Transports.InMemory();
        var serving = RpcConnection.Start(far, RpcOptions.Default with { Bootstrap = offered.Capability });
        var calling = RpcConnection.Start(near, options);
        lock (_connections)
        {
            _connections.AddRange([calling, serving]);
        }

        return calling.Bootstrap<Bench.Client>();
    }

    private static void SpinMicroseconds(long count)
    {
        var until = Stopwatch.GetTimestamp() + (count * Stopwatch.Frequency / 1_000_000);
        while (Stopwatch.GetTimestamp() < until)
        {
            // Spin, because the round trip to the far side takes only about as many microseconds.
        }
    }
}
