using System.Collections.Concurrent;
using System.Net;
using System.Runtime.CompilerServices;
using Wetware.Rpc.Transport;

namespace Wetware.Rpc.Tests;

using Bench = Wetware.Bench.Rpc.Generated.Bench;

/// <summary>Calls behave like other asynchronous operations of .NET.</summary>
public sealed class ConventionTests
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(30);

    [Theory]
    [InlineData("remote")]
    [InlineData("promise")]
    [InlineData("connecting")]
    public async Task A_canceled_call_throws_with_the_callers_token(string target)
    {
        await using var pair = Pair.InMemory(new LateServer());
        var never = new TaskCompletionSource<Capability>().Task;
        using var capability = target switch
        {
            "remote" => pair.Client.Bootstrap(),
            "promise" => Capability.FromTask(never),
            _ => new ReconnectingCapability(() => never).Capability,
        };
        using var stop = new CancellationTokenSource();
        using var answer = capability.NewRequest(1, 0).Send(stop.Token);
        await stop.CancelAsync();
        var canceled = await Assert.ThrowsAnyAsync<OperationCanceledException>(() => answer.AsTask().WaitAsync(s_patience));
        Assert.Equal(stop.Token, canceled.CancellationToken);
    }

    [Fact]
    public async Task A_call_with_a_linked_token_is_canceled_with_the_call_that_it_is_pipelined_on()
    {
        using var connecting = new CapabilityPromise();
        using var stop = new CancellationTokenSource();
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(stop.Token);
        using var next = new Bench.Client(connecting.Capability).Next(stop.Token);
        var ping = next.Pipeline.Node.Ping(1, linked.Token).WhenDoneAsync();
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => ping.WaitAsync(s_patience));
    }

    [Fact]
    public async Task A_timeout_inside_a_handler_fails_the_call_with_its_message()
    {
        using var plain = Bench.Client.Serve(new BenchServer());
        using var bench = plain.Intercept(static (_, _) => throw new TaskCanceledException("the database is slow"));
        var failure = await Assert.ThrowsAsync<RpcException>(() => bench.Ping(1).WhenDoneAsync());
        Assert.Equal("the database is slow", failure.Message);
    }

    [Fact]
    public async Task A_call_that_is_canceled_before_it_is_sent_has_no_effect()
    {
        await using var pair = Pair.InMemory(new BenchServer());
        using var bench = pair.Client.Bootstrap<Bench.Client>();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => bench.Put([1], new(canceled: true)).WhenDoneAsync());
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => bench.WriteAsync([1], new(canceled: true)).AsTask());
        Assert.Equal(0UL, await bench.Done().ThenAsync(done => done.Calls));
    }

    [Fact]
    public async Task The_wait_for_a_window_ends_with_its_token_and_with_its_client()
    {
        await using var pair = Pair.InMemory(new LateServer(), new() { FlowControl = () => new Flow.FixedWindow(1 << 16) });
        var bench = pair.Client.Bootstrap<Bench.Client>();
        await bench.Capability.WhenSettledAsync();
        using var stop = new CancellationTokenSource();
        var (first, second) = (bench.WriteAsync(new byte[1 << 20], stop.Token).AsTask(), bench.WriteAsync([1]).AsTask());
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first.WaitAsync(s_patience));
        Assert.False(second.IsCompleted);
        bench.Dispose();
        await second.WaitAsync(s_patience);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_await_returns_to_its_context_unless_it_is_configured(bool captures)
    {
        var (server, context) = (new LateServer(), new CountingContext());
        await using var pair = Pair.InMemory(server);
        using var remote = pair.Client.Bootstrap();
        using var answer = remote.NewRequest(1, 0).Send();
        var waiting = WaitAsync();
        await server.AnswerAsync([]);
        await waiting.WaitAsync(s_patience);
        Assert.Equal(captures ? 1 : 0, context.Posts);

        async Task WaitAsync()
        {
            SynchronizationContext.SetSynchronizationContext(context);
            _ = captures ? await answer : await answer.ConfigureAwait(false);
        }
    }

    [Fact]
    public async Task A_handler_does_not_capture_the_context_of_a_caller_that_may_block()
    {
        var (context, captures) = (new CountingContext(), true);
        using var plain = Bench.Client.Serve(new BenchServer());
        using var bench = plain.Intercept(
            (_, next) =>
            {
                captures = SynchronizationContext.Current is not null || TaskScheduler.Current != TaskScheduler.Default;
                return next();
            }
        );
        var scheduler = new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler;
        await await Task.Factory.StartNew(CallAsync, CancellationToken.None, TaskCreationOptions.None, scheduler);
        Assert.False(captures);

        async Task CallAsync()
        {
            SynchronizationContext.SetSynchronizationContext(context);
            var ping = bench.Ping(1).WhenDoneAsync();
            Assert.Same(context, SynchronizationContext.Current);
            await ping;
        }
    }

    [Fact]
    public async Task Callers_and_senders_never_continue_on_the_receiving_thread_also_behind_a_tail_call()
    {
        var server = new LateServer();
        await using var pair = await Pair.SocketAsync(server, new IPEndPoint(IPAddress.Loopback, 0));
        using var remote = pair.Client.Bootstrap();
        using var revocable = new RevocableCapability(remote);
        Task<bool>[] waiting =
        [
            OnPoolAsync(new(new Bench.Client(revocable.Capability).Ping(1).WhenDoneAsync())),
            OnPoolAsync(new Bench.Client(remote).WriteAsync(new byte[8 << 20])),
        ];
        await server.AnswerAsync([]);
        Assert.All(await Task.WhenAll(waiting).WaitAsync(s_patience), Assert.True);

        static async Task<bool> OnPoolAsync(ValueTask call)
        {
            await call.ConfigureAwait(false);
            return Thread.CurrentThread.IsThreadPoolThread;
        }
    }

    [Fact]
    public async Task Forgotten_clients_are_released_at_the_server()
    {
        await using var pair = Pair.InMemory(new BenchServer());
        Forget(pair.Client);
        Assert.True(
            SpinWait.SpinUntil(
                () =>
                {
                    GC.Collect();
                    GC.WaitForPendingFinalizers();
                    return pair.Client.IsIdle && pair.Server.IsIdle;
                },
                s_patience
            ),
            pair.Server.Describe()
        );

        [MethodImpl(MethodImplOptions.NoInlining)]
        static void Forget(RpcConnection connection)
        {
            using var next = connection.Bootstrap<Bench.Client>().Next();
            _ = next.Pipeline.Node.AddRef();
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_drain_refuses_new_calls_and_waits_for_old_ones_until_its_deadline(bool answers)
    {
        var server = new LateServer();
        using var served = Capability.Serve(server);
        using var listener = RpcListener.Listen(new IPEndPoint(IPAddress.Loopback, 0));
        var serving = listener.ServeAsync(new() { Bootstrap = served });
        await using var connection = RpcConnection.Start(await Transports.ConnectAsync(listener.EndPoint));
        using var bench = connection.Bootstrap<Bench.Client>();
        var old = bench.Echo([]).ThenAsync(results => results.Data.Length);
        using var behind = connection.Bootstrap();
        await behind.WhenSettledAsync();
        using var deadline = new CancellationTokenSource();
        var draining = listener.DrainAsync(deadline.Token);
        var refused = await Assert.ThrowsAsync<RpcException>(() => bench.Ping(1).WhenDoneAsync().WaitAsync(s_patience));
        Assert.Contains("shutting down", refused.Message, StringComparison.Ordinal);
        await (answers ? server.AnswerAsync(new byte[8 << 20]) : deadline.CancelAsync());
        await Task.WhenAll(draining, serving, connection.Closed).WaitAsync(s_patience);
        Assert.Equal(answers, await Record.ExceptionAsync(() => old) is null);
    }

    [Fact]
    public async Task A_peer_that_never_spoke_does_not_delay_a_drain()
    {
        await using var connection = RpcConnection.Start(Transports.InMemory().One);
        await connection.DrainAsync(CancellationToken.None).WaitAsync(s_patience);
    }

    [Fact]
    public async Task An_interceptor_can_refuse_and_delay_calls_but_not_reorder_them()
    {
        var (go, names) = (new TaskCompletionSource(), new ConcurrentQueue<string?>());
        using var plain = Bench.Client.Serve(new BenchServer());
        using var bench = plain.Intercept(
            async (call, next) =>
            {
                names.Enqueue(call.MethodName);
                await (
                    call.MethodName switch
                    {
                        "Bench/put" => go.Task,
                        "Bench/ping" => throw new RpcException("no"),
                        _ => Task.CompletedTask,
                    }
                );
                await next();
            }
        );
        var (put, ping, done) = (bench.Put([1]).WhenDoneAsync(), bench.Ping(1).WhenDoneAsync(), bench.Done().ThenAsync(r => r.Calls));
        go.SetResult();
        await put;
        await Assert.ThrowsAsync<RpcException>(() => ping);
        Assert.Equal(1UL, await done);
        Assert.Equal(["Bench/put", "Bench/ping", "Bench/done"], names);
    }

    [Fact]
    [Long]
    public async Task Connections_that_share_threads_relay_large_and_small_messages_and_notice_their_end()
    {
        var options = new RpcOptions { ReceiveThreadsMax = 0 };
        await Task.WhenAll(Enumerable.Range(0, 23).Select(UseAsync)).WaitAsync(s_patience);

        async Task UseAsync(int size)
        {
            using var listener = RpcListener.Listen(new IPEndPoint(IPAddress.Loopback, 0));
            var (ends, bench) = (new List<RpcConnection>(), Bench.Client.Serve(new BenchServer()));
            while (ends.Count < 4)
            {
                using var offered = bench.Capability;
                ends.Add(RpcConnection.Start(await Transports.ConnectAsync(listener.EndPoint), options));
                ends.Add(RpcConnection.Start(Transports.FromSocket(await listener.AcceptAsync()), options with { Bootstrap = offered }));
                bench = ends[^2].Bootstrap<Bench.Client>();
            }

            var data = new byte[1 << size];
            new Random(size).NextBytes(data);
            Assert.All(
                await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => bench.Echo(data).ThenAsync(r => r.Data.Span.SequenceEqual(data)))),
                Assert.True
            );
            bench.Dispose();
            await Task.WhenAll(ends[0].DisposeAsync().AsTask(), ends[3].DisposeAsync().AsTask(), ends[1].Closed, ends[2].Closed);
        }
    }

    private sealed class CountingContext : SynchronizationContext
    {
        public int Posts { get; private set; }

        public override void Post(SendOrPostCallback d, object? state)
        {
            Posts++;
            base.Post(d, state);
        }
    }
}
