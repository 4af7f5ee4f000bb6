using System.Diagnostics;
using Wetware.Client.Scheduling;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>A consumer that calls a handler for each message, each in a <see cref="HandlerSlot"/>. It waits out all outages.</summary>
internal sealed class HandlerConsumer : Consumer
{
    private readonly Stack<HandlerSlot> _free = new();

    /// <summary>The bytes of the buffers of the free slots. Invariant: at most <see cref="PrefetchWindow.BytesMax"/>.</summary>
    private long _spareBytes;

    private HandlerConsumer(
        IReadOnlyList<MessageQueue> queues,
        Func<QueueMessage, CancellationToken, ValueTask> handler,
        HandlerOptions options,
        CancellationTokenSource stop
    )
        : base(queues, options.Settings, stop)
    {
        Handler = handler;
        Options = options;
    }

    public Func<QueueMessage, CancellationToken, ValueTask> Handler { get; }

    public HandlerOptions Options { get; }

    public ClusterRefusals Refusals { get; } = new();

    protected override Action<WetwareException>? OnError => Options.OnError;

    /// <summary>Processes the messages of a queue, or of this consumer's share of the partitions of <c>shared</c>.</summary>
    public static Task RunAsync(
        IReadOnlyList<MessageQueue> queues,
        PartitionedQueue? shared,
        Func<QueueMessage, CancellationToken, ValueTask> handler,
        HandlerOptions options,
        CancellationToken stop
    )
    {
        ArgumentNullException.ThrowIfNull(handler);
        options.Validate();
        return ProcessAsync();

        async Task ProcessAsync()
        {
            await CaptureContextAsync();

            // Messages do not belong to the trace of the caller.
            Activity.Current = null;
            var ended = queues[0].Binding.Commands.Session.Owner?.Ended ?? default;
            using var consumer = new HandlerConsumer(
                queues,
                handler,
                options,
                CancellationTokenSource.CreateLinkedTokenSource(stop, ended)
            );
            options.Observe?.Invoke(consumer);
            using (consumer.Guard.Register(consumer.Interrupt, ended))
            using (consumer.Guard.Register(consumer.Interrupt, options.DrainLimit))
            {
                consumer.Start(shared);
                await consumer.EndedAsync().ConfigureAwait(false);
            }

            consumer.ThrowIfFailed();
            if (!stop.IsCancellationRequested)
            {
                consumer.Owner?.ThrowIfEnded();
            }
        }
    }

    public override bool WaitsOut(Exception failure, bool areAllDown)
    {
        // The end of the node or client stops the consumer, which then gives that reason.
        if (Owner?.EndReason is not null)
        {
            Stop();
            return true;
        }

        if (failure is not WetwareException outage || !Outages.IsOutage(outage))
        {
            return false;
        }

        Report(outage);
        return true;
    }

    /// <inheritdoc cref="ConsumerCore.Finish"/>
    public MessageStage Finish(HandlerSlot slot, HandlerEnd end)
    {
        using var step = Enter();
        if (end == HandlerEnd.Acked)
        {
            // The next handler will await its own ack too. So all handlers fill one batch, and not several in turn.
            Line = slot.Lease?.Binding.Sender.Resuming;
        }

        return step.Core.Finish(slot, end);
    }

    protected override LeaseSlot Hold(LeaseSource source, in LeasedMessage message)
    {
        if (!_free.TryPop(out var slot))
        {
            slot = new(this);
        }

        _spareBytes -= slot.SpareBytes;
        slot.Copy(source, message);
        return slot;
    }

    protected override void Recycle(LeaseSlot slot)
    {
        var free = (HandlerSlot)slot;
        if (_spareBytes + free.SpareBytes > PrefetchWindow.BytesMax)
        {
            free.Detach();
        }

        _spareBytes += free.SpareBytes;
        _free.Push(free);
    }

    protected override void CarryOut(OrderKind kind, LeaseSlot slot, bool rides)
    {
        var handled = (HandlerSlot)slot;
        switch (kind)
        {
            case OrderKind.Start:
                handled.Start();
                break;
            case OrderKind.Ack:
                handled.AckAsync(rides).Forget();
                break;
            case OrderKind.Interrupt:
                slot.Lease!.Interrupt();
                break;
            case OrderKind.TimeOut:
                handled.FailHungAsync().Forget();
                break;
            default:
                Invariant.Check(kind == OrderKind.Abandon);
                slot.Lease!.Abandon();
                Report(
                    new MessageException(slot.Lease, FailureReason.TimedOut, "the consumer has stopped without it, and its lease expires")
                );
                break;
        }
    }

    private void Interrupt()
    {
        Stop();
        using var step = Enter();
        step.Core.Interrupt();
    }
}
