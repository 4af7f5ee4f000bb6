using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using Wetware.Client.Scheduling;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// Drives a <see cref="ConsumerCore"/>: gives it inputs and the time under one lock, and carries out its orders after leaving the lock. A
/// subclass hands the messages to handlers or to a loop. Safe for concurrent use.
/// </summary>
internal abstract class Consumer : IDisposable, IWorkItem
{
    private readonly Lock _gate = new();
    private readonly ConsumerCore _core;
    private readonly QueueLink[] _links;
    private readonly long _origin = TimeProvider.System.GetTimestamp();
    private readonly ITimer _timer;
    private readonly CancellationTokenSource _stop;
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ContextCallback _carryOut;
    private readonly Stack<CompletedSlot> _completed = new();
    private TaskCompletionSource _stallChanged = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ExceptionDispatchInfo? _failure;
    private Task _sharing = Task.CompletedTask;

    /// <summary>The acks of the leases that were completed after the core had ended.</summary>
    private Task _lateAcks = Task.CompletedTask;

    /// <summary>When the timer fires; <see cref="TimeSpan.MaxValue"/> if it is not set.</summary>
    private TimeSpan _timerDue = TimeSpan.MaxValue;

    /// <summary>A copy of <see cref="ConsumerCore.WantsRide"/>, so that most publishes of a busy process take no lock.</summary>
    private volatile bool _wantsRide;

    /// <param name="queues">The queue, or all partitions.</param>
    /// <param name="settings">The options.</param>
    /// <param name="stop">Stops the consumer. The consumer owns it.</param>
    protected Consumer(IReadOnlyList<MessageQueue> queues, ConsumerSettings settings, CancellationTokenSource stop)
    {
        Settings = settings with { Partitions = queues.Count, IsLimited = queues[0].Options.HasLeaseLimits };
        Context = ExecutionContext.Capture()!;
        Owner = queues[0].Binding.Commands.Session.Owner;
        Guard = new(Fail);
        Stopping = stop.Token;
        _stop = stop;
        _core = new(Settings);
        _links = [.. queues.Select((queue, number) => new QueueLink(this, number, queue))];
        _carryOut = orders => CarryOut((List<Order>)orders!);
        _timer = Guard.CreateTimer(TimeProvider.System, OnTimer);
    }

    public ConsumerSettings Settings { get; }

    /// <summary>The execution context in which the consumer was started. All its commands and handlers start in it.</summary>
    public ExecutionContext Context { get; }

    public SessionOwner? Owner { get; }

    /// <summary>Catches exceptions from callbacks. Such an exception stops the consumer, which then throws it.</summary>
    public Guard Guard { get; }

    /// <summary>Cancelled when the consumer stops.</summary>
    public CancellationToken Stopping { get; }

    /// <summary>
    /// Whether the cluster has accepted a lease command, or the consumer reads a partitioned queue, where it may be assigned no partition.
    /// </summary>
    public bool HasLeased
    {
        get => Volatile.Read(ref field);
        private set => Volatile.Write(ref field, value);
    }

    /// <inheritdoc cref="ConsumerCore.Held"/>
    public int Held => Read(static core => core.Held);

    /// <inheritdoc cref="ConsumerCore.IsStuck"/>
    public bool IsStuck => Read(static core => core.IsStuck);

    /// <summary>Whether all handlers have been busy for a visibility timeout, and a task that ends when that changes.</summary>
    public (bool IsStalled, Task Changed) Stall
    {
        get
        {
            // The task is read first. If the stall changes in between, the caller's wait ends at once.
            var changed = Volatile.Read(ref _stallChanged).Task;
            return (Read(static core => core.IsStalled), changed);
        }
    }

    /// <summary>The <see cref="LeaseSlot.Line"/> of the handlers that the current step starts.</summary>
    protected TransactionBatcher? Line { get; set; }

    /// <summary>The application's callback for errors after which the consumer goes on; null for the logger.</summary>
    protected abstract Action<WetwareException>? OnError { get; }

    /// <summary>Releases the consumer's resources. Leases that the application holds stay valid, and continue to be renewed.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            Invariant.Check(_core.HasEnded);
            _timer.Dispose();
        }

        // This waits for the token's callbacks, which take the lock.
        _stop.Dispose();
        Array.ForEach(_links, static link => link.Dispose());
    }

    /// <summary>Reports an error after which the consumer goes on. If the application's callback throws, the consumer ends.</summary>
    public void Report(WetwareException failure) => Report(OnError, failure);

    /// <summary>Reports a leased message that is damaged on all members.</summary>
    public virtual void ReportDamaged(WetwareException failure) => Report(failure);

    /// <summary>Reports the failure of an ack that nobody awaits, and tries again while the cluster refuses it. Does not throw.</summary>
    /// <param name="lease">The lease.</param>
    /// <param name="failure">Why its ack has failed.</param>
    /// <param name="isCovered">Whether a later message of its run can have acked it. If the run is lost, that one reports it.</param>
    public async ValueTask RecoverAckAsync(Lease lease, Exception failure, bool isCovered)
    {
        if (isCovered && failure is WetwareException { Reason: FailureReason.Conflict })
        {
            return;
        }

        Report(ConsumerErrors.Unsettled(lease, failure));
        if (ClusterRefusals.CauseOf(failure) is not null)
        {
            await ClusterRefusals.SettleAsync(lease, lease.Ack(), Stopping).ConfigureAwait(false);
        }
    }

    /// <summary>Takes over the ack of a lease that the application has completed.</summary>
    public void Complete(Lease lease)
    {
        CompletedSlot slot;
        using (Enter())
        {
            slot = _completed.TryPop(out var free) ? free : new(this);
            slot.Lease = lease;
            slot.Partition = lease.Partition;
            slot.Bytes = lease.Bytes;
            slot.AckCanWait = lease.AckCanWait;
            if (!_core.HasEnded)
            {
                _core.Complete(slot);
                return;
            }
        }

        var ack = AckLateAsync(slot);
        lock (_gate)
        {
            _lateAcks = _lateAcks.IsCompleted ? ack : Task.WhenAll(_lateAcks, ack);
        }
    }

    /// <inheritdoc cref="ConsumerCore.GivingBack"/>
    public void OnGivingBack(LeaseSlot slot)
    {
        using var step = Enter();
        step.Core.GivingBack(slot);
    }

    /// <summary>Returns whether the consumer tries again after a command has failed. Otherwise, it ends with the failure.</summary>
    /// <param name="failure">The failure.</param>
    /// <param name="areAllDown">Whether no other partition of the consumer answers.</param>
    public abstract bool WaitsOut(Exception failure, bool areAllDown);

    /// <summary>Stops the consumer, which then throws the first such failure.</summary>
    public void Fail(Exception failure)
    {
        Interlocked.CompareExchange(ref _failure, ExceptionDispatchInfo.Capture(failure), null);
        Stop();
    }

    /// <summary>Reads each partition whose number has a remainder; none if that is negative.</summary>
    public void Assign(int remainder, int divisor)
    {
        using var step = Enter();
        for (var i = 0; i < _links.Length; i++)
        {
            step.Core.Assign(i, remainder >= 0 && i % divisor == remainder);
        }
    }

    /// <inheritdoc cref="ConsumerCore.Publishing"/>
    public void OnPublishing(int partition, bool canLease)
    {
        if (_wantsRide)
        {
            using var step = Enter();
            step.Core.Publishing(partition, canLease);
        }
    }

    /// <summary>Takes the reply to a lease. The bytes of its messages are copied.</summary>
    public void OnLeased(in LeaseRequest request, LeaseSource source, LeasedBatch reply)
    {
        var acks = source.Binding.Sender.Acks;
        using (Enter())
        {
            Add(request, source, reply);
            _core.Leased(request, reply.Summary);
            if (reply.Messages.Count < 2 || !_core.TryGather())
            {
                return;
            }

            Line = acks;
        }

        acks.Follow(this);
    }

    /// <inheritdoc cref="ConsumerCore.Gathered"/>
    void IWorkItem.Run()
    {
        using var step = Enter();
        step.Core.Gathered();
    }

    /// <summary>Takes the failure of a lease, or of a poll if there is no request.</summary>
    public void OnFailed(int partition, LeaseRequest? request, Exception failure, TimeSpan pause)
    {
        // The failure is recorded first, because the end of the last lease can end a consumer that is stopping.
        var isStop = failure is OperationCanceledException && Stopping.IsCancellationRequested;
        if (!isStop && !WaitsOut(failure, Read(core => core.AreOthersDown(partition))))
        {
            Fail(failure);
        }

        using var step = Enter();
        if (request is { } lease)
        {
            _core.LeaseFailed(lease, pause);
        }
        else
        {
            _core.PollFailed(partition, pause);
        }
    }

    /// <inheritdoc cref="ConsumerCore.Polled"/>
    public void OnPolled(int partition, bool isReady)
    {
        using var step = Enter();
        step.Core.Polled(partition, isReady);
    }

    /// <inheritdoc cref="ConsumerCore.Settled"/>
    public void OnSettled(LeaseSlot slot)
    {
        using var step = Enter();
        Free(slot);
    }

    /// <summary>Leaves a thread that suppresses the flow of its execution context. The consumer then starts in the empty context.</summary>
    protected static ConfiguredTaskAwaitable CaptureContextAsync() =>
        Task.CompletedTask.ConfigureAwait(
            ExecutionContext.IsFlowSuppressed() ? ConfigureAwaitOptions.ForceYielding : ConfigureAwaitOptions.None
        );

    /// <summary>Starts to lease.</summary>
    /// <param name="shared">The partitioned queue whose partitions the consumer shares with others; null for a single queue.</param>
    /// <param name="wanted">The most messages that the application will take.</param>
    protected void Start(PartitionedQueue? shared, int wanted = int.MaxValue)
    {
        using (Enter())
        {
            _core.Want(wanted);
        }

        Guard.Register(OnStopping, Stopping);
        if (shared is not null)
        {
            HasLeased = true;
            _sharing = PartitionShare.KeepAsync(shared, this);
        }
    }

    protected void Stop()
    {
        using var step = Enter();
        if (!_core.HasEnded)
        {
            _ = _stop.CancelAsync();
            _core.Stop();
        }
    }

    /// <summary>Completes when the consumer has stopped. Does not throw.</summary>
    protected Task EndedAsync() => Task.WhenAll(_ended.Task, _sharing);

    /// <summary>Completes when the acks that the core came too late for have ended. Does not throw.</summary>
    protected Task LateAcksAsync()
    {
        lock (_gate)
        {
            return _lateAcks;
        }
    }

    protected void Report(Action<WetwareException>? callback, WetwareException failure)
    {
        try
        {
            ConsumerErrors.Report(callback, Owner, failure);
        }
        catch (Exception thrown)
        {
            Fail(thrown);
        }
    }

    protected void ThrowIfFailed() => Volatile.Read(ref _failure)?.Throw();

    /// <summary>Tells the renewers that the application is responsible for the remaining leases, and returns whether there are any.</summary>
    protected bool LeaveLeases()
    {
        var hasLeases = false;
        foreach (var renewer in _links.SelectMany(static link => link.Renewers))
        {
            hasLeases |= renewer.Leave();
        }

        return hasLeases;
    }

    /// <summary>Begins a step of the core, which ends when the result is disposed.</summary>
    protected Step Enter()
    {
        _gate.Enter();
        Line = null;
        _core.Advance(TimeProvider.System.GetElapsedTime(_origin));

        // The token's callback can come late, and no handler may start after the token was cancelled.
        if (Stopping.IsCancellationRequested)
        {
            _core.Stop();
        }

        return new(this);
    }

    /// <summary>Ends the core's hold on a message. Must be called in a step.</summary>
    protected void Free(LeaseSlot slot)
    {
        if (!_core.HasEnded)
        {
            _core.Settled(slot);
            slot.Lease = null;
            if (slot is CompletedSlot completed)
            {
                _completed.Push(completed);
            }
            else
            {
                Recycle(slot);
            }
        }
    }

    /// <summary>Makes a slot with a lease and a copy of the message. Runs under the lock.</summary>
    protected abstract LeaseSlot Hold(LeaseSource source, in LeasedMessage message);

    /// <summary>Takes a free slot back. Runs under the lock.</summary>
    protected abstract void Recycle(LeaseSlot slot);

    /// <summary>Carries out an order for one message. An interruption runs under the lock, so that it cannot hit the slot's next message.</summary>
    protected abstract void CarryOut(OrderKind kind, LeaseSlot slot, bool rides);

    private static async Task AckLateAsync(CompletedSlot slot)
    {
        using var limit = new CancellationTokenSource(Lease.GiveBackMax);
        await slot.AckAsync(rides: false, limit.Token).ConfigureAwait(false);
    }

    private void Add(in LeaseRequest request, LeaseSource source, LeasedBatch reply)
    {
        HasLeased |= !Stopping.IsCancellationRequested;
        var acksCanWait = !source.Binding.Sender.HasAlarm;
        for (var i = 0; i < reply.Messages.Count && !_core.HasEnded; i++)
        {
            var message = reply.Messages[i];
            var slot = Hold(source, message);
            slot.Partition = request.Partition;
            slot.Bytes = slot.Lease!.Bytes;
            slot.IsSuspect = message.IsAlone;
            slot.AckCanWait = message.AckCanWait && acksCanWait;
            slot.Follows = message.Follows;
            slot.Age = reply.Latency;
            slot.StartWithin = message.IsLimited ? TimeSpan.FromMilliseconds(request.MayWait ? message.StartWithin : 0) : null;
            slot.Lease.BelongTo(slot, isFollowed: i + 1 < reply.Messages.Count && reply.Messages[i + 1].Follows);
            _core.Add(slot);
        }
    }

    private T Read<T>(Func<ConsumerCore, T> read)
    {
        lock (_gate)
        {
            return read(_core);
        }
    }

    /// <summary>Runs on the thread that has cancelled the token, so it leaves the next step to the timer.</summary>
    private void OnStopping()
    {
        Array.ForEach(_links, static link => link.Stop());
        lock (_gate)
        {
            if (!_core.HasEnded)
            {
                _timerDue = TimeSpan.Zero;
                _timer.Change(TimeSpan.Zero, Timeout.InfiniteTimeSpan);
            }
        }
    }

    private void OnTimer()
    {
        using var step = Enter();
        _timerDue = TimeSpan.MaxValue;
    }

    private void Leave()
    {
        List<Order> orders;
        try
        {
            _core.Decide();
            _wantsRide = _core.WantsRide;
            SetTimer();
            orders = _core.Orders;
            if (orders.Count == 0)
            {
                return;
            }

            _core.Orders = Pool<List<Order>>.Rent();
            foreach (var order in orders)
            {
                if (order.Kind == OrderKind.Interrupt)
                {
                    CarryOut(order.Kind, (LeaseSlot)order.Message!, rides: false);
                }
                else if (order.Kind == OrderKind.Start)
                {
                    ((LeaseSlot)order.Message!).Line = Line;
                }
            }
        }
        finally
        {
            _gate.Exit();
        }

        // The calling thread can be a publisher's or a handler's, whose trace and other values must not flow into the commands.
        ExecutionContext.Run(Context, _carryOut, orders);
        orders.Clear();
        Pool<List<Order>>.Return(orders);
    }

    private void SetTimer()
    {
        if (_core.Due < _timerDue && !_core.HasEnded)
        {
            _timerDue = _core.Due;
            var left = _timerDue - TimeProvider.System.GetElapsedTime(_origin);
            _timer.Change(TimeSpan.FromMilliseconds(Math.Max(1, Math.Ceiling(left.TotalMilliseconds))), Timeout.InfiniteTimeSpan);
        }
    }

    private void CarryOut(List<Order> orders)
    {
        // The acks of one step, and the lease that follows them, share a log entry.
        TransactionBatcher? corked = null;
        try
        {
            foreach (var order in orders)
            {
                if (
                    order is { Kind: OrderKind.Ack, Message: LeaseSlot acked }
                    && acked.Lease!.Binding.Sender.Acks is var line
                    && line != corked
                )
                {
                    corked?.Uncork();
                    corked = line;
                    line.Cork();
                }

                CarryOut(order);
            }
        }
        finally
        {
            corked?.Uncork();
        }
    }

    private void CarryOut(in Order order)
    {
        switch (order.Kind)
        {
            case OrderKind.Lease:
                _links[order.Lease.Partition].LeaseAsync(order.Lease, order.Rides).Forget();
                break;
            case OrderKind.Poll:
                _links[order.Partition].PollAsync().Forget();
                break;
            case OrderKind.CancelPoll:
                _links[order.Partition].CancelPoll();
                break;
            case OrderKind.Return:
                ReturnAsync(Array.ConvertAll(order.Returned!, static message => (LeaseSlot)message)).Forget();
                break;
            case OrderKind.StallChanged:
                Interlocked.Exchange(ref _stallChanged, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
                break;
            case OrderKind.End:
                _ended.SetResult();
                break;
            case OrderKind.Ack when order.Message is CompletedSlot completed:
                completed.AckAsync(order.Rides).Forget();
                break;
            case OrderKind.Abandon when order.Message is CompletedSlot { Lease: { } lease }:
                Report(new MessageException(lease, FailureReason.OutcomeUnknown, "the consumer has stopped before its ack was answered"));
                break;
            case not OrderKind.Interrupt:
                CarryOut(order.Kind, (LeaseSlot)order.Message!, order.Rides);
                break;
        }
    }

    private async ValueTask ReturnAsync(LeaseSlot[] slots)
    {
        var patience = Stopping.IsCancellationRequested ? Lease.GiveBackMax : Settings.Visibility;
        await LeaseReturn.SendAsync(slots, Read(static core => core.KeepsPlaces), patience).ConfigureAwait(false);
        using var step = Enter();
        Array.ForEach(slots, Free);
    }

    /// <summary>The consumer's lock, held for one step of its core.</summary>
    protected readonly ref struct Step(Consumer consumer)
    {
        public ConsumerCore Core => consumer._core;

        public void Dispose() => consumer.Leave();
    }
}
