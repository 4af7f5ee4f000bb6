using Wetware.Capnp;
using Wetware.Rpc.Tests.Streams;
using EchoCall = Wetware.Rpc.CallContext<
    Wetware.Bench.Rpc.Generated.Bench.EchoParams.Reader,
    Wetware.Bench.Rpc.Generated.Bench.EchoResults.Builder
>;

namespace Wetware.Rpc.Tests;

using Bench = Wetware.Bench.Rpc.Generated.Bench;

/// <summary>Code keeps a part of a call beyond its end, or releases it twice. No other call notices.</summary>
public sealed class OwnershipTests
{
    [Theory]
    [InlineData("local", 10)]
    [InlineData("remote", 10)]
    [InlineData("remote", 5_000)]
    [InlineData("remote", 100_000)]
    public async Task The_memory_of_parameters_and_results_outlives_its_call(string route, int bytes)
    {
        List<ReadOnlyMemory<byte>> kept = [];
        var server = new DelegateServer(untyped =>
        {
            var call = new EchoCall(untyped);
            kept.Add(call.Params.Data.Memory);
            call.Results.SetData(call.Params.Data);
            return default;
        });
        await using var pair = Pair.InMemory(server);
        using var bench = route == "local" ? new(Capability.Serve(server)) : pair.Client.Bootstrap<Bench.Client>();
        for (byte n = 0; n < 10; n++)
        {
            using var answer = bench.Echo(Filled(n, bytes));
            var results = await answer;
            kept.Add(results.Data.Memory);
        }

        Assert.All(kept, (memory, i) => Assert.Equal(Filled((byte)(i / 2), bytes), memory.ToArray()));
    }

    [Fact]
    public void Memory_is_not_copied_from_the_callers_own_array()
    {
        using var builder = new MessageBuilder();
        builder.Root.SetText("abc");
        var segment = builder.GetSegmentBytes(0);
        var frame = builder.ToArray();
        builder.Reset();
        Assert.Equal(frame[8..], segment.ToArray());

        using var reader = new MessageReader();
        reader.Open(frame);
        var inPlace = reader.Root.GetText().Memory;
        Assert.True(inPlace.Span.Overlaps(frame));

        var input = new System.Buffers.ReadOnlySequence<byte>(frame);
        Assert.True(reader.TryRead(ref input));
        var copied = reader.Root.GetText().Memory;
        reader.Dispose();
        Assert.Equal("abc"u8, copied.Span);
    }

    [Fact]
    public void A_stale_reader_never_sees_a_later_message_however_often_the_memory_is_reused()
    {
        using var builder = new MessageBuilder(firstSegmentWords: 4);
        using var reader = new MessageReader();
        builder.Root.SetData("old"u8);
        var frame = builder.ToArray();
        reader.Open(frame);
        DataReader[] stale = [builder.AsReader().GetData(), reader.Root.GetData()];
        for (var uses = 1; uses <= ushort.MaxValue + 2; uses++)
        {
            builder.Reset();
            builder.Root.SetData("new"u8);
            reader.Open(frame);
            if (uses >= ushort.MaxValue - 2)
            {
                Assert.All(stale, data => Assert.Throws<ObjectDisposedException>(data.ToArray));
                Assert.Equal("new"u8, builder.AsReader().GetData().Span);
                Assert.Equal("old"u8, reader.Root.GetData().Span);
            }
        }
    }

    [Fact]
    public async Task A_call_and_its_token_that_are_kept_do_not_reach_the_next_call()
    {
        List<(EchoCall Call, CancellationToken Token)> kept = [];
        var server = new DelegateServer(untyped =>
        {
            var call = new EchoCall(untyped);
            kept.Add((call, call.Cancellation));
            return kept.Count == 1 ? default : new(Task.Delay(Timeout.Infinite, call.Cancellation));
        });
        using var bench = new Bench.Client(Capability.Serve(server));
        bench.Echo([]).Dispose();
        using var stop = new CancellationTokenSource();
        using var second = bench.Echo([], stop.Token);

        var first = kept[0].Call;
        Assert.Throws<ObjectDisposedException>(() => first.Results.SetData("late"u8));
        await stop.CancelAsync();
        Assert.Equal([false, true], kept.Select(static one => one.Token.IsCancellationRequested));
    }

    [Theory]
    [InlineData("local")]
    [InlineData("remote")]
    public async Task A_kept_untyped_call_does_not_reach_the_next_call(string route)
    {
        List<CallContext> kept = [];
        var server = new DelegateServer(untyped =>
        {
            kept.Add(new EchoCall(untyped).Untyped);
            return default;
        });
        await using var pair = Pair.InMemory(server);
        using var bench = route == "local" ? new(Capability.Serve(server)) : pair.Client.Bootstrap<Bench.Client>();
        for (var n = 0; n < 10; n++)
        {
            await bench.Echo([]).WhenDoneAsync();
        }

        Assert.Equal(10, kept.Distinct().Count());
        Assert.Throws<ObjectDisposedException>(() => kept[0].Results.SetText("late"));
        Assert.Throws<ObjectDisposedException>(() => kept[0].Parameters.IsNull);
    }

    /// <summary>The memory stands for a write that has passed its check when the handler ends.</summary>
    [Theory]
    [InlineData("local")]
    [InlineData("remote")]
    public async Task The_memory_of_a_failed_handler_serves_no_other_call(string route)
    {
        List<ReadOnlyMemory<byte>> inUse = [];
        EchoCall failed = default;
        var server = new DelegateServer(untyped =>
        {
            var call = new EchoCall(untyped);
            call.Results.SetData(call.Params.Data);
            if (inUse.Count > 0)
            {
                return default;
            }

            inUse.AddRange(call.Params.Data.DangerousGetMemory(), call.Results.AsReader().Data.DangerousGetMemory());
            failed = call;
            throw new RpcException("no");
        });
        await using var pair = Pair.InMemory(server);
        using var bench = route == "local" ? new(Capability.Serve(server)) : pair.Client.Bootstrap<Bench.Client>();
        await Assert.ThrowsAsync<RpcException>(() => bench.Echo(Filled(7, 100)).WhenDoneAsync());
        for (var n = 0; n < 10; n++)
        {
            await bench.Echo(Filled(8, 100)).WhenDoneAsync();
        }

        Assert.All(inUse, memory => Assert.Equal(Filled(7, 100), memory.ToArray()));
        Assert.Throws<ObjectDisposedException>(() => failed.Params.Data.Length);
        Assert.Throws<ObjectDisposedException>(() => failed.Results.SetData("late"u8));
    }

    [Fact]
    public async Task A_sent_request_belongs_to_its_answer()
    {
        using var bench = Bench.Client.Serve(new BenchServer());
        var request = bench.EchoRequest();
        request.Params.SetData("tea"u8);
        using var answer = request.Send();
        request.Dispose();
        Assert.Throws<ObjectDisposedException>(() => request.Send());
        Assert.Equal("tea"u8.ToArray(), (await answer).Data.ToArray());
    }

    [Fact]
    public async Task An_exception_after_a_tail_call_is_reported()
    {
        var (thrown, reported) = (new IOException(), new TaskCompletionSource());
        using var stop = new CancellationTokenSource();
        var watching = CleanupFailures.WatchAsync(failure => _ = failure == thrown && reported.TrySetResult(), stop.Token);
        using var backend = Capability.Serve(new DelegateServer(static _ => default));
        using var front = Capability.Serve(
            new DelegateServer(call =>
            {
                call.TailCall(backend.NewRequest(1, 1));
                Assert.Throws<InvalidOperationException>(() => call.TailCall(backend.NewRequest(1, 1)));
                throw thrown;
            })
        );
        await front.NewRequest(1, 1).Send().WhenDoneAsync();
        Assert.True(reported.Task.IsCompleted);
        await stop.CancelAsync();
        await watching;
    }

    [Fact]
    public void A_call_that_an_interceptor_has_seen_serves_no_other()
    {
        HashSet<CallContext> seen = [];
        using var plain = Bench.Client.Serve(new BenchServer());
        using var bench = plain.Intercept(
            (call, next) =>
            {
                Assert.True(seen.Add(call));
                return next();
            }
        );
        for (var n = 0UL; n < 10; n++)
        {
            bench.Ping(n).Dispose();
        }

        Assert.Equal(10, seen.Count);
    }

    [Theory]
    [InlineData("local")]
    [InlineData("remote")]
    public async Task Disposing_a_streaming_request_after_it_was_sent_has_no_effect(string hops)
    {
        await using var route = new Route(hops);
        using (var request = route.Upload.AppendRequest())
        {
            var parameters = request.Params;
            parameters.Waits = true;
            await request.SendAsync();
        }

        await Eventually.TrueAsync(() => route.Store.TakeLog() == "0: append 0\n");
        route.Store.Proceed();
        Assert.Equal(1u, await route.Upload.Finish(1, Act.Succeed, false).ThenAsync(static results => results.Chunks));
    }

    private static byte[] Filled(byte value, int bytes) => [.. Enumerable.Repeat(value, bytes)];
}
