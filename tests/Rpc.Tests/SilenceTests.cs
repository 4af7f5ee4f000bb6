using Wetware.Core.Threading;
using Wetware.Rpc.Link;
using Wetware.Rpc.Transport;

namespace Wetware.Rpc.Tests;

/// <summary>Peers that answer late or not at all.</summary>
public class SilenceTests
{
    /// <summary>The interval is so long that only the checks in the tests count.</summary>
    private static readonly RpcOptions s_watched = RpcOptions.Default with { SilenceMax = TimeSpan.FromHours(1) };

    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task A_call_to_a_peer_that_is_frozen_ends_with_the_connection()
    {
        await using var peer = await ScriptedPeer.StartAsync(null, s_watched);
        using var bench = peer.Connection.Bootstrap<Bench.Rpc.Generated.Bench.Client>();
        using var answer = bench.Ping(1);
        for (var looks = 0; looks < SilenceWatch.LooksMax; looks++)
        {
            Assert.False(peer.Connection.Closed.IsCompleted);
            peer.Connection.Silence!.Look();
        }

        var reason = await peer.Connection.Closed.WaitAsync(s_patience, TestContext.Current.CancellationToken);
        Assert.Equal(CloseKind.Silent, reason.Kind);
        var failure = await Assert.ThrowsAsync<RpcException>(async () => await answer);
        Assert.Equal(RpcErrorType.Disconnected, failure.Type);
    }

    [Fact]
    public async Task A_call_that_takes_long_goes_on_while_its_peer_lives()
    {
        var server = new LateServer();
        await using var pair = Pair.InMemory(server, s_watched);
        using var bench = pair.Client.Bootstrap();
        using var request = bench.NewRequest(1, 1).Send();
        for (var looks = 0; looks < 5 * SilenceWatch.LooksMax; looks++)
        {
            pair.Client.Silence!.Look();
            // This round trip is a barrier: the watch's own probe was sent earlier, so it has been answered by then.
            using var there = pair.Client.Bootstrap();
            await there.WhenSettledAsync().WaitAsync(s_patience, TestContext.Current.CancellationToken);
        }

        Assert.False(pair.Client.Closed.IsCompleted);
        await server.AnswerAsync([1]);
        _ = await request;
    }

    [Fact]
    public async Task A_subscriber_notices_a_frozen_server_by_default()
    {
        Assert.NotNull(RpcOptions.Default.SilenceMax);
        await using var peer = await ScriptedPeer.StartAsync(null, s_watched);
        await PassCallbackAsync(peer, isKept: true);

        // The receiving thread may still be writing, which is a sign of life. So the number of checks is not fixed here.
        using var patience = new CancellationTokenSource(s_patience);
        while (peer.Connection.CloseReason is null && !patience.IsCancellationRequested)
        {
            peer.Connection.Silence!.Look();
            await Task.Yield();
        }

        Assert.Equal(CloseKind.Silent, peer.Connection.CloseReason?.Kind);
    }

    [Fact]
    public async Task A_server_that_has_released_the_callback_may_be_silent()
    {
        await using var peer = await ScriptedPeer.StartAsync(null, s_watched);
        await PassCallbackAsync(peer, isKept: false);
        for (var looks = 0; looks < 5 * SilenceWatch.LooksMax; looks++)
        {
            peer.Connection.Silence!.Look();
        }

        Assert.Null(peer.Connection.CloseReason);
    }

    [Fact]
    public async Task A_peer_that_owes_nothing_may_be_silent()
    {
        await using var peer = await ScriptedPeer.StartAsync(null, s_watched);
        for (var looks = 0; looks < 5 * SilenceWatch.LooksMax; looks++)
        {
            peer.Connection.Silence!.Look();
        }

        Assert.False(peer.Connection.Closed.IsCompleted);
    }

    [Fact]
    public async Task A_transport_that_starts_slowly_is_not_used_before_it_has_started()
    {
        var hasty = RpcOptions.Default with { SilenceMax = TimeSpan.FromMilliseconds(20) };

        // The transport's start blocks until a second connection with the same SilenceMax has been closed for silence.
        var transport = new SlowTransport(() =>
        {
            using var witness = RpcConnection.Start(Transports.InMemory().One, hasty);
            using var unanswered = witness.Bootstrap();
            Assert.True(witness.Closed.Wait(s_patience));
        });
        using var connection = RpcConnection.Start(transport, hasty);

        Assert.True(await transport.HadStartedAtFirstFlush.Task.WaitAsync(s_patience, TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task An_exception_on_the_timer_ends_only_its_connection_and_says_why()
    {
        await using var other = Pair.InMemory(new LateServer(), s_watched);
        await using var connection = RpcConnection.Start(
            new FaultyTransport(),
            RpcOptions.Default with
            {
                SilenceMax = TimeSpan.FromMilliseconds(20),
            }
        );

        var reason = await connection.Closed.WaitAsync(s_patience, TestContext.Current.CancellationToken);
        Assert.Equal(CloseKind.Fault, reason.Kind);
        Assert.Contains("a bug in the transport", reason.Text, StringComparison.Ordinal);
        Assert.Null(other.Client.CloseReason);
    }

    [Fact]
    public void A_connection_can_end_before_its_checks_start()
    {
        var watch = new SilenceWatch(TimeSpan.FromHours(1), Guard.Unowned, static () => default, static () => { }, static () => { });
        watch.Dispose();
        Assert.Null(Record.Exception(watch.Start));
    }

    private static async Task PassCallbackAsync(ScriptedPeer peer, bool isKept)
    {
        using var worker = peer.Connection.Bootstrap<Generated.Worker.Client>();
        using var callback = Generated.Counter.Client.Serve(new CounterServer());
        using var subscribed = worker.Hold(callback);
        await peer.SendAsync(message => message.InitReturn().InitResults());
        await peer.SendAsync(message =>
        {
            var returned = message.InitReturn();
            returned.AnswerId = 1;
            returned.ReleaseParamCaps = !isKept;
            returned.InitResults();
        });
        await subscribed;
    }

    /// <summary>A transport that throws on a flush, and never reports that it has stopped.</summary>
    private sealed class FaultyTransport : FrameTransport
    {
        public override string Peer => "a peer";

        internal override void Start(ITransportSink sink) { }

        internal override void Flush() => throw new InvalidOperationException("a bug in the transport");

        internal override void Close() { }
    }

    private sealed class SlowTransport(Action starting) : FrameTransport
    {
        private volatile bool _hasStarted;

        public TaskCompletionSource<bool> HadStartedAtFirstFlush { get; } = new();

        public override string Peer => "a slow peer";

        internal override void Start(ITransportSink sink)
        {
            starting();
            _hasStarted = true;
        }

        internal override void Flush() => HadStartedAtFirstFlush.TrySetResult(_hasStarted);

        internal override void Close() => HasStopped();
    }
}
