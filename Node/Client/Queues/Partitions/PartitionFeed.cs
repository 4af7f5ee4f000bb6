using Wetware.Core;
using Wetware.Core.Threading;

namespace Wetware.Client;

/// <summary>The leases of one consumer from one partition. A partition without a quorum must not hold up the others.</summary>
internal sealed class PartitionFeed(MessageQueue partition, ConsumeOptions options, CancellationToken stop) : IAsyncDisposable
{
    /// <summary>
    /// How long the other partitions wait for this partition's lease command. After that, the command continues in the background.
    /// </summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private readonly CancellationTokenSource _rest = CancellationTokenSource.CreateLinkedTokenSource(stop);
    private readonly Retry _retry = new(Patience);
    private readonly LeaseSource _source = new(partition, options);

    /// <summary>Completes when the consumer should lease from this partition again.</summary>
    public Task Due { get; private set; } = Task.CompletedTask;

    /// <summary>Why the partition's Raft group has not answered for a long time; null if it answers.</summary>
    public WetwareException? Outage { get; private set; }

    /// <summary>Leases the messages that are ready.</summary>
    /// <returns>The leases; null if there are none yet. Leases that the caller does not take are returned to the queue later.</returns>
    public async Task<PrefetchedLeases?> NextBatchAsync()
    {
        try
        {
            await Due.ConfigureAwait(false);
        }
        catch (WetwareException failure)
            when (failure.Reason
                    is FailureReason.Unavailable
                        or FailureReason.OutcomeUnknown
                        or FailureReason.TimedOut
                        or FailureReason.Storage
            )
        {
            (Outage, Due) = (failure, LeaseAsync(after: _retry.DelayAsync(_rest.Token)));
            return null;
        }

        Outage = null;
        if (_source.Waiting.Count == 0)
        {
            Due = LeaseAsync(after: Task.CompletedTask);
            await Due.WaitAsync(Patience, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!Due.IsCompletedSuccessfully)
            {
                return null;
            }
        }

        Due = _source.Waiting.Count > 0 ? Task.CompletedTask : partition.RestAsync(_rest.Token).AsTask();
        return _source.Waiting;
    }

    /// <summary>
    /// Stops the feed. A lease command in flight is not cancelled, because that would cost its messages an attempt. They are given back
    /// when the reply arrives.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        await _rest.CancelAsync().ConfigureAwait(false);
        await Due.WaitAsync(Patience, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var releasing = ReleaseAsync();
        await (Due.IsCompleted ? releasing : Task.CompletedTask).ConfigureAwait(false);
    }

    private async Task LeaseAsync(Task after)
    {
        await after.ConfigureAwait(false);
        _rest.Token.ThrowIfCancellationRequested();
        await _source.FillAsync(stop).ConfigureAwait(false);
    }

    private async Task ReleaseAsync()
    {
        await Due.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _rest.Dispose();
        _source.Dispose();
        await _source.Waiting.ReleaseAsync().ConfigureAwait(false);
    }
}
