namespace Wetware.Rpc.Tests.Streams;

/// <summary>The generated sink, which turns a stream into one <c>await foreach</c>.</summary>
public sealed class SinkTests : IAsyncDisposable
{
    private readonly CancellationTokenSource _limit = new(TimeSpan.FromSeconds(60));
    private readonly List<uint> _read = [];
    private readonly List<Feed.Client> _clients = [];
    private Pair? _pair;

    public static TheoryData<string> Places => ["local", "remote", "intercepted"];

    public async ValueTask DisposeAsync()
    {
        _clients.ForEach(static client => client.Dispose());
        _limit.Dispose();
        await (_pair?.DisposeAsync() ?? default);
    }

    [Theory]
    [MemberData(nameof(Places))]
    public async Task All_items_arrive_if_the_sender_returns_without_waiting_for_them(string place)
    {
        await ReadAsync(Serve(place, PushAsync), 5000);
        Assert.Equal(Enumerable.Range(0, 5000).Select(static n => (uint)n), _read);
    }

    [Theory]
    [MemberData(nameof(Places))]
    public async Task A_sender_may_go_on_after_its_call_has_returned_and_signal_its_end(string place)
    {
        var kept = new TaskCompletionSource<Items.Client>();
        var reading = ReadAsync(Serve(place, (sink, _, _) => Task.FromResult(kept.TrySetResult(sink.AddRef()))), 0);
        using (var sink = await kept.Task)
        {
            await PushAsync(sink, 200, _limit.Token);
            await sink.Done(_limit.Token).WhenDoneAsync();
            Assert.False(reading.IsCompleted);
        }

        await reading;
        Assert.Equal(200, _read.Count);
    }

    [Theory]
    [MemberData(nameof(Places))]
    public async Task The_error_of_the_sender_follows_its_items(string place)
    {
        var feed = Serve(place, static async (sink, count, stop) =>
        {
            await PushAsync(sink, count, stop);
            throw new RpcException("the sensor is broken");
        });
        Assert.Equal("the sensor is broken", (await Assert.ThrowsAsync<RpcException>(() => ReadAsync(feed, 3))).Message);
        Assert.Equal([0u, 1u, 2u], _read);
    }

    [Theory]
    [InlineData("remote")]
    [InlineData("intercepted")]
    public async Task A_lost_connection_is_not_the_end_of_the_stream(string place)
    {
        var kept = new TaskCompletionSource<Items.Client>();
        var feed = Serve(place, (sink, _, _) => Task.FromResult(kept.TrySetResult(sink.AddRef())));
        Task? returned = null;
        var items = Items.Client.ReadPushAsync(
            sink =>
            {
                var answer = feed.Send(sink, 0);
                returned = answer.AsTask();
                return answer;
            },
            static push => push.N,
            _limit.Token
        );
        var reading = items.ToListAsync().AsTask();
        using var sink = await kept.Task;
        await returned!;
        await _pair!.Server.DisposeAsync();
        Assert.Equal(RpcErrorType.Disconnected, (await Assert.ThrowsAsync<RpcException>(() => reading)).Type);
    }

    [Theory]
    [MemberData(nameof(Places))]
    public async Task A_call_that_the_sink_cannot_read_fails_the_sequence(string place)
    {
        var feed = Serve(place, static (sink, _, stop) => Task.WhenAny(sink.Complain("no", stop).WhenDoneAsync()));
        var error = await Assert.ThrowsAsync<RpcException>(() => ReadAsync(feed, 0));
        Assert.Contains("Items/complain", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Places))]
    public async Task The_reader_gets_the_exception_of_its_selector(string place)
    {
        var feed = Serve(place, PushAsync);
        var items = Items.Client.ReadPushAsync(sink => feed.Send(sink, 3), static push => 1 / (1 - (int)push.N), _limit.Token);
        await Assert.ThrowsAsync<DivideByZeroException>(() => items.ToListAsync().AsTask());
    }

    [Theory]
    [MemberData(nameof(Places))]
    public async Task Leaving_the_loop_stops_the_sender_and_releases_the_sink(string place)
    {
        var sending = new TaskCompletionSource<Task>();
        var feed = Serve(place, (sink, count, stop) =>
        {
            sending.SetResult(PushAsync(sink, count, stop));
            return sending.Task.Unwrap();
        });
        var items = Items.Client.ReadPushAsync(sink => feed.Send(sink, uint.MaxValue), static push => push.N, _limit.Token);
        Assert.Equal(0u, await items.FirstAsync());
        Assert.True(
            await Record.ExceptionAsync(() => sending.Task.Unwrap().WaitAsync(_limit.Token)) is RpcException or OperationCanceledException
        );
        Assert.False(_limit.IsCancellationRequested);
        _clients.ForEach(static client => client.Dispose());
        await Idle.Async(_pair is null ? [] : [_pair.Client, _pair.Server]);
    }

    [Theory]
    [MemberData(nameof(Places))]
    public async Task The_token_stops_a_reader_that_waits(string place)
    {
        var reading = ReadAsync(Serve(place, static (_, _, stop) => Task.Delay(Timeout.Infinite, stop)), 0);
        await _limit.CancelAsync();
        Assert.Equal(_limit.Token, (await Assert.ThrowsAnyAsync<OperationCanceledException>(() => reading)).CancellationToken);
    }

    private static async Task PushAsync(Items.Client sink, uint count, CancellationToken stop)
    {
        for (var n = 0u; n < count; n++)
        {
            await sink.PushAsync(n, stop);
        }
    }

    private async Task ReadAsync(Feed.Client feed, uint count)
    {
        await foreach (var n in Items.Client.ReadPushAsync(sink => feed.Send(sink, count), static push => push.N, _limit.Token))
        {
            _read.Add(n);
        }
    }

    private Feed.Client Serve(string place, Func<Items.Client, uint, CancellationToken, Task> send)
    {
        var server = new FeedServer(send);
        _pair = place == "local" ? null : Pair.InMemory(server);
        _clients.Add(_pair?.Client.Bootstrap<Feed.Client>() ?? Feed.Client.Serve(server));
        if (place == "intercepted")
        {
            _clients.Add(_clients[0].Intercept(static (_, next) => next()));
        }

        return _clients[^1];
    }

    private sealed class FeedServer(Func<Items.Client, uint, CancellationToken, Task> send) : Feed.IServer
    {
        public ValueTask SendAsync(CallContext<Feed.SendParams.Reader, Feed.SendResults.Builder> call) =>
            new(send(call.Params.Sink, call.Params.Count, call.Cancellation));
    }
}
