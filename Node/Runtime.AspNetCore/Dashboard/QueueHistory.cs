using Wetware.AspNetCore.Requests;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Dashboard;

/// <summary>
/// Samples the counts of the queues, so that a page shows the last hour at once. The samples are in this process's memory, and so begin
/// with its start. Safe for concurrent use.
/// </summary>
internal sealed class QueueHistory
{
    /// <summary>The most queues with a history. A busy one takes 20 KB.</summary>
    private const int QueuesMax = 1024;

    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_length = TimeSpan.FromHours(1);

    private readonly Lock _gate = new();
    private Dictionary<string, List<Sample>> _queues = [];

    /// <summary>The history of a queue that the last listing lacked: it has begun with zeros since then.</summary>
    private Sample[] _unborn = [];

    /// <summary>The samples of a queue, the oldest first, and then its present counts.</summary>
    public Sample[] Of(QueueInfo queue, DateTimeOffset now)
    {
        lock (_gate)
        {
            return [.. _queues.GetValueOrDefault(queue.Name) ?? [.. _unborn], Sample.Of(queue, now)];
        }
    }

    public async Task RunAsync(Func<ServedNode?> current, CancellationToken stop)
    {
        for (var pause = s_interval / 10; !stop.IsCancellationRequested; )
        {
            await Task.Delay(pause, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            try
            {
                // A replica that catches up would show the work of its absence as a peak.
                if (current()?.Node is { Running.Groups: [{ IsReady: true }, ..] } node)
                {
                    Add(await QueueLister.ListStaleAsync(node.Session.Queues.Commands.Current, stop), DateTimeOffset.UtcNow);
                    pause = s_interval;
                }
            }
            catch (Exception failure) when (failure is WetwareException or ObjectDisposedException or OperationCanceledException)
            {
                // The chart shows the average over the missing samples. The node reports the outage itself.
            }
        }
    }

    public void Add(IEnumerable<QueueInfo> queues, DateTimeOffset now)
    {
        lock (_gate)
        {
            var before = _queues;
            _queues = [with(StringComparer.Ordinal)];
            foreach (var queue in queues.Take(QueuesMax))
            {
                var samples = _queues[queue.Name] = before.GetValueOrDefault(queue.Name) ?? [.. _unborn];
                if (queue.IsAvailable)
                {
                    Append(samples, Sample.Of(queue, now));
                }
            }

            _unborn = _queues.Count < QueuesMax ? [new() { Time = now.ToUnixTimeMilliseconds() }] : [];
        }
    }

    private static void Append(List<Sample> samples, Sample next)
    {
        // After the clock was set back, the later samples would never expire.
        samples.RemoveAll(one => one.Time >= next.Time);

        // An idle period needs only its two ends.
        if (samples is [.., var first, var last] && first with { Time = next.Time } == next && last with { Time = next.Time } == next)
        {
            samples.RemoveAt(samples.Count - 1);
        }

        samples.Add(next);
        while (samples is [_, var second, ..] && next.Time - second.Time >= s_length.TotalMilliseconds)
        {
            samples.RemoveAt(0);
        }
    }

    /// <summary>The totals of a queue's publishes, acks and failed attempts, and its open and dead messages, at a time in Unix milliseconds.</summary>
    public readonly record struct Sample(long Time, ulong Published, ulong Acked, ulong Failed, ulong Open, ulong Dead)
    {
        public static Sample Of(QueueInfo queue, DateTimeOffset time)
        {
            var stats = queue.Stats;
            return new(
                time.ToUnixTimeMilliseconds(),
                stats.Accepted,
                stats.Acked,
                stats.Nacked + stats.Expired,
                stats.Open,
                queue.DeadLetterCount
            );
        }
    }
}
