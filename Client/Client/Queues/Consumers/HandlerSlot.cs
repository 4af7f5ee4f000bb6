using System.Numerics;
using System.Runtime.CompilerServices;
using Wetware.Client.Scheduling;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// Takes one message at a time through its handler to its ack or nack. It reuses its async loop, lease and buffer, so a message causes no
/// allocation.
/// </summary>
internal sealed class HandlerSlot : LeaseSlot, IWorkItem
{
    private readonly HandlerConsumer _consumer;
    private readonly AsyncAutoResetEvent _started = new();
    private Lease? _reusable;
    private byte[] _buffer = [];
    private volatile int _version;

    public HandlerSlot(HandlerConsumer consumer)
        : base(consumer)
    {
        _consumer = consumer;
        RunAsync().Forget();
    }

    /// <summary>The bytes that the slot keeps for its next message.</summary>
    public int SpareBytes => _buffer.Length;

    /// <summary>
    /// A counter that changes when a handler returns, so that a <c>QueueMessage</c> can detect that it is used after its handler has
    /// returned.
    /// </summary>
    public int Version => _version;

    /// <summary>Makes the slot's lease for a message, with a copy of its bytes.</summary>
    public void Copy(LeaseSource source, in LeasedMessage message)
    {
        var (payload, length) = (message.Payload.Length, message.Payload.Length + message.Headers.Length);
        var buffer =
            length <= _buffer.Length ? _buffer
            : length <= QueueLimits.InlineBytesMax ? _buffer = new byte[BitOperations.RoundUpToPowerOf2((uint)length)]
            : GC.AllocateUninitializedArray<byte>(length);
        message.Payload.CopyTo(buffer);
        message.Headers.CopyTo(buffer.AsMemory(payload));
        var copy = message with { Payload = buffer.AsMemory(0, payload), Headers = buffer.AsMemory(payload..length) };
        var lease = _reusable;
        lease?.Begin(source.Binding, source.Renewer, copy);
        lease ??= new(source.Binding, source.Renewer, copy);

        // Reuse the lease only if it uses the slot's own buffer. Otherwise, an idle slot would keep a large payload alive.
        _reusable = buffer == _buffer ? lease : null;
        Lease = lease;
    }

    /// <summary>Hands the lease to code that may keep it. The slot then does not reuse the lease or its buffer.</summary>
    public Lease Detach()
    {
        (_reusable, _buffer) = (null, []);
        return Lease!;
    }

    /// <summary>Hands the payload to code that may keep it. The slot then does not reuse its buffer.</summary>
    public ReadOnlyMemory<byte> DetachPayload()
    {
        _buffer = [];
        return Lease!.Payload;
    }

    /// <summary>Starts to handle the slot's message, on the thread pool.</summary>
    public void Start()
    {
        if (Line is { } line)
        {
            line.Follow(this);
        }
        else
        {
            _started.Set();
        }
    }

    void IWorkItem.Run() => _started.Set(isInline: true);

    /// <summary>Acks the message, whose handler has succeeded.</summary>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder))]
    public async ValueTask AckAsync(bool rides)
    {
        var lease = Lease!;
        try
        {
            if (!lease.IsSettled)
            {
                await lease.AckForHandlerAsync(rides).ConfigureAwait(false);
            }
        }
        catch (Exception unsettled)
        {
            await _consumer.RecoverAckAsync(lease, unsettled, IsCovered).ConfigureAwait(false);
            lease.Abandon();
        }

        _consumer.OnSettled(this);
    }

    /// <summary>Fails the attempt of a handler that has not returned. The slot is not used again.</summary>
    public async ValueTask FailHungAsync()
    {
        _version++;
        await EndAsync(Lease!, MessageStage.Overdue, failure: null).ConfigureAwait(false);
    }

    /// <summary>Handles each message that is started. The loop never ends; the garbage collector takes it together with its slot.</summary>
    private async ValueTask RunAsync()
    {
        while (true)
        {
            await _started.WaitAsync().ConfigureAwait(false);

            // A handler that is not async itself leaves its AsyncLocal values and its culture in the context of this loop.
            ExecutionContext.Restore(_consumer.Context);
            var lease = Lease!;
            Exception? failure = null;
            var isHandled = !lease.IsLost;
            if (isHandled)
            {
                try
                {
                    lease.CountConsumed();
                    var telemetry = new HandlerTelemetry(lease);
                    try
                    {
                        using var allowance = _consumer.Refusals.Allow(lease);
                        await _consumer.Handler(new(this, _version), lease.Lost).ConfigureAwait(false);
                    }
                    catch (Exception thrown)
                    {
                        failure = thrown;
                    }

                    telemetry.End(failure);
                }
                catch (Exception listener)
                {
                    failure ??= listener;
                }

                _version++;
            }

            if (failure is not null)
            {
                FailAsync(lease, failure).Forget();
            }
            else if (isHandled && !lease.IsSettled)
            {
                // Work that is done is acked even after the consumer has ended, so that it is not done again.
                if (_consumer.Finish(this, HandlerEnd.Ack) == MessageStage.Abandoned)
                {
                    AckAsync(rides: false).Forget();
                }
            }
            else if (_consumer.Finish(this, lease.IsDone ? HandlerEnd.Acked : HandlerEnd.Other) != MessageStage.Hung)
            {
                lease.IsCovered = IsCovered;
                lease.Abandon();
                _consumer.OnSettled(this);
            }
        }
    }

    private async ValueTask FailAsync(Lease lease, Exception failure)
    {
        var refusal = ClusterRefusals.CauseOf(failure);
        var stage = _consumer.Finish(this, refusal is null ? HandlerEnd.Other : HandlerEnd.Pause);
        if (stage == MessageStage.Hung)
        {
            return;
        }

        if (refusal is not null)
        {
            await _consumer.Refusals.PauseAsync(refusal, _consumer.Stopping).ConfigureAwait(false);
            _consumer.Finish(this, HandlerEnd.Other);
        }

        await EndAsync(lease, stage, failure).ConfigureAwait(false);
        _consumer.OnSettled(this);
    }

    /// <summary>Ends the lease of a message whose handler has thrown, or is overdue. Does not throw.</summary>
    private async ValueTask EndAsync(Lease lease, MessageStage stage, Exception? failure)
    {
        try
        {
            if (ClusterRefusals.CauseOf(failure) is { } refusal && !lease.IsLost)
            {
                await PostponeAsync(lease, refusal.Reason, refusal.Message, failure).ConfigureAwait(false);
            }
            else if (stage == MessageStage.Overdue)
            {
                await TimeOutAsync(lease, failure).ConfigureAwait(false);
            }
            else
            {
                await ChargeAsync(lease, failure!).ConfigureAwait(false);
            }
        }
        catch (Exception unsettled)
        {
            _consumer.Report(ConsumerErrors.Unsettled(lease, unsettled));
        }

        lease.Abandon();
    }

    private ValueTask PostponeAsync(Lease lease, FailureReason reason, string cause, Exception? failure)
    {
        _consumer.Report(new MessageException(lease, reason, $"it waits, and spends no attempt: {cause}", failure));

        // It goes to the end of the queue, because it may need more room than it frees.
        return ClusterRefusals.SettleAsync(lease, lease.Release(), _consumer.Stopping);
    }

    private async ValueTask TimeOutAsync(Lease lease, Exception? failure)
    {
        var error = $"the handler has exceeded its timeout of {_consumer.Options.Timeout}";
        if (await ClusterRefusals.IsAwayAsync(lease).ConfigureAwait(false))
        {
            await PostponeAsync(lease, FailureReason.TimedOut, $"{error} while the cluster is away", failure).ConfigureAwait(false);
            return;
        }

        await NackAsync(lease, FailureReason.TimedOut, error, failure).ConfigureAwait(false);
    }

    private ValueTask ChargeAsync(Lease lease, Exception failure)
    {
        if (lease.IsLost)
        {
            _consumer.Report(ConsumerErrors.Lost(lease, failure));
            return default;
        }

        if (lease.Lost.IsCancellationRequested)
        {
            // The consumer has interrupted the handler, which is not the fault of the message.
            return lease.ReleaseAsync();
        }

        return NackAsync(lease, FailureReason.Failed, ConsumerErrors.Describe(failure), failure);
    }

    private async ValueTask NackAsync(Lease lease, FailureReason reason, string error, Exception? failure)
    {
        _consumer.Report(new MessageException(lease, reason, error, failure));
        var options = _consumer.Options;
        var isFinal = reason == FailureReason.Failed && options.PermanentExceptions.Any(type => type.IsInstanceOfType(failure));
        if (
            !lease.IsSettled
            && await lease.FailAttemptAsync(error, failure, options.DelayAfter(lease.Attempts), isFinal).ConfigureAwait(false)
        )
        {
            var cause = isFinal ? "the failure is permanent" : "that was the last attempt";
            var dead = new MessageException(lease, reason, $"{cause}, and it is a dead letter: {error}", failure) { IsDead = true };
            (options.OnDead ?? lease.Owner?.Log)?.Invoke(dead);
        }
    }
}
