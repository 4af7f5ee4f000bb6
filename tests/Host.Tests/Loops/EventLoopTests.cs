using Wetware.Host.Platform.Loops;

namespace Wetware.Host.Tests.Loops;

public class EventLoopTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task A_turn_has_one_time_on_whichever_thread_it_runs(int callerTurnsMax)
    {
        using var loop = new EventLoop<Action>("test", new Calls(), TimeSpan.FromMilliseconds(10), new RacingClock(), 1, callerTurnsMax);
        loop.Start();

        var first = await ReadTwiceAsync();
        var between = loop.Now;
        var second = await ReadTwiceAsync();

        Assert.Equal(first.Before, first.After);
        Assert.Equal(second.Before, second.After);
        Assert.InRange(between, first.After + 1, second.Before - 1);

        Task<(long Before, long After)> ReadTwiceAsync()
        {
            var read = new TaskCompletionSource<(long, long)>(TaskCreationOptions.RunContinuationsAsynchronously);
            Assert.True(loop.Post(() => read.SetResult((loop.Now, loop.Now))));
            return read.Task;
        }
    }

    /// <summary>Advances at each reading.</summary>
    private sealed class RacingClock : TimeProvider
    {
        private long _readings;

        public override long TimestampFrequency => 1_000;

        public override long GetTimestamp() => Interlocked.Increment(ref _readings);
    }

    private sealed class Calls : ILoopBody<Action>
    {
        public void Turn(List<Action> arrived, bool isTick) => arrived.ForEach(static call => call());

        public void End(List<Action> rest, Exception? failure) { }
    }
}
