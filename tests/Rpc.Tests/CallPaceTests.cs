using System.Diagnostics;
using Wetware.Rpc.Tests.Generated;

namespace Wetware.Rpc.Tests;

public sealed class CallPaceTests
{
    [Theory]
    [InlineData(Receiver.Thread)]
    [InlineData(Receiver.Poller)]
    [InlineData(Receiver.Pool)]
    public async Task Calls_that_fail_wait_and_are_all_answered(Receiver receiver)
    {
        var pauses = 0;
        var pace = new CallPace(100, new StoppedClock()) { MayPause = () => Interlocked.Increment(ref pauses) > 0 };
        await using var pair = await Pair.TlsAsync(new WorkerServer(), receiver, pace);
        using var worker = pair.Client.Bootstrap<Worker.Client>();
        await Task.WhenAll(Enumerable.Range(0, 500).Select(_ => worker.Open().WhenDoneAsync()));
        await Task.WhenAll(Enumerable.Range(0, 100).Select(_ => FailAsync()));
        Assert.Equal(0, pauses);
        var since = Stopwatch.GetTimestamp();
        for (var i = 0; i < 8; i++)
        {
            await FailAsync();
        }

        Assert.InRange(Stopwatch.GetElapsedTime(since).TotalMilliseconds, 100, double.MaxValue);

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
        Assert.Equal(TimeSpan.Zero, pace.NextPause(open: 2_024));
        Assert.Equal(TimeSpan.FromMilliseconds(100), pace.NextPause(open: 2_124));
        Assert.Equal(TimeSpan.Zero, pace.NextPause(open: 0));
        Assert.Equal(TimeSpan.Zero, pace.NextPause(open: 2_124));
    }

    private sealed class StoppedClock : TimeProvider
    {
        public override long GetTimestamp() => 0;
    }
}
