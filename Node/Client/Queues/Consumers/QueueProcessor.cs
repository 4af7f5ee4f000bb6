using System.Diagnostics;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// Leases messages for a <see cref="HandlerPool"/> whenever the pool has capacity, and retries through outages, until the consumer stops.
/// </summary>
internal static class QueueProcessor
{
    private static readonly TimeSpan s_outagePause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan s_outagePauseMax = TimeSpan.FromSeconds(5);

    /// <summary>Processes the messages of a queue.</summary>
    public static Task RunAsync(
        MessageQueue queue,
        Func<QueueMessage, CancellationToken, ValueTask> handler,
        HandlerOptions options,
        CancellationToken stop
    )
    {
        Validate(handler, options);
        return RunAsync(new(handler, options, queue.Binding.Commands.Session.Owner, stop), pool => FeedAsync(queue, pool));
    }

    /// <summary>Processes the messages of this consumer's share of some partitions.</summary>
    public static Task RunAsync(
        PartitionedQueue queue,
        Func<QueueMessage, CancellationToken, ValueTask> handler,
        HandlerOptions options,
        CancellationToken stop
    )
    {
        Validate(handler, options);
        var owner = queue.Partitions[0].Binding.Commands.Session.Owner;
        return RunAsync(new(handler, options with { IsPartitioned = true }, owner, stop), pool => FeedAsync(queue, pool));
    }

    /// <summary>Whether a failure counts as an outage, which a consumer waits out however long it takes.</summary>
    public static bool IsOutage(WetwareException failure) =>
        failure.IsTransient || failure.Reason is FailureReason.OutcomeUnknown or FailureReason.Storage;

    /// <summary>The pauses between the attempts during an outage.</summary>
    public static Retry OutageRetry() => new(s_outagePause) { DelayMax = s_outagePauseMax };

    private static void Validate(Func<QueueMessage, CancellationToken, ValueTask> handler, HandlerOptions options)
    {
        ArgumentNullException.ThrowIfNull(handler);
        options.Validate();
    }

    private static async Task RunAsync(HandlerPool pool, Func<HandlerPool, Task> feed)
    {
        // Messages do not belong to the trace of the caller.
        Activity.Current = null;
        using (pool)
        {
            try
            {
                for (var retry = OutageRetry(); !pool.IsStopping; )
                {
                    try
                    {
                        await feed(pool).ConfigureAwait(false);
                    }
                    catch (WetwareException failure) when (IsOutage(failure))
                    {
                        pool.ReportOutage(failure);
                        await retry.DelayAsync(pool.Stopping).ConfigureAwait(false);
                    }
                }
            }
            catch (OperationCanceledException) when (pool.IsStopping)
            {
                // The consumer was told to stop, which is the normal way for it to end.
            }
            finally
            {
                await pool.DrainAsync().ConfigureAwait(false);
            }
        }
    }

    private static async Task FeedAsync(MessageQueue queue, HandlerPool pool)
    {
        using var feed = new LeaseFeed(queue, pool);
        await feed.RunAsync().ConfigureAwait(false);
    }

    private static async Task FeedAsync(PartitionedQueue queue, HandlerPool pool)
    {
        int? count = pool.Options.FixedPrefetch is { } prefetch
            ? Math.Min(pool.Options.Concurrency + prefetch, QueueLimits.LeaseCountMax)
            : null;
        var options = new ConsumeOptions
        {
            Visibility = pool.Options.Visibility,
            FixedPrefetch = count,
            OnError = pool.Report,
            Sharing = count == 1 ? LeaseSharing.Batch : LeaseSharing.Idle,
        };
        while (pool.RoomBeside(asked: 0) == 0 && !pool.IsStopping)
        {
            await pool.ChangedAsync().ConfigureAwait(false);
        }

        // Count as started at once: a consumer that is assigned no partitions never asks for messages.
        pool.HasLeased = true;
        await foreach (var lease in queue.ConsumeAsync(options, pool.Stopping).ConfigureAwait(false))
        {
            if (lease.IsAlone)
            {
                await pool.WaitIdleAsync(options.Visibility, pool.Stopping).ConfigureAwait(false);
            }

            pool.Add(lease);
            if (lease.IsAlone)
            {
                await pool.WaitIdleAsync(options.Visibility, pool.Stopping).ConfigureAwait(false);
            }

            while (pool.RoomBeside(asked: 0) == 0 && !pool.IsStopping)
            {
                if (pool.IsStalled)
                {
                    // All handlers are stalled. Leave, so that the other consumers take these partitions until a handler returns.
                    return;
                }

                await pool.ChangedAsync().ConfigureAwait(false);
            }

            pool.Stopping.ThrowIfCancellationRequested();
        }
    }
}
