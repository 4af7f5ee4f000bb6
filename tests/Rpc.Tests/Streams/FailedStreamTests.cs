using Wetware.Rpc.Flow;

namespace Wetware.Rpc.Tests.Streams;

/// <summary>After a streaming call has failed, its caller's plain calls report that, however often they are repeated.</summary>
public sealed class FailedStreamTests
{
    [Theory]
    [MemberData(nameof(Route.All), MemberType = typeof(Route))]
    public async Task The_end_of_an_upload_fails_if_it_is_sent_before_a_chunk_fails(string hops)
    {
        await using var route = new Route(hops);
        await route.Upload.AppendAsync(0, Act.Succeed, false);
        await route.Upload.AppendAsync(1, Act.FailOverloaded, true);
        await route.Upload.AppendAsync(2, Act.Succeed, false);
        using var flush = route.Upload.Finish(3, Act.Succeed, false);
        var resolved = await route.ResolveAsync();
        using var finish = resolved.Finish(4, Act.Succeed, false);
        await LoggedAsync(route.Store, "0: append 0\n0: append 1\n");
        route.Store.Proceed();

        await FailsAsync(flush.WhenDoneAsync(), 1, RpcErrorType.Overloaded);
        await FailsAsync(finish.WhenDoneAsync(), 1, RpcErrorType.Overloaded);
        Assert.Equal(1u, await CleanUpAsync(resolved, 5));
        Assert.Equal("0: finish 5\n", route.Store.TakeLog());
    }

    [Theory]
    [MemberData(nameof(Route.All), MemberType = typeof(Route))]
    public async Task The_end_of_an_upload_fails_if_nobody_has_awaited_the_error_of_its_chunk(string hops)
    {
        await using var route = new Route(hops);
        Forget(route.Upload.AppendAsync(0, Act.Fail, false));
        var resolved = await route.ResolveAsync();
        await Eventually.TrueAsync(() => route.Upload.Capability.Hook.FailedWindow is not null);
        Forget(route.Upload.AppendAsync(1, Act.Succeed, false));
        resolved.Finish(2, Act.Succeed, false).Dispose();

        await FailsAsync(FinishAsync(resolved, 3), 0);
        Assert.Equal(0u, await CleanUpAsync(route.Upload, 4));
        Assert.Equal("0: append 0\n0: finish 4\n", route.Store.TakeLog());
    }

    [Theory]
    [MemberData(nameof(Route.All), MemberType = typeof(Route))]
    public async Task A_caller_cleans_up_at_once_after_a_streaming_call_has_thrown(string hops)
    {
        await using var route = new Route(hops);
        await route.ResolveAsync();
        await FailsAsync(AppendForEverAsync(), 0);
        Assert.Equal(0u, await CleanUpAsync(route.Upload, 9));
        Assert.Equal("0: append 0\n0: finish 9\n", route.Store.TakeLog());

        async Task AppendForEverAsync()
        {
            for (var n = 0u; ; n++)
            {
                await route.Upload.AppendAsync(n, n == 0 ? Act.Fail : Act.Succeed, false);
            }
        }
    }

    [Theory]
    [MemberData(nameof(Route.All), MemberType = typeof(Route))]
    public async Task A_caller_cleans_up_at_once_after_it_has_waited_for_the_stream(string hops)
    {
        await using var route = new Route(hops);
        Forget(route.Upload.AppendAsync(0, Act.Fail, false));
        var resolved = await route.ResolveAsync();
        await FailsAsync(route.Upload.Capability.WhenStreamIdleAsync(), 0);
        Assert.Equal(0u, await CleanUpAsync(resolved, 1));
    }

    [Theory]
    [MemberData(nameof(Route.All), MemberType = typeof(Route))]
    public async Task A_call_from_before_the_failed_chunk_goes_on_and_a_failed_plain_call_stops_nothing(string hops)
    {
        await using var route = new Route(hops);
        await route.ResolveAsync();
        await Assert.ThrowsAsync<RpcException>(() => route.Upload.Finish(0, Act.Fail, false).WhenDoneAsync());
        using var watch = route.Upload.Finish(1, Act.Succeed, true);
        Forget(route.Upload.AppendAsync(2, Act.Fail, false));
        await Eventually.TrueAsync(() => route.Upload.Capability.Hook.FailedWindow is not null);
        route.Store.Proceed();
        await watch;
        await FailsAsync(FinishAsync(route.Upload, 3), 2);
    }

    /// <summary>The peer sends its chunks as plain calls, so like a C++ client it leaves the rule to the other side.</summary>
    [Theory]
    [MemberData(nameof(Route.All), MemberType = typeof(Route))]
    public async Task The_callee_fails_the_end_of_one_peer_while_the_others_go_on(string hops)
    {
        await using var route = new Route(hops);
        Upload.Client failing = new(route.Connect(route.Upload.Capability)),
            other = new(route.Connect(route.Upload.Capability));
        var lost = PlainChunkAsync(failing, 0, Act.Fail);
        await route.ResolveAsync();
        await FailsAsync(lost, 0);

        await other.AppendAsync(1, Act.Succeed, false);
        Assert.Equal(1u, await FinishAsync(other, 2));
        Assert.Equal(1u, await FinishAsync(route.Upload, 3));
        await FailsAsync(PlainChunkAsync(failing, 4, Act.Succeed), 0);
        await FailsAsync(FinishAsync(failing, 5), 0);
        await FailsAsync(FinishAsync(failing, 6), 0);
        Assert.Equal("0: append 0\n0: append 1\n0: finish 2\n0: finish 3\n", route.Store.TakeLog());
    }

    [Fact]
    public async Task A_peer_that_has_released_the_object_starts_afresh()
    {
        await using var pair = Pair.InMemory(new StoreServer().NewUpload());
        using (var first = pair.Client.Bootstrap<Upload.Client>())
        {
            await first.Capability.WhenSettledAsync();
            await FailsAsync(PlainChunkAsync(first, 0, Act.Fail), 0);
        }

        await Idle.Async(pair.Client, pair.Server);
        using var second = pair.Client.Bootstrap<Upload.Client>();
        await second.AppendAsync(1, Act.Succeed, false);
        Assert.Equal(1u, await FinishAsync(second, 2));
    }

    [Theory]
    [InlineData("local")]
    [InlineData("promise")]
    [InlineData("remote")]
    public async Task A_chunk_that_is_refused_for_lack_of_room_fails_the_end(string hops)
    {
        await using var route = new Route(hops);
        var upload = new Upload.Client(
            route.Connect(route.Upload.Capability, new() { InboundCallBytesMax = 1, WaitingCallBytesMax = 100_000 })
        );
        var first = PlainChunkAsync(upload, 0, Act.Succeed, waits: true);
        var large = upload.Capability.NewRequest(Upload.TypeId, methodId: 0);
        large.Params.SetData(new byte[200_000]);
        await Assert.ThrowsAsync<RpcException>(() => large.Send().WhenDoneAsync());
        await route.ResolveAsync();
        await LoggedAsync(route.Store, "0: append 0\n");
        route.Store.Proceed();
        await first;

        var error = await Assert.ThrowsAsync<RpcException>(() => FinishAsync(upload, 2));
        Assert.Equal(RpcErrorType.Overloaded, error.Type);
        await Assert.ThrowsAsync<RpcException>(() => FinishAsync(upload, 3));
    }

    [Fact]
    public async Task A_chunk_that_could_not_be_sent_fails_the_end()
    {
        var store = new StoreServer();
        await using var pair = Pair.InMemory(store.NewUpload(), new() { OutstandingCallsMax = 1 });
        using var upload = pair.Client.Bootstrap<Upload.Client>();
        await upload.Capability.WhenSettledAsync();
        using (var first = upload.Finish(0, Act.Succeed, true))
        {
            Forget(upload.AppendAsync(1, Act.Succeed, false));
            await LoggedAsync(store, "0: finish 0\n");
            store.Proceed();
            await first;
        }

        var error = await Assert.ThrowsAsync<RpcException>(() => FinishAsync(upload, 2));
        Assert.Equal(RpcErrorType.Overloaded, error.Type);
        Assert.Equal(0u, await CleanUpAsync(upload, 3));
    }

    /// <summary>Such a server behaves like one of release 0.8.0.</summary>
    [Fact]
    public async Task The_caller_fails_the_end_if_the_callee_does_not_know_that_it_serves_a_stream()
    {
        var server = new UntypedServer();
        await using var pair = Pair.InMemory(server);
        using var client = pair.Client.Bootstrap<Upload.Client>();
        await client.Capability.NewRequest(interfaceId: 1, methodId: 0).SendStreamingAsync();
        using var finish = client.Capability.NewRequest(interfaceId: 1, methodId: 1).Send();
        server.Chunk.SetException(new RpcException("append 0 failed"));
        await FailsAsync(finish.WhenDoneAsync(), 0);
        await FailsAsync(client.Capability.NewRequest(interfaceId: 1, methodId: 1).Send().WhenDoneAsync(), 0);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_peer_can_leave_only_so_many_failed_streams_open(bool releases)
    {
        await using var pair = Pair.InMemory(new StoreServer());
        using var store = pair.Client.Bootstrap<Store.Client>();
        var uploads = new List<Upload.Client>();
        for (var n = 0u; n <= Limits.FailedStreamsMax; n++)
        {
            Assert.False(pair.Server.Closed.IsCompleted);
            uploads.Add(await store.Open(n, Act.Succeed, false, false).ThenAsync(static results => results.Upload.AddRef()));
            await Assert.ThrowsAsync<RpcException>(() => PlainChunkAsync(uploads[^1], n, Act.Fail));
            if (releases && n > 0)
            {
                uploads[^1].Dispose();
            }
        }

        if (releases)
        {
            await FailsAsync(FinishAsync(uploads[0], 1), 0);
        }
        else
        {
            Assert.Contains("failed streams", (await pair.Server.Closed).Text, StringComparison.Ordinal);
        }

        uploads.ForEach(static upload => upload.Dispose());
    }

    [Fact]
    public async Task A_canceled_wait_for_the_window_leaves_the_stream_intact()
    {
        var store = new StoreServer();
        await using var pair = Pair.InMemory(store.NewUpload(), new() { FlowControl = static () => new FixedWindow(1) });
        using var upload = pair.Client.Bootstrap<Upload.Client>();
        using var stop = new CancellationTokenSource();
        var room = upload.AppendAsync(0, Act.Succeed, true, stop.Token).AsTask();
        await LoggedAsync(store, "0: append 0\n");
        await stop.CancelAsync();
        Assert.Equal(stop.Token, (await Assert.ThrowsAnyAsync<OperationCanceledException>(() => room)).CancellationToken);
        store.Proceed();
        await upload.AppendAsync(1, Act.Succeed, false);
        Assert.Equal(2u, await FinishAsync(upload, 2));
    }

    private static void Forget(ValueTask _) { }

    private static Task<uint> FinishAsync(Upload.Client upload, uint n) =>
        upload.Finish(n, Act.Succeed, false).ThenAsync(static results => results.Chunks);

    /// <summary>Checks that a repeated end fails too, and then calls through a new reference.</summary>
    private static async Task<uint> CleanUpAsync(Upload.Client upload, uint n)
    {
        await Assert.ThrowsAsync<RpcException>(() => FinishAsync(upload, 99));
        using var fresh = upload.AddRef();
        var chunks = await FinishAsync(fresh, n);
        await Assert.ThrowsAsync<RpcException>(() => FinishAsync(upload, 99));
        return chunks;
    }

    private static Task PlainChunkAsync(Upload.Client upload, uint n, Act act, bool waits = false) =>
        PlainChunk.Send(upload, n, act, waits).WhenDoneAsync();

    private static async Task FailsAsync(Task call, uint chunk, RpcErrorType type = RpcErrorType.Failed)
    {
        var error = await Assert.ThrowsAsync<RpcException>(() => call.WaitAsync(TimeSpan.FromSeconds(30)));
        Assert.Equal((type, $"append {chunk} failed"), (error.Type, error.Message));
    }

    private static Task LoggedAsync(StoreServer store, string expected)
    {
        var log = "";
        return Eventually.TrueAsync(() => (log += store.TakeLog()) == expected, () => log);
    }

    private sealed class UntypedServer : ICapabilityServer
    {
        public TaskCompletionSource Chunk { get; } = new();

        public ValueTask DispatchAsync(ulong interfaceId, ushort methodId, CallContext call)
        {
            call.HoldLaterCalls();
            return methodId == 0 ? new(Chunk.Task) : default;
        }
    }
}
