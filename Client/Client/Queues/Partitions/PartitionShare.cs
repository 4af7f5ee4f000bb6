namespace Wetware.Client;

/// <summary>Assigns a consumer its share of the partitions of a queue, while it is a member of the queue's <see cref="ConsumerGroup"/>.</summary>
internal static class PartitionShare
{
    /// <summary>Runs until the consumer stops. Does not throw, but fails the consumer.</summary>
    public static async Task KeepAsync(PartitionedQueue queue, Consumer consumer)
    {
        var stop = consumer.Stopping;
        for (var retry = Outages.NewRetry(); !stop.IsCancellationRequested; )
        {
            try
            {
                if (StallOf(consumer) is (true, var changed))
                {
                    await changed.WaitAsync(stop).ConfigureAwait(false);
                }
                else
                {
                    await ShareAsync(queue, consumer).ConfigureAwait(false);
                }
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                return;
            }
            catch (Exception failure)
            {
                if (consumer.WaitsOut(failure, areAllDown: true))
                {
                    await retry.DelayAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                }
                else
                {
                    consumer.Fail(failure);
                }
            }
        }
    }

    /// <summary>Stalled handlers leave their partitions to the other consumers, until one of them returns. A loop keeps its share.</summary>
    private static (bool IsStalled, Task Changed) StallOf(Consumer consumer)
    {
        var (isStalled, changed) = consumer.Stall;
        return (isStalled && !consumer.Settings.IsLoop, changed);
    }

    private static async Task ShareAsync(PartitionedQueue queue, Consumer consumer)
    {
        var members = queue.Join(consumer.Settings.Visibility);
        try
        {
            while (StallOf(consumer) is (false, var stallChanged))
            {
                var (place, count, membersChanged) = members.Read();
                consumer.Assign(place, count);
                var first = await Task.WhenAny(membersChanged, stallChanged).WaitAsync(consumer.Stopping).ConfigureAwait(false);
                await first.ConfigureAwait(false);
            }
        }
        finally
        {
            consumer.Assign(remainder: -1, divisor: 1);
            await members.DisposeAsync().ConfigureAwait(false);
        }
    }
}
