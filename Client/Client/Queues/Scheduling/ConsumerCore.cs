using Wetware.Core;

namespace Wetware.Client.Scheduling;

/// <summary>
/// Decides all that a consumer does. Replies, ends of handlers and the time go in; leases, polls, starts, acks and returns come out. A step
/// is <see cref="Advance"/>, any inputs, and <see cref="Decide"/>. It reads no clock and does no I/O. Not safe for concurrent use.
/// </summary>
/// <remarks>
/// An ordinary message costs one log entry. The publish of message 1 takes a lease along, so its reply starts the handler. The ack of 1 is
/// deferred, and shares the entry of the next publish or lease. In a message group, the ack of 1 makes 2 ready. So that ack goes at once,
/// and takes the lease of 2 along. If the group has a backlog, 2 comes with a run of the following ones, and only the last ack goes at once.
/// </remarks>
internal sealed class ConsumerCore
{
    private readonly ConsumerSettings _settings;
    private readonly Agenda _agenda = new();
    private readonly HandlerPool _pool;
    private readonly LeasePlanner _leases;

    /// <summary>The messages whose acks are deferred, in the order in which their handlers have returned.</summary>
    private readonly List<HeldMessage> _deferred = [];

    /// <summary>When the deferred acks go at the latest.</summary>
    private TimeSpan _acksDue;

    private Phase _phase;

    /// <summary>When <see cref="Phase.Draining"/> or <see cref="Phase.Interrupted"/> ends.</summary>
    private TimeSpan _phaseEnd;

    public ConsumerCore(ConsumerSettings settings)
    {
        _settings = settings;
        _pool = new(settings, _agenda);
        _leases = new(settings, _agenda, _pool);
    }

    private enum Phase : byte
    {
        Running,

        /// <summary>The consumer was stopped, and lets its handlers finish.</summary>
        Draining,

        /// <summary>It has cancelled them, and waits for them and for the last acks.</summary>
        Interrupted,
        Ended,
    }

    /// <inheritdoc cref="Agenda.Orders"/>
    public List<Order> Orders
    {
        get => _agenda.Orders;
        set => _agenda.Orders = value;
    }

    /// <summary>When the core needs its next step, if no input comes before; <see cref="TimeSpan.MaxValue"/> for never.</summary>
    public TimeSpan Due => _agenda.Due;

    /// <summary>The number of messages whose leases have not ended.</summary>
    public int Held => _pool.Held.Count;

    /// <inheritdoc cref="HandlerPool.IsStalled"/>
    public bool IsStalled => _pool.IsStalled;

    /// <inheritdoc cref="HandlerPool.IsStuck"/>
    public bool IsStuck => _pool.IsStuck;

    /// <summary>Whether returned messages go to the front of their queue, and not to its end.</summary>
    public bool KeepsPlaces => _pool.IsImpatient;

    /// <summary>False if <see cref="Publishing"/> would order nothing.</summary>
    public bool WantsRide => _deferred.Count > 0 || (_leases.IsFree && (_leases.InFlight == 0 || _settings.Partitions > 1));

    public bool HasEnded => _phase == Phase.Ended;

    /// <inheritdoc cref="LeasePlanner.AreOthersDown"/>
    public bool AreOthersDown(int partition) => _leases.AreOthersDown(partition);

    /// <summary>Begins a step. An earlier time than the last leaves the core's time as it is.</summary>
    public void Advance(TimeSpan now)
    {
        if (now > _agenda.Now)
        {
            _agenda.Now = now;
        }
    }

    /// <summary>Sets the most messages that the application will still take.</summary>
    public void Want(int count) => _leases.Wanted = count;

    /// <summary>Starts or stops reading a partition. The messages that the consumer holds of it are handled either way.</summary>
    public void Assign(int partition, bool isAssigned) => _leases.Assign(_leases[partition], isAssigned);

    /// <summary>Takes a message of a reply. <see cref="Leased"/> follows the last one.</summary>
    public void Add(HeldMessage message) => _pool.Add(message);

    public void Leased(in LeaseRequest request, in LeaseReply reply)
    {
        _pool.Leased(reply);
        _leases.Leased(request, reply);
    }

    /// <summary>Near a limit, holds back the next lease until <see cref="Gathered"/>, and returns true.</summary>
    /// <remarks>
    /// The consumer then leases only for free handlers. If a reply starts 16 quick ones, the first to return would lease one message.
    /// </remarks>
    public bool TryGather()
    {
        if (!_pool.IsNearLimit || _settings.IsLoop)
        {
            return false;
        }

        _leases.Gathering++;
        return true;
    }

    /// <summary>Takes the news that the handlers of a reply have returned, or wait for something.</summary>
    public void Gathered() => Invariant.Check(--_leases.Gathering >= 0);

    /// <summary>Takes the failure of a lease. Its partition is tried again after a pause.</summary>
    public void LeaseFailed(in LeaseRequest request, TimeSpan pause) => _leases.Pause(_leases.Release(request), pause);

    /// <summary>Takes the end of a poll, which was cancelled unless the partition may have a message.</summary>
    public void Polled(int partition, bool isReady) => _leases.Polled(partition, isReady);

    /// <summary>Takes the failure of a poll. Its partition is tried again after a pause.</summary>
    public void PollFailed(int partition, TimeSpan pause)
    {
        Polled(partition, isReady: false);
        _leases.Pause(_leases[partition], pause);
    }

    /// <summary>Takes the news that this process is about to publish to a partition, and orders what can share that log entry.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="canLease">Whether the entry has room for a lease.</param>
    public void Publishing(int partition, bool canLease)
    {
        SendAcks(rides: true);
        if (canLease && _leases.LeaseAlong(_leases[partition]) is { } lease)
        {
            Orders.Add(new(OrderKind.Lease) { Lease = lease, Rides = true });
        }
    }

    /// <summary>Takes the return of a handler. Unless it pauses, the next handler starts without waiting for the end of the lease.</summary>
    /// <returns>The stage that the message had. If that is <see cref="MessageStage.Hung"/>, nothing is left to do for it.</returns>
    public MessageStage Finish(HeldMessage message, HandlerEnd end)
    {
        var stage = message.Stage;
        if (HasEnded)
        {
            return stage;
        }

        if (stage == MessageStage.Hung)
        {
            _pool.HungReturned(message);
            return stage;
        }

        Invariant.Check(stage is MessageStage.Running or MessageStage.Overdue or MessageStage.Pausing);
        if (end is HandlerEnd.Ack or HandlerEnd.Acked && !message.IsLost)
        {
            _pool.Succeed(message);
        }
        else
        {
            _pool.Fail(message);
        }

        if (end == HandlerEnd.Pause)
        {
            message.Stage = MessageStage.Pausing;
            return stage;
        }

        message.Stage = MessageStage.Settling;
        _pool.PassPlace(message);
        if (end == HandlerEnd.Ack)
        {
            Defer(message);
        }

        return stage;
    }

    /// <summary>Takes a lease that the application has completed, and orders its ack like that of a handler. The core must not have ended.</summary>
    public void Complete(HeldMessage message)
    {
        Invariant.Check(!HasEnded);
        _pool.Hold(message);
        Defer(message);
    }

    /// <summary>
    /// Takes the news that a handler is about to give its message back. The rest of its run goes first, and so counts as undelivered.
    /// </summary>
    public void GivingBack(HeldMessage message)
    {
        if (message.Stage is MessageStage.Running or MessageStage.Overdue)
        {
            _pool.CutRun(message);
        }
    }

    /// <summary>Takes back a message that has started, but that no handler will see, because the consumer has stopped.</summary>
    public void Skip(HeldMessage message)
    {
        Invariant.Check(_phase != Phase.Running);
        if (!HasEnded)
        {
            _pool.Skip(message);
        }
    }

    /// <summary>Takes the end of a lease, whether or not its last command has succeeded. The message is free then.</summary>
    public void Settled(HeldMessage message)
    {
        if (HasEnded)
        {
            return;
        }

        Invariant.Check(message.Stage is MessageStage.Settling or MessageStage.Returning);
        if (message.Stage == MessageStage.Returning)
        {
            _leases[message.Partition].Returning--;
        }

        _pool.Remove(message, MessageStage.Free);
        _leases.Progressed();
    }

    /// <summary>Starts no more handlers, returns the waiting messages, and lets the running handlers finish.</summary>
    public void Stop()
    {
        if (_phase == Phase.Running)
        {
            _pool.Close();
            Enter(Phase.Draining, _settings.DrainTimeout);
        }
    }

    /// <summary>Stops, and cancels the running handlers without waiting for the drain timeout.</summary>
    public void Interrupt()
    {
        Stop();
        if (_phase != Phase.Draining)
        {
            return;
        }

        Enter(Phase.Interrupted, ConsumerLimits.GraceMax);
        foreach (var message in _pool.Held.Where(static message => message.Stage == MessageStage.Running))
        {
            Orders.Add(new(OrderKind.Interrupt, message));
        }
    }

    /// <summary>Ends a step, and adds what is due to the <see cref="Orders"/>.</summary>
    public void Decide()
    {
        var isDue = _agenda.TakeDue();
        if (HasEnded)
        {
            return;
        }

        if (isDue)
        {
            _pool.CheckDeadlines();
            _leases.CheckDeadlines();
        }

        if (_pool.Cut.Count > 0)
        {
            Return(_pool.Cut);
            _pool.Cut.Clear();
        }

        if (_pool.HasSurplus || _pool.HasLate)
        {
            ReturnSurplus();
        }

        if (_deferred.Count > 0 && AreAcksDue())
        {
            SendAcks(rides: false);
        }

        while (_leases.NextLease() is { } lease)
        {
            SendAcks(rides: false);
            Orders.Add(new(OrderKind.Lease) { Lease = lease });
        }

        _leases.PlanPolls();
        if (_phase != Phase.Running)
        {
            Drain();
        }
    }

    private void Defer(HeldMessage message)
    {
        if (_deferred.Count == 0)
        {
            // With a short visibility timeout, a longer wait would cost a renewal.
            var tenth = _settings.Visibility / 10;
            _acksDue = _agenda.Now + (tenth < ConsumerLimits.AckDelayMax ? tenth : ConsumerLimits.AckDelayMax);
        }

        message.Stage = MessageStage.Deferred;
        _deferred.Add(message);
        if (!message.AckCanWait)
        {
            _acksDue = _agenda.Now;

            // A cluster that cannot return messages to their places cannot put an ack and a lease into one entry either.
            _leases[message.Partition].HasAcked = _pool.CanReturn;
        }
    }

    private bool AreAcksDue()
    {
        if (_phase != Phase.Running || _leases.IsIsolated)
        {
            return true;
        }

        // Deferred acks must not take the room of new messages.
        if (
            _deferred.Count >= Math.Min(ConsumerLimits.DeferredAcksMax, _pool.HeldMax / 2)
            || _pool.HeldBytes >= PrefetchWindow.BytesMax / 2
        )
        {
            return true;
        }

        return _agenda.HasCome(_acksDue);
    }

    private void SendAcks(bool rides)
    {
        foreach (var message in _deferred)
        {
            message.Stage = MessageStage.Settling;
            Orders.Add(new(OrderKind.Ack, message) { Rides = rides });
        }

        _deferred.Clear();
    }

    /// <summary>Returns the waiting messages of each partition that has no lease in flight.</summary>
    /// <remarks>
    /// Messages 5 and 6 wait, and a lease of 7 is in flight. If 5 and 6 went back now, the handler would get 7 before them.
    /// A late message also waits for earlier returns, one of which can have the rest of its run.
    /// </remarks>
    private void ReturnSurplus()
    {
        if (_pool.HasSurplus)
        {
            Return(_pool.TakeWaiting(message => _leases[message.Partition].Channels == 0));
        }

        Return(_pool.TakeLate(message => _leases[message.Partition] is { Channels: 0, Returning: 0 }));
    }

    /// <summary>Returns messages, each with the rest of its run.</summary>
    private void Return(List<HeldMessage> firsts)
    {
        foreach (var group in firsts.GroupBy(static message => message.Partition))
        {
            List<HeldMessage> messages = [];
            foreach (var first in group)
            {
                messages.Add(first);
                _pool.TakeFollowers(first, messages);
            }

            messages.ForEach(static message => message.Stage = MessageStage.Returning);
            var partition = _leases[group.Key];
            partition.Returning += messages.Count;
            partition.IsDrained = false;
            Orders.Add(new(OrderKind.Return) { Returned = [.. messages] });
        }
    }

    private void Drain()
    {
        if (_phase == Phase.Draining && _agenda.HasCome(_phaseEnd))
        {
            Interrupt();
        }

        var isIdle = Held == 0 && _leases.InFlight == 0;
        if (!isIdle && (_phase == Phase.Draining || !_agenda.HasCome(_phaseEnd)))
        {
            return;
        }

        _phase = Phase.Ended;
        foreach (var message in _pool.Held.Where(static message => message.Stage != MessageStage.Returning))
        {
            message.Stage = MessageStage.Abandoned;
            Orders.Add(new(OrderKind.Abandon, message));
        }

        Orders.Add(new(OrderKind.End));
    }

    private void Enter(Phase phase, TimeSpan longest)
    {
        _phase = phase;
        _phaseEnd = _agenda.Now + longest;
    }
}
