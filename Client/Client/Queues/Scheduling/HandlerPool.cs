using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client.Scheduling;

/// <summary>
/// The messages that a consumer holds, and the places of its handlers. It starts messages in the order of their leases, ends handlers at
/// their timeouts, and tells how many more messages the consumer has room for.
/// </summary>
internal sealed class HandlerPool(ConsumerSettings settings, Agenda agenda)
{
    private readonly List<HeldMessage> _held = [];

    /// <summary>Invariant: it is empty unless all places are taken, or the pool is closed.</summary>
    private readonly Queue<HeldMessage> _waiting = new();

    private readonly PrefetchWindow _window = new(
        settings.Concurrency,
        settings.IsLoop ? PrefetchWindow.SerialLatencies : PrefetchWindow.OverlappedLatencies
    );

    private TimeSpan _lastStart;
    private int _hung;

    /// <summary>The messages whose leases have not ended.</summary>
    public IReadOnlyList<HeldMessage> Held => _held;

    public long HeldBytes { get; private set; }

    /// <summary>The number of places that are taken. Invariant: from 0 to the concurrency.</summary>
    public int Running { get; private set; }

    public int Waiting => _waiting.Count;

    public bool IsFull => Running == settings.Concurrency;

    /// <summary>Whether the consumer stops. No handler starts then.</summary>
    public bool IsClosed { get; set; }

    /// <summary>Whether the queue limits its concurrency or its rate. The consumer then leases only for its free handlers.</summary>
    /// <remarks>
    /// The queue counts a message when it is leased. Prefetched ones would hold places that an idle consumer could use, and would start
    /// together when a slow handler returns.
    /// </remarks>
    public bool IsLimited { get; set; } = settings.IsLimited;

    /// <summary>Whether all places have been taken for a visibility timeout, in which no handler has returned.</summary>
    public bool IsStalled { get; private set; }

    /// <summary>Whether no handler can start, because too many run on past their timeouts.</summary>
    public bool IsStuck => _hung >= ConsumerLimits.HungMax + settings.Concurrency;

    /// <summary>Whether the waiting messages should go back to their queues. There is no room until they have left.</summary>
    public bool HasSurplus
    {
        get => _waiting.Count > 0 && (field || IsStalled || IsClosed || IsLimited);
        private set;
    }

    /// <inheritdoc cref="PrefetchWindow.CanReturn"/>
    public bool CanReturn => _window.CanReturn;

    /// <summary>Whether waiting messages go back soon, and keep their places in the queue.</summary>
    public bool IsImpatient => (settings.FixedPrefetch is null || IsLimited) && CanReturn;

    /// <summary>The number of messages that the consumer wants beyond those that it can start.</summary>
    public int Prefetch => IsLimited ? 0 : settings.FixedPrefetch ?? _window.SizeAt(HeldBytes);

    /// <summary>The most messages whose leases have not ended, which includes those whose acks are deferred or in flight.</summary>
    public int HeldMax
    {
        get
        {
            if (settings.IsSerial)
            {
                return 1;
            }

            // A window that has just shrunk must not wait for the acks of its earlier messages.
            var window = HeldBytes < PrefetchWindow.BytesMax ? QueueLimits.LeaseCountMax : 0;
            return 2 * (settings.Concurrency + (settings.FixedPrefetch ?? window));
        }
    }

    /// <summary>Whether suspects could start at once: a place is free, and no other suspect is held.</summary>
    public bool CanStartSuspects => !IsFull && !_held.Exists(static message => message is { IsSuspect: true, IsLost: false });

    /// <summary>
    /// The number of messages to lease now, beside the <c>asked</c> ones of the lease commands in flight. It is 0 while more than half of
    /// the window is filled, so that leases come in batches.
    /// </summary>
    public int RoomBeside(int asked)
    {
        if (IsClosed || IsStalled || HasSurplus)
        {
            return 0;
        }

        var taken = Running + _waiting.Count + asked;
        if (settings.IsLoop)
        {
            var count = IsLimited ? 1 : settings.FixedPrefetch ?? (1 + Prefetch);
            return taken > 0 ? 0 : Math.Min(count, QueueLimits.LeaseCountMax);
        }

        var prefetch = Prefetch;
        var filled = taken - settings.Concurrency;
        if (filled > prefetch / 2)
        {
            return 0;
        }

        return Math.Clamp(Math.Min(prefetch - filled, HeldMax - _held.Count - asked), 0, QueueLimits.LeaseCountMax);
    }

    public void Add(HeldMessage message)
    {
        Invariant.Check(message.Stage == MessageStage.Free);
        message.Index = _held.Count;
        _held.Add(message);
        HeldBytes += message.Bytes;
        if (!IsFull && !IsClosed)
        {
            Start(message);
            return;
        }

        if (_waiting.Count == 0)
        {
            HasSurplus = false;
        }

        message.Stage = MessageStage.Waiting;
        message.Since = agenda.Now;
        _waiting.Enqueue(message);
    }

    /// <summary>Records a reply, after its messages were added.</summary>
    public void Leased(in LeaseReply reply)
    {
        _window.Leased(reply.Latency, reply.Hint);
        CheckPatience();
    }

    /// <summary>Gives the place of a message's handler to the next message.</summary>
    public void PassPlace(HeldMessage ended)
    {
        Running--;
        _window.Finish(agenda.Now, ended.Since);
        SetStalled(false);
        if (!IsClosed && _waiting.TryDequeue(out var next))
        {
            Start(next);
        }
    }

    /// <summary>Records that a handler has returned after its attempt was failed.</summary>
    public void HungReturned(HeldMessage message)
    {
        _hung--;
        if (_hung >= ConsumerLimits.HungMax)
        {
            PassPlace(message);
        }
    }

    /// <summary>Takes the waiting messages that pass a test out of the line, and closes the window.</summary>
    public List<HeldMessage> TakeWaiting(Predicate<HeldMessage> isTaken)
    {
        List<HeldMessage> taken = [];
        for (var left = _waiting.Count; left > 0; left--)
        {
            var message = _waiting.Dequeue();
            if (isTaken(message))
            {
                taken.Add(message);
            }
            else
            {
                _waiting.Enqueue(message);
            }
        }

        _window.Close();
        return taken;
    }

    public void Remove(HeldMessage message, MessageStage next)
    {
        Invariant.Check(_held[message.Index] == message);
        var last = _held[^1];
        last.Index = message.Index;
        _held[message.Index] = last;
        _held.RemoveAt(_held.Count - 1);
        HeldBytes -= message.Bytes;
        message.Stage = next;
    }

    public void CheckDeadlines()
    {
        if (settings.Timeout is { } timeout)
        {
            EndOverdue(timeout);
        }

        SetStalled(IsFull && agenda.HasCome(_lastStart + settings.Visibility));
        CheckPatience();
    }

    private void Start(HeldMessage message)
    {
        Running++;
        _window.Start(agenda.Now);
        _lastStart = agenda.Now;
        message.Stage = MessageStage.Running;
        message.Since = agenda.Now;
        agenda.Orders.Add(new(OrderKind.Start, message));
        if (IsFull)
        {
            agenda.WakeAt(agenda.Now + settings.Visibility);
        }

        if (settings.Timeout is { } timeout)
        {
            agenda.WakeAt(agenda.Now + timeout);
        }
    }

    private void CheckPatience()
    {
        if (IsImpatient && _waiting.TryPeek(out var oldest) && agenda.HasCome(oldest.Since + _window.Patience))
        {
            HasSurplus = true;
        }
    }

    private void SetStalled(bool isStalled)
    {
        if (IsStalled != isStalled)
        {
            IsStalled = isStalled;
            agenda.Orders.Add(new(OrderKind.StallChanged));
        }
    }

    private void EndOverdue(TimeSpan timeout)
    {
        var grace = timeout < ConsumerLimits.GraceMax ? timeout : ConsumerLimits.GraceMax;
        for (var i = _held.Count - 1; i >= 0; i--)
        {
            var message = _held[i];
            if (message.Stage == MessageStage.Running && agenda.HasCome(message.Since + timeout))
            {
                message.Stage = MessageStage.Overdue;
                message.CancelledAt = agenda.Now;
                agenda.Orders.Add(new(OrderKind.Interrupt, message));
            }

            if (message.Stage == MessageStage.Overdue && agenda.HasCome(message.CancelledAt + grace))
            {
                Remove(message, MessageStage.Hung);
                agenda.Orders.Add(new(OrderKind.TimeOut, message));
                _hung++;
                if (_hung <= ConsumerLimits.HungMax)
                {
                    PassPlace(message);
                }
            }
        }
    }
}
