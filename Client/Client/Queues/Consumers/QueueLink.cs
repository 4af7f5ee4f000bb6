using System.Runtime.CompilerServices;
using Wetware.Client.Scheduling;
using Wetware.Core.Threading;

namespace Wetware.Client;

/// <summary>Sends the leases and polls of one consumer to one queue or partition, and reports their ends. Safe for concurrent use.</summary>
internal sealed class QueueLink(Consumer consumer, int partition, MessageQueue queue) : ILocalConsumer, IDisposable
{
    /// <summary>One source for each channel.</summary>
    private readonly LeaseSource[] _sources =
    [
        .. Enumerable.Range(0, ConsumerLimits.LeasesInFlightMax).Select(_ => new LeaseSource(queue, consumer.Settings.Visibility)),
    ];

    /// <summary>Cancels the leases that are still in flight some time after a stop.</summary>
    private readonly CancellationTokenSource _late = new();

    private volatile CancellationTokenSource? _poll;

    /// <summary>The pauses of the current outage; null while the queue answers.</summary>
    private volatile Retry? _retry;

    public IEnumerable<LeaseRenewer> Renewers => _sources.Select(static source => source.Renewer).OfType<LeaseRenewer>();

    public void Dispose()
    {
        CancelPoll();
        Array.ForEach(_sources, static source => source.Dispose());
    }

    public void Stop() => _late.CancelAfter(ConsumerLimits.LastLeaseMax);

    [AsyncMethodBuilder(typeof(PooledTaskBuilder))]
    public async ValueTask LeaseAsync(LeaseRequest request, bool rides)
    {
        var source = _sources[request.Channel];
        LeasedBatch reply;
        try
        {
            reply = await source.LeaseAsync(request, rides, _late.Token).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            consumer.OnFailed(partition, request, failure, NextPause());
            return;
        }

        _retry = null;
        for (var i = 0; i < reply.Damaged.Count; i++)
        {
            consumer.ReportDamaged(reply.Damaged[i]);
        }

        consumer.OnLeased(request, source, reply);
    }

    /// <summary>Waits until the queue may have a message. Meanwhile, the publishes of this process can take the consumer's commands along.</summary>
    public async ValueTask PollAsync()
    {
        // The source has no timer, and is not disposed, because a late CancelPoll can still use it.
        var poll = _poll = new();
        Exception? failure = null;
        try
        {
            using var stopping = consumer.Guard.Register(() => _ = poll.CancelAsync(), consumer.Stopping);
            using var listed = queue.Binding.Sender.Consumers.Add(queue.Id, this);
            await queue.RestAsync(poll.Token).ConfigureAwait(false);
        }
        catch (Exception thrown)
        {
            failure = thrown;
        }

        if (failure is null || poll.IsCancellationRequested)
        {
            consumer.OnPolled(partition, isReady: failure is null);
        }
        else
        {
            consumer.OnFailed(partition, request: null, failure, NextPause());
        }
    }

    public void CancelPoll() => _ = _poll?.CancelAsync();

    void ILocalConsumer.OnPublishing(bool canLease) => consumer.OnPublishing(partition, canLease);

    private TimeSpan NextPause() => (_retry ??= Outages.NewRetry()).NextDelay();
}
