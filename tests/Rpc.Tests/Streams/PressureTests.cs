using Wetware.Rpc.Flow;

namespace Wetware.Rpc.Tests.Streams;

using Bench = Wetware.Bench.Rpc.Generated.Bench;

/// <summary>The streams and calls of one connection need more memory than its peer gives it. They wait, and all end.</summary>
public sealed class PressureTests
{
    private const int Streams = 14;
    private const int ChunkBytes = 8 << 20;

    private readonly byte[] _chunk = new byte[ChunkBytes];
    private readonly TaskCompletionSource _disk = new();

    [Theory]
    [Medium]
    [InlineData("resolved")]
    [InlineData("pipelined")]
    [InlineData("intercepted")]
    [InlineData("shared")]
    public async Task Awaited_uploads_wait_for_a_slow_disk_and_other_calls_pass_them(string kind)
    {
        await using var pair = Pair.InMemory(new SlowDisk(_disk.Task));
        using var root = pair.Client.Bootstrap<Bench.Client>();
        using var intercepted = root.Intercept(static (_, next) => next());
        var opened = Enumerable
            .Range(0, kind == "shared" ? 1 : Streams)
            .Select(_ => (kind == "intercepted" ? intercepted : root).Next())
            .ToList();
        if (kind != "pipelined")
        {
            await Task.WhenAll(opened.Select(static answer => answer.Untyped.AsTask()));
        }

        var writes = Enumerable.Range(0, Streams).Select(i => WriteTwiceAsync(opened[i % opened.Count].Pipeline.Node)).ToArray();
        await root.Ping(1).WhenDoneAsync();
        Assert.DoesNotContain(writes, static write => write.IsCompleted);
        _disk.SetResult();
        await Task.WhenAll(writes);

        var totals = await Task.WhenAll(
            opened.Select(static answer => answer.Pipeline.Node.Done().ThenAsync(static done => (long)done.Calls))
        );
        Assert.Equal(2 * Streams, totals.Sum());
        opened.ForEach(static answer => answer.Dispose());
    }

    [Fact]
    [Medium]
    public async Task Awaited_uploads_wait_beside_plain_calls_that_fill_the_connection()
    {
        await using var pair = Pair.InMemory(new SlowDisk(_disk.Task));
        using var root = pair.Client.Bootstrap<Bench.Client>();
        var opened = Enumerable.Range(0, 8).Select(_ => root.Next()).ToList();
        await Task.WhenAll(opened.Select(static answer => answer.Untyped.AsTask()));
        var puts = Enumerable.Range(0, 7).Select(_ => root.Put(_chunk).WhenDoneAsync()).ToArray();
        var writes = opened.Select(answer => WriteTwiceAsync(answer.Pipeline.Node)).ToArray();
        await root.Ping(1).WhenDoneAsync();
        _disk.SetResult();
        await Task.WhenAll([.. puts, .. writes]);
        foreach (var answer in opened)
        {
            Assert.Equal(2u, await answer.Pipeline.Node.Done().ThenAsync(static done => done.Calls));
            answer.Dispose();
        }
    }

    [Fact]
    public async Task A_stream_keeps_its_window_when_its_promise_resolves()
    {
        var (opens, chunk) = (new TaskCompletionSource(), new byte[1 << 20]);
        await using var pair = Pair.InMemory(new SlowDisk(_disk.Task) { Opens = opens.Task });
        using var root = pair.Client.Bootstrap<Bench.Client>();
        using var opened = root.Next();
        await opened.Pipeline.Node.WriteAsync(chunk);
        opens.SetResult();
        await opened.Untyped.AsTask();

        var second = opened.Pipeline.Node.WriteAsync(chunk).AsTask();
        await root.Ping(1).WhenDoneAsync();
        Assert.False(second.IsCompleted);
        _disk.SetResult();
        await second;
        Assert.Equal(2u, await opened.Pipeline.Node.Done().ThenAsync(static done => done.Calls));
    }

    [Theory]
    [Medium]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_chunk_that_waits_is_neither_overtaken_nor_forgotten(bool loses)
    {
        await using var pair = Pair.InMemory(new SlowDisk(_disk.Task));
        using var root = pair.Client.Bootstrap<Bench.Client>();
        List<Bench.Client> uploads = [];
        List<Task> writes = [];
        for (var i = 0; i < 8; i++)
        {
            uploads.Add(await root.Next().ThenAsync(static next => next.Node.AddRef()));
            writes.Add(uploads[i].WriteAsync(_chunk).AsTask());
        }

        if (loses)
        {
            pair.Server.Dispose();
            // Six chunks fit on the connection.
            foreach (var write in writes[6..])
            {
                Assert.Equal(RpcErrorType.Disconnected, (await Assert.ThrowsAsync<RpcException>(() => write)).Type);
            }
        }
        else
        {
            var done = uploads[^1].Done().ThenAsync(static done => done.Calls);
            _disk.SetResult();
            Assert.Equal(1u, await done);
            await Task.WhenAll(writes);
        }

        uploads.ForEach(static upload => upload.Dispose());
    }

    [Fact]
    public async Task A_call_that_the_running_calls_need_starts_and_a_flood_is_still_refused()
    {
        var serving = new RpcOptions
        {
            InboundCallBytesMax = 50_000,
            WaitingCallBytesMax = 100_000,
            StallMax = TimeSpan.FromMilliseconds(10),
        };
        await using var pair = Pair.InMemory(new SlowDisk(_disk.Task), new() { FlowControl = static () => new FixedWindow(1) }, serving);
        using var root = pair.Client.Bootstrap<Bench.Client>();
        var puts = Enumerable.Range(0, 8).Select(_ => root.Put(_chunk.AsSpan(0, 8000)).WhenDoneAsync()).ToArray();
        await root.Ping(1).WhenDoneAsync();

        var flood = Enumerable.Range(0, 20).Select(_ => root.Put(_chunk.AsSpan(0, 8000)).WhenDoneAsync()).ToArray();
        Assert.Equal(RpcErrorType.Overloaded, (await Assert.ThrowsAsync<RpcException>(() => flood[^1])).Type);
        _disk.SetResult();
        await Task.WhenAll(puts);
        await flood[0];
        await Assert.ThrowsAsync<RpcException>(() => Task.WhenAll(flood));
    }

    private async Task WriteTwiceAsync(Bench.Client upload)
    {
        await upload.WriteAsync(_chunk);
        await upload.WriteAsync(_chunk);
    }

    private sealed class SlowDisk(Task ready) : Bench.IServer
    {
        private ulong _calls;

        public Task Opens { get; init; } = Task.CompletedTask;

        public ValueTask PingAsync(CallContext<Bench.PingParams.Reader, Bench.PingResults.Builder> call) => default;

        public async ValueTask NextAsync(CallContext<Bench.NextParams.Reader, Bench.NextResults.Builder> call)
        {
            await Opens;
            using var node = Bench.Client.Serve(new SlowDisk(ready));
            call.Results.SetNode(node);
        }

        public async ValueTask WriteAsync(CallContext<Bench.WriteParams.Reader, StreamResult.Builder> call)
        {
            await ready.WaitAsync(call.Cancellation);
            _calls++;
        }

        public ValueTask PutAsync(CallContext<Bench.PutParams.Reader, Bench.PutResults.Builder> call) => new(ready);

        public ValueTask DoneAsync(CallContext<Bench.DoneParams.Reader, Bench.DoneResults.Builder> call)
        {
            call.Results.Calls = _calls;
            return default;
        }
    }
}
