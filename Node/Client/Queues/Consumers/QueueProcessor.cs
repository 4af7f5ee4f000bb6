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
    /// <summary>
    /// Once a lease command has returned no messages, the consumer assumes that it has caught up. For this many partly filled batches, it
    /// then waits for new messages before it leases again. That avoids committing an empty lease command after each batch, but costs a
    /// round trip if the consumer is in fact behind.
    /// </summary>
    private const int EarlyWaitsMax = 16;

    /// <summary>
    /// How long a lease command can continue after the consumer was told to stop. A cancelled command would leave its messages leased.
    /// </summary>
    private static readonly TimeSpan s_lastLeaseMax = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How often a busy consumer checks whether another consumer has taken the next message, when that message can only be leased by an
    /// idle consumer.
    /// </summary>
    private static readonly TimeSpan s_blockedPause = TimeSpan.FromSeconds(1);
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
        var count = Math.Min(options.Concurrency + options.Prefetch, QueueLimits.LeaseCountMax);

        // The pool prefetches nothing itself: prefetched messages wait in the PartitionFeed of their partition.
        var owner = queue.Partitions[0].Binding.Commands.Session.Owner;
        return RunAsync(new(handler, options with { Prefetch = 0 }, owner, stop), pool => FeedAsync(queue, pool, count));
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
        var visibility = pool.Options.Visibility;
        using var source = new LeaseSource(queue, new() { Visibility = visibility });
        using var late = new CancellationTokenSource();
        using var stopping = pool.Guard.Register(() => late.CancelAfter(s_lastLeaseMax), pool.Stopping);

        // A message that may have crashed its last consumer is leased only to a consumer that holds no others. The variable counts how long
        // such a message has blocked this consumer since one of the consumer's leases last ended.
        var blocked = TimeSpan.Zero;
        var earlyWaits = 0;
        while (!pool.IsStopping)
        {
            if (pool.Room is not (> 0 and var room))
            {
                await pool.ChangedAsync().ConfigureAwait(false);
                continue;
            }

            // After being blocked for a visibility timeout, lease as if idle, so that a hung handler cannot stop the queue.
            var sharing =
                pool.Capacity == 1 ? LeaseSharing.Batch
                : pool.Held == 0 || (blocked >= visibility && pool.CanStartAlone) ? LeaseSharing.Idle
                : LeaseSharing.Busy;
            var reply = await source.LeaseAsync(room, sharing, late.Token).ConfigureAwait(false);
            pool.HasLeased = true;
            Dispatch(source, reply, pool);
            if (reply.NeedsIdleConsumer)
            {
                var (held, pause) = (pool.Held, visibility < s_blockedPause ? visibility : s_blockedPause);
                await pool.WaitIdleAsync(pause, pool.Stopping).ConfigureAwait(false);
                blocked = pool.Held < held ? TimeSpan.Zero : blocked + pause;
                continue;
            }

            blocked = TimeSpan.Zero;
            if (reply.Messages.Count == 0)
            {
                earlyWaits = EarlyWaitsMax;
                await queue.RestAsync(pool.Stopping).ConfigureAwait(false);
            }
            else if (reply.Messages[0].IsAlone)
            {
                await pool.WaitIdleAsync(visibility, pool.Stopping).ConfigureAwait(false);
            }
            else if (reply.Messages.Count < room && earlyWaits > 0)
            {
                earlyWaits--;
                await queue.RestAsync(pool.Stopping).ConfigureAwait(false);
            }
        }
    }

    private static void Dispatch(LeaseSource source, LeasedBatch reply, HandlerPool pool)
    {
        for (var i = 0; i < reply.Messages.Count; i++)
        {
            pool.Add(source, reply.Messages[i]);
        }

        for (var i = 0; i < reply.Damaged.Count; i++)
        {
            pool.Report(reply.Damaged[i]);
        }
    }

    private static async Task FeedAsync(PartitionedQueue queue, HandlerPool pool, int count)
    {
        var options = new ConsumeOptions
        {
            Visibility = pool.Options.Visibility,
            Prefetch = count,
            OnError = pool.Report,
            Sharing = count == 1 ? LeaseSharing.Batch : LeaseSharing.Idle,
        };
        while (pool.IsStalled && !pool.IsStopping)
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

            while (pool.Room == 0 && !pool.IsStopping)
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
