using Microsoft.Extensions.Logging;
using Wetware.Client;
using Wetware.Core;
using Wolverine;
using Wolverine.Configuration;
using Wolverine.Runtime;
using Wolverine.Transports;

namespace Wetware.Wolverine;

/// <summary>Runs a Wetware consumer on a queue, hands its messages to Wolverine, and ends their leases as Wolverine decides.</summary>
internal sealed class QueueListener(QueueEndpoint endpoint, IReceiver receiver, DurabilitySettings settings)
    : IListener,
        ISupportDeadLetterQueue,
        ISupportNativeScheduling,
        IReportReceiveLoopHealth
{
    private readonly CancellationTokenSource _stopping = new();
    private readonly CancellationTokenSource _disposed = new();
    private readonly TaskCompletionSource _prepared = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly AsyncLocal<bool> _isInConsumer = new();
    private Task _consumer = Task.CompletedTask;

    public Uri Address => endpoint.Uri;

    public IHandlerPipeline? Pipeline => receiver.Pipeline;

    public bool NativeDeadLetterQueueEnabled => endpoint.DeadLetters is not null;

    /// <summary>
    /// False in durable mode, where Wolverine's inbox schedules the retries. A native retry would deliver a second message with the same
    /// id, which the inbox would refuse.
    /// </summary>
    public bool NativeSchedulingEnabled => endpoint.Mode != EndpointMode.Durable;

    public ReceiveLoopStatus ReceiveLoopStatus { get; private set; } = ReceiveLoopStatus.NotStarted;

    /// <summary>An idle consumer does not poll, so it has no heartbeat.</summary>
    public DateTimeOffset? LastReceiveLoopActivityAt => null;

    private ILogger Logger => endpoint.Transport.Logger;

    /// <exception cref="WetwareException">The cluster has refused the queue or a subscription. Retrying would not help.</exception>
    public async Task StartAsync()
    {
        _consumer = RunAsync();
        try
        {
            await _prepared.Task.WaitAsync(TransportLimits.StartMax, CancellationToken.None).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            Logger.StartsLate(endpoint.Name);
        }
        catch
        {
            await DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    public ValueTask CompleteAsync(Envelope envelope)
    {
        if (envelope is not Delivery { Settled.IsCompleted: false } delivery)
        {
            return default;
        }

        if (FindRequeue(delivery) is { } requeue)
        {
            return new(delivery.SettleAsync(requeue));
        }

        if (delivery.FailedSend is { } failure)
        {
            return new(MoveToErrorsAsync(delivery, failure));
        }

        delivery.Complete();
        return default;
    }

    public ValueTask DeferAsync(Envelope envelope) => new(RedeliverAsync(envelope, time: null));

    public Task MoveToScheduledUntilAsync(Envelope envelope, DateTimeOffset time) => RedeliverAsync(envelope, time);

    public Task MoveToErrorsAsync(Envelope envelope, Exception exception)
    {
        if (envelope is Delivery refused && ClusterRefusals.CauseOf(exception) is { } cause)
        {
            // The cluster has refused a call that the handler has made on its own session or bus, which is not the message's fault.
            refused.FailedSend ??= cause;
        }

        if (envelope is Delivery { IsCompleted: false } delivery && FindRequeue(delivery) is { } requeue)
        {
            return delivery.SettleAsync(requeue);
        }

        if (exception is OperationCanceledException && settings.Cancellation.IsCancellationRequested)
        {
            // A buffered listener has acked the message before the stop cancelled its handler.
            return RedeliverAsync(envelope, time: null);
        }

        DeadLetterQueueConstants.StampFailureMetadata(envelope, exception);
        var (queue, letter) = (endpoint.DeadLetters!, endpoint.Mapper.WriteDeadLetter(envelope, exception));
        return SettleOrPublishAsync(envelope, leased => queue.ReplaceAsync(leased.Lease, letter), () => queue.PublishAsync(letter));
    }

    /// <remarks>It does not wait for the handlers, because one of them can be the caller.</remarks>
    public ValueTask StopAsync() => new(_stopping.CancelAsync());

    /// <summary>Stops the consumer and waits for its last acks, so that the Wetware session can be closed afterwards.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        await _disposed.CancelAsync().ConfigureAwait(false);

        // Do not await the consumer from one of its own handlers, which would deadlock. An error policy that pauses the listener calls this
        // from a handler.
        if (!_isInConsumer.Value)
        {
            await _consumer.ConfigureAwait(false);
        }
    }

    private static async Task SettleOrPublishAsync(Envelope envelope, Func<QueueMessage, ValueTask> settle, Func<ValueTask> publish)
    {
        var delivery = envelope as Delivery;
        await (delivery?.SettleAsync(settle) ?? Task.CompletedTask).ConfigureAwait(false);
        if (delivery is null or { IsCompleted: true })
        {
            await publish().ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Returns how to leave a message in its queue, if its handler could not finish for a reason that is not the message's fault; otherwise
    /// null. The consumer answers an exception with a nack and a backoff.
    /// </summary>
    private Func<QueueMessage, ValueTask>? FindRequeue(Delivery delivery)
    {
        // From here on, Wolverine cancels handlers, and drops their sends without an error.
        if (settings.Cancellation.IsCancellationRequested)
        {
            return static leased => leased.Lease.ReleaseAsync();
        }

        var mayPass =
            delivery.FailedSend
            is WetwareException { Reason: not (FailureReason.TooLarge or FailureReason.Invalid) }
                or ObjectDisposedException;
        return delivery.FailedSend is { } failure && (mayPass || endpoint.DeadLetters is null)
            ? _ => throw new InvalidOperationException($"a message of the handler was not stored: {failure.Message}", failure)
            : null;
    }

    private async Task RunAsync()
    {
        _isInConsumer.Value = true;
        var (stop, maintenance) = (_stopping.Token, (Task?)null);
        var options = endpoint.Handling with
        {
            Concurrency = Math.Clamp(
                Math.Max(endpoint.MaxDegreeOfParallelism, (int?)endpoint.GroupShardingSlotNumber ?? 1),
                1,
                TransportLimits.LeasesMax
            ),
            DrainTimeout = settings.DrainTimeout,
            OnError = failure => Logger.ListenerGoesOn(endpoint.Name, failure),
        };
        while (!stop.IsCancellationRequested)
        {
            try
            {
                var queue = await endpoint.PrepareAsync(stop).ConfigureAwait(false);
                maintenance ??= endpoint.MaintainAsync(_disposed.Token);

                // Read once to check the right to consume. Otherwise, a listener without that right would fail only after the host's start.
                await queue.Partitions[0].ScanAsync(cancellationToken: stop).AnyAsync(stop).ConfigureAwait(false);
                ReceiveLoopStatus = ReceiveLoopStatus.Running;
                _prepared.TrySetResult();
                IMessageQueue source = queue.Partitions is [var only] ? only : queue;
                await source.ProcessAsync(ReceiveAsync, options, stop).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                break;
            }
            catch (Exception failure)
            {
                ReceiveLoopStatus = ReceiveLoopStatus.Faulted;
                var isOutage =
                    failure is WetwareException { IsTransient: true } or WetwareException { Reason: FailureReason.OutcomeUnknown };
                if ((!isOutage && _prepared.TrySetException(failure)) || failure is ObjectDisposedException)
                {
                    Logger.ListenerEnded(endpoint.Name, failure);
                    break;
                }

                Logger.ListenerFailed(endpoint.Name, failure);
                await Task.Delay(TransportLimits.RestartPause, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }

        ReceiveLoopStatus = stop.IsCancellationRequested ? ReceiveLoopStatus.Stopped : ReceiveLoopStatus.Faulted;
        await (maintenance ?? Task.CompletedTask).ConfigureAwait(false);
    }

    private async ValueTask ReceiveAsync(QueueMessage message, CancellationToken lost)
    {
        Delivery delivery;
        try
        {
            delivery = new(message, endpoint.Mapper);
        }
        catch (FormatException malformed) when (endpoint.DeadLetters is { } deadLetters)
        {
            await deadLetters.ReplaceAsync(message.Lease, HeaderMapper.WriteMalformed(message, Address, malformed)).ConfigureAwait(false);
            Logger.Malformed(endpoint.Name, deadLetters.Name, malformed);
            return;
        }

        if (delivery is { ScheduledTime: not null, GroupId.Length: > 0 })
        {
            // A scheduled message has waited outside its group. Now that it is due, publish it again at the end of that group.
            delivery.ScheduledTime = null;
            await endpoint.ReplaceAsync(message.Lease, endpoint.Mapper.Write(delivery) with { IsRepeat = true }).ConfigureAwait(false);
            return;
        }

        // The message is due by the cluster's clock. Clear a scheduled time that is still ahead of the local clock, or Wolverine would
        // schedule the message again, in memory.
        delivery.ScheduledTime = delivery.ScheduledTime > DateTimeOffset.UtcNow ? null : delivery.ScheduledTime;
        var open = endpoint.Transport.Deliveries;
        if (endpoint.Mode == EndpointMode.Inline)
        {
            open.EnterInline(delivery);
        }
        else
        {
            open.Add(delivery);
        }

        try
        {
            await HandleAsync(delivery, lost).ConfigureAwait(false);
        }
        finally
        {
            open.Remove(delivery);
        }
    }

    private async ValueTask HandleAsync(Delivery delivery, CancellationToken lost)
    {
        await receiver.ReceivedAsync(this, delivery).ConfigureAwait(false);
        if (!delivery.Settled.IsCompleted && endpoint.Mode == EndpointMode.Inline)
        {
            if (FindRequeue(delivery) is { } requeue)
            {
                await delivery.SettleAsync(requeue).ConfigureAwait(false);
            }

            await delivery
                .SettleAsync(static _ => throw new InvalidOperationException("Wolverine has neither completed nor deferred the message"))
                .ConfigureAwait(false);
        }
        else if (!delivery.Settled.IsCompleted)
        {
            using var ended = CancellationTokenSource.CreateLinkedTokenSource(lost, _disposed.Token);
            await delivery.Settled.WaitAsync(ended.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await delivery.SettleAsync(static leased => leased.Lease.ReleaseAsync()).ConfigureAwait(false);
        }

        await delivery.Settled.ConfigureAwait(false);
    }

    /// <summary>Delivers the message again, at the given time, or immediately if that is null.</summary>
    /// <remarks>
    /// Publishing a copy preserves Wolverine's count of attempts, and a nack does not. But only a nack keeps a message at the head of its
    /// message group. So a message with a group is nacked, and any other is replaced by a copy. A message from outside Wolverine is nacked
    /// too, because it might have a group that its headers do not show.
    /// </remarks>
    private Task RedeliverAsync(Envelope envelope, DateTimeOffset? time)
    {
        envelope.ScheduledTime = time;
        return SettleOrPublishAsync(envelope, Settle, () => endpoint.PublishAsync(Copy(priority: 0)));

        ValueTask Settle(QueueMessage leased)
        {
            if (time is null && envelope is Delivery { IsUntried: true })
            {
                return leased.Lease.ReleaseAsync();
            }

            var isForeign = !leased.Headers.ContainsKey(EnvelopeConstants.IdKey);
            return !string.IsNullOrEmpty(envelope.GroupId) || isForeign
                ? leased.Lease.NackAsync(
                    time - DateTimeOffset.UtcNow is { Ticks: > 0 } delay ? delay : TimeSpan.Zero,
                    CancellationToken.None
                )
                : endpoint.ReplaceAsync(leased.Lease, Copy(leased.Priority));
        }

        OutgoingMessage Copy(int priority)
        {
            var copy = endpoint.Mapper.Write(envelope);
            return copy with { Options = copy.Options with { Priority = priority }, IsRepeat = true };
        }
    }
}
