using Wetware.Hosting;

namespace Wetware.Rpc.Tests;

using Bench = Wetware.Bench.Rpc.Generated.Bench;

/// <summary>What one call, awaiter or server does stays with it, and every wait can be ended.</summary>
public sealed class IsolationTests
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task Results_end_with_their_answer()
    {
        await using var pair = Pair.InMemory(new BenchServer());
        using var bench = pair.Client.Bootstrap<Bench.Client>();
        var stale = await bench.Ping(1).ThenAsync(static results => results);
        await bench.Ping(2).WhenDoneAsync();
        Assert.Throws<ObjectDisposedException>(() => stale.X);
    }

    /// <summary>The call owns its results alone. A second release would free a message that another call has rented by then.</summary>
    [Fact]
    public async Task Results_that_are_too_large_fail_their_call_and_its_pipeline_and_nothing_else()
    {
        var proceed = new TaskCompletionSource();
        await using var pair = Pair.InMemory(new Exporter(proceed.Task));
        using var remote = pair.Client.Bootstrap();
        using (var large = remote.NewRequest(1, Exporter.Large).Send())
        {
            var pipelined = CallAsync(large.GetCapability(PipelinePath.Root.Field(0)));
            await CallAsync(remote);
            proceed.SetResult();
            var failure = await Assert.ThrowsAsync<RpcException>(() => large.AsTask().WaitAsync(s_patience));
            Assert.Contains("the limit is 67,108,864", failure.Message, StringComparison.Ordinal);
            Assert.Equal(failure.Message, (await Assert.ThrowsAsync<RpcException>(() => pipelined)).Message);
        }

        await CallAsync(remote);
        Assert.Null(pair.Server.CloseReason);
    }

    [Fact]
    public async Task A_handler_sees_no_ambient_values_of_others()
    {
        var (user, seen) = (new AsyncLocal<int> { Value = 7 }, new List<int>());
        await using var pair = Pair.InMemory(new Handler(_ => seen.Add(user.Value++)));
        using var remote = pair.Client.Bootstrap();
        await CallAsync(remote);
        await CallAsync(remote);
        Assert.Equal([0, 0], seen);
    }

    [Fact]
    public async Task Failed_cleanups_are_reported_and_leave_the_connection_open()
    {
        var (failure, count) = (new FormatException(), 0);
        using var stop = new CancellationTokenSource();
        var watching = CleanupFailures.WatchAsync(
            found => Interlocked.Add(ref count, found.GetBaseException() == failure ? 1 : 0),
            stop.Token
        );
        await using var pair = Pair.InMemory(
            new Handler(call =>
            {
                Capability.Serve(new Handler(_ => { }, () => throw failure)).Dispose();
                call.Cancellation.Register(() => throw failure);
                call.Cancel();
            })
        );
        using var remote = pair.Client.Bootstrap();
        await CallAsync(remote);
        Assert.Equal(2, count);
        await stop.CancelAsync();
        await watching;
    }

    [Fact]
    public async Task An_awaiter_that_blocks_does_not_hold_up_another()
    {
        var server = new LateServer();
        await using var pair = Pair.InMemory(server, RpcOptions.Default);
        using var remote = pair.Client.Bootstrap();
        using var answer = remote.NewRequest(1, 0).Send();
        using var behind = pair.Client.Bootstrap();
        await behind.WhenSettledAsync();
        var (first, second) = (new TaskCompletionSource<bool>(), new TaskCompletionSource());
        answer.ConfigureAwait(false).UnsafeOnCompleted(() => first.SetResult(second.Task.Wait(s_patience)));
        answer.ConfigureAwait(false).UnsafeOnCompleted(second.SetResult);
        await server.AnswerAsync([]);
        Assert.True(await first.Task);
    }

    [Fact]
    public async Task A_reader_stops_at_its_token_although_items_wait()
    {
        var items = new Inflow<int>(itemsMax: 2);
        using var sink = Capability.Serve(new Handler(call => _ = items.TakeAsync(call, 1).AsTask()));
        await Task.WhenAll(CallAsync(sink), CallAsync(sink));
        using var stop = new CancellationTokenSource();
        await using var reader = items.ReadAsync(stop.Token).GetAsyncEnumerator();
        Assert.True(await reader.MoveNextAsync());
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => reader.MoveNextAsync().AsTask());
        await Assert.ThrowsAsync<InvalidOperationException>(() => items.ReadAsync().CountAsync().AsTask());
    }

    [Fact]
    public async Task The_wait_for_the_end_of_a_stream_ends_with_its_client()
    {
        var server = new LateServer();
        var bench = new Bench.Client(Capability.Serve(server));
        var sending = bench.SendAllAsync(AsyncEnumerable.Range(1, 1), (size, stop) => bench.WriteAsync(new byte[size], stop));
        bench.Dispose();
        await Assert.ThrowsAsync<ObjectDisposedException>(() => sending.WaitAsync(s_patience));
        await server.AnswerAsync([]);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(8 << 20)]
    public async Task A_stream_that_fails_after_its_sender_was_canceled_leaves_no_unobserved_exception(int size)
    {
        var (error, isSeen) = (new RpcException("too late"), false);
        TaskScheduler.UnobservedTaskException += Note;
        await Task.Run(CancelAndFailAsync);
        // Yield, so that the current stack no longer keeps the tasks alive.
        await Task.Yield();
        GC.Collect();
        GC.WaitForPendingFinalizers();
        TaskScheduler.UnobservedTaskException -= Note;
        Assert.False(isSeen);

        void Note(object? sender, UnobservedTaskExceptionEventArgs seen) => isSeen |= seen.Exception.InnerException == error;

        async Task CancelAndFailAsync()
        {
            using var promise = new CapabilityPromise();
            using var stop = new CancellationTokenSource();
            var bench = new Bench.Client(promise.Capability);
            var sending = bench.SendAllAsync(AsyncEnumerable.Repeat(new byte[size], 1), (data, t) => bench.WriteAsync(data, t), stop.Token);
            await stop.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => sending);
            promise.Reject(error);
        }
    }

    [Fact]
    public async Task A_disposed_factory_stops_connecting_and_tells_no_password()
    {
        var options = new CapnpClientOptions
        {
            Connect = static (_, stop) => new TaskCompletionSource<Transport.FrameTransport>().Task.WaitAsync(stop),
            ConnectTimeout = Timeout.InfiniteTimeSpan,
        };
        var clients = new CapnpClientFactory<Bench.Client>(new Uri("ws://bob:secret@localhost/a?secret"), options);
        using var bench = clients.CreateClient();
        clients.Dispose();
        var failure = await Assert.ThrowsAsync<RpcException>(() => CallAsync(bench.Capability));
        Assert.Equal("cannot connect to ws://localhost/a: the factory was disposed", failure.Message);
    }

    private static Task CallAsync(Capability target) => target.NewRequest(1, 0).Send().WhenDoneAsync().WaitAsync(s_patience);

    private sealed class Exporter(Task proceed) : ICapabilityServer
    {
        public const ushort Large = 1;

        public async ValueTask DispatchAsync(ulong interfaceId, ushort methodId, CallContext call)
        {
            if (methodId == Large)
            {
                await proceed;
                var results = call.Results.InitStruct(new(0, 2));
                results.GetPointer(0).SetCapability(Capability.Serve(new Handler(_ => { })));
                results.GetPointer(1).SetData(new byte[Limits.FrameBytesMax]);
            }
        }
    }

    private sealed class Handler(Action<CallContext> handle, Action? dispose = null) : ICapabilityServer, IDisposable
    {
        public ValueTask DispatchAsync(ulong interfaceId, ushort methodId, CallContext call)
        {
            handle(call);
            return default;
        }

        public void Dispose() => dispose?.Invoke();
    }
}
