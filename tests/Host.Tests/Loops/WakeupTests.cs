using Wetware.Host.Platform.Loops;

namespace Wetware.Host.Tests.Loops;

public sealed class WakeupTests
{
    [Fact]
    public async Task Two_threads_take_turns_and_lose_no_signal()
    {
        using Wakeup ping = new(),
            pong = new();
        var count = 0;
        var other = Task.Factory.StartNew(
            () => Play(ping, pong, 0),
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
        ping.Set();
        Play(pong, ping, 1);
        await other;
        Assert.Equal(2_000, count);

        void Play(Wakeup own, Wakeup next, int first)
        {
            for (var turn = first; turn < 2_000; turn += 2)
            {
                own.Wait();
                count += count == turn ? 1 : 0;
                next.Set();
            }
        }
    }
}
