using Wetware.Rpc.Tests.Generated;

namespace Wetware.Rpc.Tests;

public sealed class CallPaceTests
{
    [Theory]
    [InlineData(Receiver.Thread)]
    [InlineData(Receiver.Poller)]
    [InlineData(Receiver.Pool)]
    [Long]
    public async Task Calls_that_fail_wait_and_are_all_answered(Receiver receiver)
    {
        var pauses = 0;
        var pace = new CallPace(100, new StoppedClock()) { MayPause = () => Interlocked.Increment(ref pauses) > 0 };
        await using var pair = await Pair.TlsAsync(new WorkerServer(), receiver, pace);
        using var worker = pair.Client.Bootstrap<Worker.Client>();
        await Task.WhenAll(Enumerable.Range(0, 500).Select(_ => worker.Open().WhenDoneAsync()));
        await Task.WhenAll(Enumerable.Range(0, 100).Select(_ => FailAsync()));
        Assert.Equal(0, pauses);
        for (var i = 0; i < 8; i++)
        {
            await FailAsync();
        }

        Assert.NotEqual(0, Volatile.Read(ref pauses));

        async Task FailAsync()
        {
            var failure = await Assert.ThrowsAsync<RpcException>(() =>
                worker.Fail((ushort)RpcErrorType.Failed, "on purpose").WhenDoneAsync()
            );
            Assert.Contains("on purpose", failure.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void A_peer_pays_once_for_many_open_calls()
    {
        var pace = new CallPace(1_000, new StoppedClock());
        Assert.Equal(TimeSpan.Zero, pace.NextPause(open: 2_024, bytes: 1));
        Assert.Equal(TimeSpan.FromMilliseconds(100), pace.NextPause(open: 2_124, bytes: 1));
        Assert.False(pace.IsDue(open: 0));
        Assert.False(pace.IsDue(open: 2_124));
    }

    [Fact]
    public void A_large_call_on_the_pile_counts_as_many()
    {
        var pace = new CallPace(1_000, new StoppedClock());
        Assert.Equal(TimeSpan.Zero, pace.NextPause(open: 2_024, bytes: 1 << 20));
        Assert.Equal(TimeSpan.FromMilliseconds(100), pace.NextPause(open: 2_025, bytes: (1 << 20) + (100 * 2048)));
    }

    [Fact]
    public void The_connections_of_a_peer_share_one_rate()
    {
        var first = new CallPace(1_000, new StoppedClock());
        Assert.Equal(TimeSpan.Zero, first.NextPause(open: 2_024, bytes: 1));
        Assert.Equal(TimeSpan.FromMilliseconds(100), new CallPace(first).NextPause(open: 1_124, bytes: 1));
    }

    [Theory]
    [InlineData(Receiver.Thread)]
    [InlineData(Receiver.Poller)]
    [InlineData(Receiver.Pool)]
    public async Task A_burst_of_calls_that_fail_pauses_after_every_few(Receiver receiver)
    {
        var pauses = 0;
        var pace = new CallPace(1_000, new StoppedClock()) { MayPause = () => Interlocked.Increment(ref pauses) > 0 };
        Assert.Equal(TimeSpan.Zero, new CallPace(pace).NextPause(open: 2_024, bytes: 1));
        await using var pair = await Pair.TlsAsync(new WorkerServer(), receiver, pace);
        using var worker = pair.Client.Bootstrap<Worker.Client>();
        await Task.WhenAll(
            from _ in Enumerable.Range(0, 24)
            select Assert.ThrowsAsync<RpcException>(() => worker.Fail((ushort)RpcErrorType.Failed, "on purpose").WhenDoneAsync())
        );
        Assert.InRange(pauses, 16, 24);
    }

    private sealed class StoppedClock : TimeProvider
    {
        public override long GetTimestamp() => 0;
    }
}
