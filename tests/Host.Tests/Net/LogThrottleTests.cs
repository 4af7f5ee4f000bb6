using Microsoft.Extensions.Time.Testing;
using Wetware.Host.Platform.Net;

namespace Wetware.Host.Tests.Net;

/// <summary>Other hosts can cause warnings, for example with refused connections. They must not fill the log.</summary>
public class LogThrottleTests
{
    [Fact]
    public void A_flood_makes_a_few_lines_and_then_one_from_time_to_time()
    {
        var time = new FakeTimeProvider();
        var throttle = new LogThrottle(linesAtOnce: 20, secondsEach: 10, time);
        var lines = 0;
        for (var second = 0; second < 60; second++)
        {
            for (var i = 0; i < 1_000; i++)
            {
                lines += throttle.TryTake(out _) ? 1 : 0;
            }

            time.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.Equal(20 + 5, lines);
        time.Advance(TimeSpan.FromSeconds(10));
        Assert.True(throttle.TryTake(out var leftOut));
        Assert.InRange(leftOut, 9_000, 10_000);
    }
}
