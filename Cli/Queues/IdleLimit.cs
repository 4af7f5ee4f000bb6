using System.Runtime.CompilerServices;
using Wetware.Cli.Connections;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.Cli.Queues;

/// <summary>Ends a consumer whose queue stays empty.</summary>
internal static class IdleLimit
{
    /// <summary>
    /// How much longer to wait if the queue has leased messages but no ready ones, because one might be on its way to this consumer. The
    /// time is short, because the leases might belong to other consumers.
    /// </summary>
    private static readonly TimeSpan s_delivery = TimeSpan.FromMilliseconds(250);

    /// <summary>Consumes a queue, and ends when no message has arrived for the time <c>wait</c>.</summary>
    /// <param name="queue">The queue.</param>
    /// <param name="options">How to consume it.</param>
    /// <param name="wait">The idle time after which to end.</param>
    /// <param name="timeout">
    /// How much longer to wait if the queue has ready messages after <c>wait</c>. The queue is then not idle, and the lease request is only
    /// slow.
    /// </param>
    /// <param name="stop">Interrupts the wait.</param>
    public static async IAsyncEnumerable<Lease> ConsumeAsync(
        PartitionedQueue queue,
        ConsumeOptions options,
        TimeSpan wait,
        TimeSpan timeout,
        [EnumeratorCancellation] CancellationToken stop
    )
    {
        using var idle = CancellationTokenSource.CreateLinkedTokenSource(stop);
        await using var leases = queue.ConsumeAsync(options, idle.Token).GetAsyncEnumerator(idle.Token);
        while (true)
        {
            var next = leases.MoveNextAsync().AsTask();
            try
            {
                if (
                    !await EndsAsync(next, wait).ConfigureAwait(false)
                    && await HasWorkAsync(queue, timeout, stop).ConfigureAwait(false) is var (ready, leased)
                )
                {
                    await EndsAsync(
                            next,
                            ready ? timeout
                                : leased ? s_delivery
                                : TimeSpan.Zero
                        )
                        .ConfigureAwait(false);
                }
            }
            finally
            {
                // An async enumerator cannot be disposed while MoveNextAsync is pending, so cancel that call and wait for it.
                if (!next.IsCompleted)
                {
                    await idle.CancelAsync().ConfigureAwait(false);
                    await ((Task)next).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                }
            }

            stop.ThrowIfCancellationRequested();
            if ((idle.IsCancellationRequested && !next.IsCompletedSuccessfully) || !await next.ConfigureAwait(false))
            {
                yield break;
            }

            yield return leases.Current;
        }
    }

    private static async Task<bool> EndsAsync(Task task, TimeSpan time)
    {
        await task.WaitAsync(time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return task.IsCompleted;
    }

    private static async Task<(bool Ready, bool Leased)> HasWorkAsync(PartitionedQueue queue, TimeSpan timeout, CancellationToken stop)
    {
        try
        {
            var all = await Task.WhenAll(queue.Partitions.Select(part => RequestTimeout.WithinAsync(timeout, part.StatsAsync, stop)))
                .ConfigureAwait(false);
            return (all.Any(static stats => stats.Ready > 0), all.Any(static stats => stats.Leased > 0));
        }
        catch (WetwareException denial) when (denial.Reason == FailureReason.Denied)
        {
            return (false, true);
        }
    }
}
