using System.Numerics;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client.Scheduling;

/// <summary>
/// The messages that a consumer holds, and the places of its handlers. It starts messages in the order of their leases, ends handlers at
/// their timeouts, and tells how many more messages the consumer has room for.
/// </summary>
/// <remarks>
/// Of a run, only the first message takes a place or waits for one. When it has succeeded, the next joins the end of the line. So the runs
/// a1, a2, a3 and b1, b2 reach a single handler as a1, b1, a2, b2, a3, as they would without runs.
/// </remarks>
internal sealed class HandlerPool(ConsumerSettings settings, Agenda agenda)
{
    private readonly List<HeldMessage> _held = [];

    /// <summary>Invariant: it is empty unless all places are taken, or the pool is closed.</summary>
    private readonly Queue<HeldMessage> _waiting = new();

    /// <summary>The messages that can no longer start. Those of a partition are in their order, and none of it waits.</summary>
    private readonly List<HeldMessage> _late = [];

    private readonly PrefetchWindow _window = new(
        settings.Concurrency,
        settings.IsLoop ? PrefetchWindow.SerialLatencies : PrefetchWindow.OverlappedLatencies
    );

    private TimeSpan _lastStart;
    private int _hung;

    /// <summary>The number of messages that follow another one.</summary>
    private int _followers;

    /// <summary>The number of handlers that have succeeded in a row, up to the length of the longest run.</summary>
    private int _successes;

    /// <summary>Whether a queue has had a limit on its concurrency or its rate, near or far.</summary>
    private bool _hasLimits = settings.IsLimited;

    /// <summary>The messages whose leases have not ended.</summary>
    public IReadOnlyList<HeldMessage> Held => _held;

    public long HeldBytes { get; private set; }

    /// <summary>The number of places that are taken. Invariant: from 0 to the concurrency.</summary>
    public int Running { get; private set; }

    public int Waiting => _waiting.Count;

    public bool IsFull => Running == settings.Concurrency;

    /// <summary>Whether the consumer stops. No handler starts then.</summary>
    public bool IsClosed { get; private set; }

    /// <summary>The first message of each rest of a run that must go back now. The caller removes them.</summary>
    public List<HeldMessage> Cut { get; } = [];

    public bool HasLate => _late.Count > 0;

    /// <summary>Whether a limit on the queue's concurrency or rate is near. The consumer then leases only for its free handlers.</summary>
    /// <remarks>
    /// The queue counts a message when it is leased. Prefetched ones would hold places that an idle consumer could use, and would start
    /// together when a slow handler returns.
    /// </remarks>
    public bool IsNearLimit { get; set; } = settings.IsLimited;

    /// <summary>Whether all places have been taken for a visibility timeout, in which no handler has returned.</summary>
    public bool IsStalled { get; private set; }

    /// <summary>Whether no handler can start, because too many run on past their timeouts.</summary>
    public bool IsStuck => _hung >= ConsumerLimits.HungMax + settings.Concurrency;

    /// <summary>Whether the waiting messages should go back to their queues. There is no room until they have left.</summary>
    public bool HasSurplus
    {
        get => _waiting.Count > 0 && (field || IsStalled || IsClosed);
        private set;
    }

    /// <inheritdoc cref="PrefetchWindow.CanReturn"/>
    public bool CanReturn => _window.CanReturn;

    /// <summary>Whether waiting messages go back soon, and keep their places in the queue.</summary>
    public bool IsImpatient => (settings.FixedPrefetch is null || _hasLimits) && CanReturn;

    /// <summary>The number of messages that the consumer wants beyond those that it can start.</summary>
    public int Prefetch => IsNearLimit ? 0 : settings.FixedPrefetch ?? _window.SizeAt(HeldBytes);

    /// <summary>The number of messages of its group that the consumer wants behind each ready one.</summary>
    /// <remarks>
    /// A failure sends the rest of its run back, so runs grow with the successes in a row. A loop that passes its leases on to other tasks
    /// has none, and gets no runs. The result is a power of four, so that few commands need to be cached.
    /// </remarks>
    public int RunLength
    {
        get
        {
            if (settings.FixedPrefetch is not null || settings.HasBatches || _followers >= QueueLimits.LeaseCountMax)
            {
                return 0;
            }

            var length = (uint)Math.Min(Math.Min(4 * _successes, _window.RunLength), QueueLimits.LeaseCountMax);
            return length == 0 ? 0 : 1 << (BitOperations.Log2(length) & ~1);
        }
    }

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
        if (IsClosed || IsStalled || HasSurplus || (HasLate && settings.Partitions == 1))
        {
            return 0;
        }

        var taken = Running + _waiting.Count + asked;
        if (settings.IsLoop)
        {
            var count = IsNearLimit ? 1 : settings.FixedPrefetch ?? (1 + Prefetch);
            return taken > 0 ? 0 : Math.Min(count, QueueLimits.LeaseCountMax);
        }

        var prefetch = Prefetch;
        var filled = taken - settings.Concurrency;
        if (filled > prefetch / 2)
        {
            return 0;
        }

        return Math.Clamp(Math.Min(prefetch - filled, HeldMax - (_held.Count - _followers) - asked), 0, QueueLimits.LeaseCountMax);
    }

    /// <summary>Takes a leased message. The messages of one reply must come in their order, and nothing in between.</summary>
    public void Add(HeldMessage message)
    {
        Hold(message);
        var leasedAt = agenda.Now - message.Age;
        message.StartBy = (leasedAt + message.StartWithin) ?? TimeSpan.MaxValue;
        if (message.Follows)
        {
            Follow(_held[^2], message, leasedAt);
        }
        else if (HasLate && IsLate(message.Partition))
        {
            message.Stage = MessageStage.Waiting;
            _late.Add(message);
        }
        else if (!IsFull && !IsClosed)
        {
            Start(message);
        }
        else
        {
            Enqueue(message);
            if (message.StartBy <= agenda.Now)
            {
                MakeLate(message.Partition);
            }
        }
    }

    /// <summary>Counts a message as held. The caller gives it its stage.</summary>
    public void Hold(HeldMessage message)
    {
        Invariant.Check(message.Stage == MessageStage.Free);
        message.Index = _held.Count;
        message.Next = null;
        message.IsCovered = false;
        _held.Add(message);
        HeldBytes += message.Bytes;
    }

    public void Close()
    {
        IsClosed = true;
        foreach (var message in _held)
        {
            if (message.Stage is MessageStage.Running or MessageStage.Overdue)
            {
                CutRun(message);
            }
        }
    }

    /// <summary>Records that a handler has succeeded, and lets the next message of its run wait for a place.</summary>
    public void Succeed(HeldMessage message)
    {
        _successes = Math.Min(_successes + 1, QueueLimits.LeaseCountMax);
        if (message.Next is not { } next)
        {
            return;
        }

        if (next.StartBy <= agenda.Now)
        {
            CutRun(message);
            return;
        }

        message.Next = null;
        message.IsCovered = true;
        _followers--;
        Enqueue(next);
    }

    /// <summary>Records that a handler has not succeeded, so that no later message of its run may start.</summary>
    public void Fail(HeldMessage message)
    {
        _successes = 0;
        CutRun(message);
    }

    /// <summary>Gives up the messages that follow one that has started.</summary>
    public void CutRun(HeldMessage started)
    {
        if (started.Next is { } next)
        {
            started.Next = null;
            _followers--;
            Cut.Add(next);
        }
    }

    /// <summary>Takes the messages that follow one that goes back, and adds them to a list.</summary>
    public void TakeFollowers(HeldMessage returned, List<HeldMessage> taken)
    {
        for (var last = returned; last.Next is { } next; last = next)
        {
            last.Next = null;
            next.IsCovered = true;
            _followers--;
            taken.Add(next);
        }
    }

    /// <summary>Takes back a message that has started, but that no handler has seen.</summary>
    public void Skip(HeldMessage message)
    {
        PassPlace(message);
        message.Stage = MessageStage.Waiting;
        _late.Insert(0, message);
    }

    /// <summary>Takes the late messages that pass a test.</summary>
    public List<HeldMessage> TakeLate(Predicate<HeldMessage> isTaken)
    {
        var taken = _late.FindAll(isTaken);
        _late.RemoveAll(isTaken);
        return taken;
    }

    /// <summary>Records a reply, after its messages were added.</summary>
    public void Leased(in LeaseReply reply)
    {
        // The limits are new, and have not counted the messages that wait.
        if (!_hasLimits && (reply.IsLimited || reply.Hint == LeaseHint.NearLimit))
        {
            _hasLimits = true;
            HasSurplus = true;
        }

        _window.Leased(reply.Latency, reply.Hint);
        CheckPatience();
    }

    /// <summary>Gives the place of a message's handler to the next message.</summary>
    public void PassPlace(HeldMessage ended)
    {
        Running--;
        _window.Finish(agenda.Now, ended.Since);
        SetStalled(false);
        while (!IsClosed && _waiting.TryPeek(out var next))
        {
            if (agenda.Now < next.StartBy)
            {
                Start(_waiting.Dequeue());
                return;
            }

            MakeLate(next.Partition);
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

        for (var i = 0; _followers > 0 && i < _held.Count; i++)
        {
            if (_held[i] is { Stage: MessageStage.Running or MessageStage.Overdue, Next: { } next } && agenda.HasCome(next.StartBy))
            {
                CutRun(_held[i]);
            }
        }

        SetStalled(IsFull && agenda.HasCome(_lastStart + settings.Visibility));
        CheckPatience();
    }

    /// <remarks>
    /// A process stands still between messages 2 and 3 of a run. The lease expires, and another consumer handles 1 to 9. The first must
    /// not go on with 3 when it wakes, and the renewer may notice the loss too late. So a run ends well before its lease can.
    /// </remarks>
    private void Follow(HeldMessage previous, HeldMessage message, TimeSpan leasedAt)
    {
        Invariant.Check(previous.Partition == message.Partition && previous.Next is null);
        var end = Math.Min((leasedAt + (settings.Visibility / 2)).Ticks, (agenda.Now + _window.Patience).Ticks);
        message.StartBy = new(Math.Min(message.StartBy.Ticks, end));
        message.Stage = MessageStage.Following;
        previous.Next = message;
        _followers++;
        WatchRun(previous);
    }

    /// <summary>Asks for a step when the rest of a message's run is late. That time may have passed, but a deadline must be ahead.</summary>
    private void WatchRun(HeldMessage message)
    {
        if (message.Next is { } next)
        {
            agenda.WakeAt(next.StartBy > agenda.Now ? next.StartBy : agenda.Now + TimeSpan.FromMilliseconds(1));
        }
    }

    private void Enqueue(HeldMessage message)
    {
        if (_waiting.Count == 0)
        {
            HasSurplus = false;
        }

        message.Stage = MessageStage.Waiting;
        message.Since = agenda.Now;
        _waiting.Enqueue(message);
    }

    private bool IsLate(int partition) => _late.Exists(message => message.Partition == partition);

    /// <summary>Gives up all waiting messages of a partition, because none may overtake one that can no longer start.</summary>
    private void MakeLate(int partition) => _late.AddRange(TakeWaiting(message => message.Partition == partition));

    private void Start(HeldMessage message)
    {
        WatchRun(message);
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
                Fail(message);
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
