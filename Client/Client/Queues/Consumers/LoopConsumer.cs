using System.Runtime.CompilerServices;
using Wetware.Client.Scheduling;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>A consumer that yields leases to an application's loop. The time until the loop asks again counts as the handler of a message.</summary>
internal sealed class LoopConsumer : Consumer
{
    private readonly ConsumeOptions _options;
    private readonly Stack<LeaseSlot> _free = new();
    private readonly AsyncAutoResetEvent _changed = new();

    /// <summary>The lease that the loop is working on.</summary>
    private readonly WeakReference<Lease?> _yielded = new(null);

    /// <summary>The message that the core has started, until the loop takes it.</summary>
    private LeaseSlot? _started;

    /// <summary>The message that the loop is working on.</summary>
    private LeaseSlot? _taken;

    private LoopConsumer(IReadOnlyList<MessageQueue> queues, ConsumeOptions options, CancellationToken stop)
        : base(queues, options.Settings, CancellationTokenSource.CreateLinkedTokenSource(stop)) => _options = options;

    protected override Action<WetwareException>? OnError => _options.OnError;

    /// <summary>Leases the messages of a queue, or of this consumer's share of the partitions of <c>shared</c>.</summary>
    public static async IAsyncEnumerable<Lease> RunAsync(
        IReadOnlyList<MessageQueue> queues,
        PartitionedQueue? shared,
        ConsumeOptions options,
        [EnumeratorCancellation] CancellationToken stop
    )
    {
        options.Validate();
        stop.ThrowIfCancellationRequested();
        await CaptureContextAsync();
        using var consumer = new LoopConsumer(queues, options, stop);
        try
        {
            consumer.Guard.Register(consumer._changed.Set, consumer.Stopping);
            consumer.Start(shared, consumer.Wanted());
            while (true)
            {
                if (consumer.TryTake() is { } lease)
                {
                    yield return lease;
                    consumer.Finish();
                    continue;
                }

                consumer.ThrowIfFailed();
                stop.ThrowIfCancellationRequested();
                await consumer._changed.WaitAsync().ConfigureAwait(false);
            }
        }
        finally
        {
            await consumer.EndAsync().ConfigureAwait(false);
        }
    }

    public override void ReportDamaged(WetwareException failure) => Report(_options.OnDamaged ?? _options.OnError, failure);

    public override bool WaitsOut(Exception failure, bool areAllDown) =>
        !areAllDown && failure is WetwareException { Reason: not FailureReason.Exhausted } outage && Outages.IsOutage(outage);

    protected override LeaseSlot Hold(LeaseSource source, in LeasedMessage message)
    {
        var slot = _free.TryPop(out var free) ? free : new(this);
        slot.Lease = source.Keep(message);
        return slot;
    }

    protected override void Recycle(LeaseSlot slot) => _free.Push(slot);

    protected override void CarryOut(OrderKind kind, LeaseSlot slot, bool rides)
    {
        if (kind == OrderKind.Start)
        {
            Volatile.Write(ref _started, slot);
            _changed.Set();
        }
        else if (kind == OrderKind.Abandon)
        {
            slot.Lease?.Abandon();
        }
    }

    private int Wanted() => (int)Math.Min(_options.Wanted?.Invoke() ?? ulong.MaxValue, int.MaxValue);

    /// <summary>Hands the next lease that is not lost to the loop. The consumer keeps no reference, so a forgotten lease is collected.</summary>
    private Lease? TryTake()
    {
        while (Interlocked.Exchange(ref _started, null) is { } slot)
        {
            var lease = slot.Lease!;
            slot.Lease = null;
            _taken = slot;
            _yielded.SetTarget(lease);
            if (!lease.IsLost)
            {
                lease.CountConsumed();
                return lease;
            }

            Finish();
        }

        return null;
    }

    private void Finish()
    {
        var wanted = Wanted();
        var isDone = _yielded.TryGetTarget(out var lease) && lease is { IsDone: true, IsLost: false };
        using var step = Enter();
        step.Core.Want(wanted);
        step.Core.Finish(_taken!, isDone ? HandlerEnd.Acked : HandlerEnd.Other);
        lease?.IsCovered = _taken!.IsCovered;
        Free(_taken!);
        _taken = null;
    }

    /// <summary>Returns the prefetched messages, sends the acks of the completed ones, and leaves the others to the application.</summary>
    private async Task EndAsync()
    {
        Stop();
        if (_taken is not null)
        {
            Finish();
        }

        // A message can start just before the stop, and after the loop has last looked.
        var ended = EndedAsync();
        Guard.ContinueAfter(ended, _changed.Set);
        while (!ended.IsCompleted)
        {
            if (Interlocked.Exchange(ref _started, null) is { } unseen)
            {
                using var step = Enter();
                step.Core.Skip(unseen);
            }

            await _changed.WaitAsync().ConfigureAwait(false);
        }

        await LateAcksAsync().ConfigureAwait(false);
        if (LeaveLeases())
        {
            // Make the caller resume in a new stack frame. A stale local variable in its old frame could keep a forgotten lease from being
            // garbage-collected.
            await Task.Delay(1).ConfigureAwait(false);
        }
    }
}
