using Wetware.AspNetCore.Dashboard;
using Wetware.Protocol.Queues;

namespace Wetware.Cli.Tests.Http;

/// <summary>The samples behind the charts of a queue.</summary>
public sealed class QueueHistoryTests
{
    [Fact]
    public void A_busy_queue_keeps_an_hour_an_idle_one_two_samples_and_a_new_one_starts_at_zero()
    {
        var history = new QueueHistory();
        var now = DateTimeOffset.UnixEpoch;
        history.Add([Queue("deleted", 1)], now);
        for (var i = 0UL; i < 1_000; i++)
        {
            now = now.AddSeconds(10);
            history.Add([Queue("busy", i), Queue("idle", 5)], now);
        }

        Assert.Equal(now.AddHours(-1).ToUnixTimeMilliseconds(), history.Of(Queue("busy", 999), now)[0].Time);
        Assert.Equal(2 + 1, history.Of(Queue("idle", 5), now).Length);
        Assert.Equal([0UL, 7UL], history.Of(Queue("deleted", 7), now).Select(static sample => sample.Published));
    }

    private static QueueInfo Queue(string name, ulong accepted) => new(default, name, default, new() { Accepted = accepted });
}
