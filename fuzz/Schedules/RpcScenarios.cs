using Wetware.Rpc;
using Wetware.Rpc.Transport;

namespace Wetware.Fuzz.Schedules;

using Bench = Wetware.Bench.Rpc.Generated.Bench;

/// <summary>
/// Scenarios in which several threads handle the same RPC calls at once. Each scenario is short, because the number of its schedules grows
/// with every step.
/// </summary>
internal static class RpcScenarios
{
    public static readonly IReadOnlyDictionary<string, Func<Task>> All = new Dictionary<string, Func<Task>>(StringComparer.Ordinal)
    {
        ["pipelined"] = PipelinedAsync,
        ["canceled"] = CanceledAsync,
        ["reused"] = ReusedAsync,
        ["ordered"] = OrderedAsync,
        ["closed"] = ClosedAsync,
        ["started"] = StartedAsync,
        ["drained"] = DrainedAsync,
        ["resolved"] = ResolvedAsync,
    };

    /// <summary>A call is pipelined through a relay on a call whose answer returns at the same time.</summary>
    private static Task PipelinedAsync() =>
        WithRelayAsync(
            static async (bench, _) =>
            {
                using var next = bench.Next();
                using var ping = next.Pipeline.Node.Ping(1);
                Check((await ping).X == 1, "the answer belongs to another call");
            }
        );

    /// <summary>A relayed call is canceled while its answer returns. Later calls use the same pooled objects.</summary>
    private static Task CanceledAsync() =>
        WithRelayAsync(
            static async (bench, _) =>
            {
                for (var i = 0ul; i < 2; i++)
                {
                    using var stop = new CancellationTokenSource();
                    var canceling = Task.Run(stop.Cancel);
                    await EndsAsync(bench, i, stop.Token);
                    using (var ping = bench.Ping(100 + i))
                    {
                        Check((await ping).X == 100 + i, "the answer belongs to another call");
                    }

                    await canceling;
                }
            }
        );

    /// <summary>
    /// A tail call is canceled while it returns. Each thread has its own pool of call objects, so the thread that has completed the call
    /// also makes the next call, and reuses the object.
    /// </summary>
    private static async Task ReusedAsync()
    {
        var release = new TaskCompletionSource();
        using var stop = new CancellationTokenSource();
        using var served = Bench.Client.Serve(new Held(release.Task));
        using var relay = new RevocableCapability(served.Capability);
        using var first = new Bench.Client(relay.Capability).Ping(1, stop.Token);
        var canceling = new Thread(stop.Cancel);
        canceling.Start();
        Thread.Yield();
        release.SetResult();
        canceling.Join();
        using var second = served.Ping(2);
        Check((await second).X == 2, "the answer belongs to another call");
    }

    /// <summary>
    /// A caller gets a capability as a result, and calls it directly. The calls that it pipelined on that result earlier must arrive first.
    /// The handler returns on another thread than the one that receives the calls.
    /// </summary>
    private static async Task OrderedAsync()
    {
        var (vats, server) = (new Vats(), new Node(isSlow: true));
        using (var served = Bench.Client.Serve(server))
        using (var bench = vats.Connect(served.Capability))
        {
            using var next = bench.Next();
            using var early = next.Pipeline.Node.Ping(1);
            using var node = (await next).Node.AddRef();
            using var late = node.Ping(2);
            await late;
            await early;
            Check(server.Pings is [1, 2], $"the calls arrived as {string.Join(", ", server.Pings)}");
        }

        await vats.EndAsync();
    }

    /// <summary>Both ends close a connection while calls go through it. Each call must end.</summary>
    private static Task ClosedAsync() =>
        WithRelayAsync(
            static async (bench, vats) =>
            {
                var cutting = Task.Run(vats.CutAsync);
                await EndsAsync(bench, 1, CancellationToken.None);
                await cutting;
            }
        );

    /// <summary>
    /// Both ends start at once, and the checks for silence are due at any step. One end closes as soon as it has started.
    /// </summary>
    private static async Task StartedAsync()
    {
        var (near, far) = Transports.InMemory();
        var hasty = RpcOptions.Inline with { SilenceMax = TimeSpan.FromMilliseconds(4) };
        using var served = Bench.Client.Serve(new Node(isSlow: false));
        var answering = Task.Run(() =>
        {
            var started = RpcConnection.Start(far, hasty with { Bootstrap = served.Capability });
            started.Dispose();
            return started;
        });
        var calling = RpcConnection.Start(near, hasty);
        using (var bench = calling.Bootstrap<Bench.Client>())
        {
            await EndsAsync(bench, 1, CancellationToken.None);
        }

        await Vats.EndAsync(calling, await answering);
    }

    /// <summary>One end drains a connection that has just started, and cancels the drain, while the other calls and closes.</summary>
    private static async Task DrainedAsync()
    {
        var (near, far) = Transports.InMemory();
        using var served = Bench.Client.Serve(new Node(isSlow: true));
        using var impatience = new CancellationTokenSource();
        var answering = RpcConnection.Start(far, RpcOptions.Inline with { Bootstrap = served.Capability, SilenceMax = null });
        var draining = Task.WhenAll(Task.Run(() => answering.DrainAsync(impatience.Token)), Task.Run(impatience.Cancel));
        var calling = RpcConnection.Start(near, RpcOptions.Inline with { SilenceMax = TimeSpan.FromMilliseconds(4) });
        using (var bench = calling.Bootstrap<Bench.Client>())
        {
            await EndsAsync(bench, 1, CancellationToken.None);
        }

        calling.Dispose();
        await draining;
        await Vats.EndAsync(calling, answering);
    }

    /// <summary>A promise is resolved while calls to it arrive. They must keep their order.</summary>
    private static async Task ResolvedAsync()
    {
        var (vats, server) = (new Vats(), new Node(isSlow: false));
        using (var promise = new CapabilityPromise())
        using (var target = Bench.Client.Serve(server))
        using (var bench = vats.Connect(promise.Capability))
        {
            using var first = bench.Ping(1);
            var resolving = Task.Run(() => promise.Resolve(target.Capability));
            using var second = bench.Ping(2);
            await first;
            using var third = bench.Ping(3);
            await second;
            await third;
            await resolving;
            Check(server.Pings is [1, 2, 3], $"the calls arrived as {string.Join(", ", server.Pings)}");
        }

        await vats.EndAsync();
    }

    private static async Task WithRelayAsync(Func<Bench.Client, Vats, Task> run)
    {
        var vats = new Vats();
        using (var served = Bench.Client.Serve(new Node(isSlow: false)))
        using (var relayed = vats.Connect(served.Capability))
        using (var bench = vats.Connect(relayed.Capability))
        {
            try
            {
                await run(bench, vats);
            }
            catch (RpcException)
            {
                // If a connection ended by a fault, that is what to report.
                await vats.EndAsync();
                throw;
            }
        }

        await vats.EndAsync();
    }

    /// <summary>Calls that may fail, but must end.</summary>
    private static async Task EndsAsync(Bench.Client bench, ulong value, CancellationToken cancellationToken)
    {
        try
        {
            using var next = bench.Next(cancellationToken);
            using var ping = next.Pipeline.Node.Ping(value, CancellationToken.None);
            Check((await ping).X == value, "the answer belongs to another call");
        }
        catch (RpcException)
        {
            // Canceled or disconnected, as intended.
        }
    }

    private static void Check(bool holds, string otherwise)
    {
        if (!holds)
        {
            throw new InvalidOperationException(otherwise);
        }
    }

    /// <summary>Answers pings on the thread that releases them.</summary>
    private sealed class Held(Task released) : Bench.IServer
    {
        public async ValueTask PingAsync(CallContext<Bench.PingParams.Reader, Bench.PingResults.Builder> call)
        {
            call.Results.X = call.Params.X;
            await released;
        }
    }
}
