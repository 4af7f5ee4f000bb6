using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Queue.Frontier;
using Wetware.Queue.Messages;

namespace Wetware.Queue.Machine;

/// <summary>
/// An atomic change to several queues, in two passes over the same operations. The first pass calls a Check method for each operation, and
/// then <see cref="CheckRoom"/>. If all return Ok, the second pass performs the operations in the same order. The first pass changes
/// nothing, except that it can run overdue timers, and create the empty outbox of a subscriber.
/// </summary>
/// <remarks>
/// There is no undo, so the second pass must not fail. A transaction acks offset 7 twice. Each ack is valid alone, but the second would
/// find no message. So the first pass claims each message that it checks, and a second claim is a conflict.
/// </remarks>
internal sealed class Transaction(QueueState state)
{
    private readonly List<LiveQueue> _touched = [];

    /// <summary>The queues that get copies for subscribers, each with the length of its longest copy.</summary>
    private readonly Dictionary<LiveQueue, int> _inlets = [];
    private readonly List<int> _claimed = [];

    /// <summary>
    /// The claimed messages that are neither leased nor dead. They can be in the ready list, or enter it during the checks, so they have no
    /// room for <see cref="Message.IsClaimed"/>.
    /// </summary>
    private readonly HashSet<int> _claimedOpen = [];
    private readonly HashSet<(int Queue, UInt128 Key)> _counted = [];

    /// <summary>For each delivery of an outbox, in their order: why its queue can never take it; null if it can.</summary>
    private readonly Queue<string?> _undeliverable = new();
    private UInt128[] _keys = new UInt128[64];
    private int _keyCount;
    private int _keyNext;
    private ulong _stamp;
    private long _added;
    private long _removed;
    private long _bytesAdded;
    private long _bytesRemoved;
    private long _bytesChecked;
    private Pass _pass;

    private enum Pass : byte
    {
        /// <summary>No transaction is in progress.</summary>
        None,

        /// <summary>The first pass: operations are checked, and the messages that they name are claimed.</summary>
        Checking,

        /// <summary>The checks are over, and no message is claimed. The second pass follows if they have all passed.</summary>
        Checked,
    }

    /// <summary>
    /// Whether the last checked message exceeds the lifetime limit on accepted messages of a client's queue. Always false below cluster
    /// level 5.
    /// </summary>
    public bool IsBeyondAccepted { get; private set; }

    /// <summary>The bytes of the new messages that were checked. A message counts once, however many subscribers get it.</summary>
    public long BytesAdded => _bytesChecked;

    /// <summary>The number of the subscriber's inlet that <see cref="CheckRoom"/> has found full; otherwise 0.</summary>
    public int FullInlet { get; private set; }

    public void Begin()
    {
        Invariant.Check(_pass != Pass.Checking && _claimed.Count == 0);
        _pass = Pass.Checking;
        _counted.Clear();
        _stamp++;
        _touched.Clear();
        _keyCount = 0;
        _keyNext = 0;
        _added = 0;
        _removed = 0;
        _bytesAdded = 0;
        _bytesRemoved = 0;
        _bytesChecked = 0;
        _inlets.Clear();
        _undeliverable.Clear();
        FullInlet = 0;
    }

    /// <summary>Ends the first pass, whatever its result.</summary>
    public void EndChecks()
    {
        foreach (var slot in _claimed)
        {
            state.Messages[slot].IsClaimed = false;
        }

        _claimed.Clear();
        _claimedOpen.Clear();
        _pass = Pass.Checked;
    }

    /// <summary>Ends the second pass. It must have used exactly the dedupe keys that the first one has hashed.</summary>
    public void EndChanges()
    {
        Invariant.Check(_pass == Pass.Checked && _keyNext == _keyCount);
        _pass = Pass.None;
    }

    public QueueStatus CheckEnqueue(QueueId id, bool hasKey, ReadOnlySpan<byte> key, in NewMessage message)
    {
        if (
            (message.Length > QueueLimits.PayloadBytesMax && (message.Length > QueueLimits.StoredBytesMax || !IsReserved(id)))
            || key.Length > QueueLimits.KeyBytesMax
            || message.Delay > QueueLimits.TimeToLiveMillisecondsMax
            || message.TimeToLive > QueueLimits.TimeToLiveMillisecondsMax
            || message.Priority > QueueLimits.PriorityMax
            || message is { Group: > 0, Delay: > 0 }
        )
        {
            return QueueStatus.Malformed;
        }

        if (state.Queues.Find(id) is not { } queue)
        {
            return state.Queues.WhyAbsent(id);
        }

        if (message.IsDelivery && TryCheckUndeliverable(queue, hasKey, key, message.Length))
        {
            return QueueStatus.Ok;
        }

        if (hasKey != queue.Options.Dedupe && queue.Lanes is null)
        {
            return QueueStatus.KeyMismatch;
        }

        if (queue.Backlog is not null && message is not { Headers: [], Delay: 0, TimeToLive: 0, Length: <= QueueLimits.PackedBytesMax })
        {
            return QueueStatus.Malformed;
        }

        if ((ulong)message.Length > queue.BytesMax)
        {
            return QueueStatus.QueueBytesFull;
        }

        TimerProcessor.CatchUp(state, queue, 1);
        var known = hasKey && queue.Knows(Remember(KeySet.Fingerprint(key)));
        Touch(queue);
        IsBeyondAccepted = !known && !TryCount(queue, hasKey);
        if (known || LimitReached(queue, hasKey, message.Group))
        {
            return QueueStatus.Ok;
        }

        _bytesChecked += message.Length;
        if (queue.PendingStores)
        {
            Count(queue, message.Length);
        }
        else
        {
            queue.PendingAdded++;
        }

        // A message that waits behind a backlog must fit the subscribers too. So a full subscriber still stops the publishers.
        return queue.HasSubscribers ? CheckCopies(queue, message) : QueueStatus.Ok;
    }

    /// <summary>
    /// Checks a whole run (many enqueues in one operation) at once, if its queue <see cref="LiveQueue.IsPlain"/> and no message breaks a
    /// limit.
    /// </summary>
    /// <returns>False if the run was not checked. Then each message needs its own <see cref="CheckEnqueue"/>.</returns>
    public bool TryCheckRun(QueueId id, in RunReader run)
    {
        if (
            state.Queues.Find(id) is not { IsPlain: true } queue
            || run.Priority > QueueLimits.PriorityMax
            || (ulong)run.LongestBytes > Math.Min(QueueLimits.PayloadBytesMax, queue.BytesMax)
        )
        {
            return false;
        }

        TimerProcessor.CatchUpEach(state, queue, run.Count);
        Touch(queue);
        queue.PendingAdded += (uint)run.Count;
        queue.PendingBytesAdded += (uint)run.Bytes.Length;
        _added += run.Count;
        _bytesAdded += run.Bytes.Length;
        _bytesChecked += run.Bytes.Length;
        return true;
    }

    /// <summary>Checks an ack, which removes the message.</summary>
    public QueueStatus CheckAck(QueueId id, LeaseToken token) => CheckLease(id, token, leaves: true);

    /// <summary>Checks a nack or the extension of a lease. <c>milliseconds</c> is the nack's delay or the new visibility timeout.</summary>
    public QueueStatus CheckKeep(QueueId id, LeaseToken token, ulong milliseconds) =>
        milliseconds > QueueLimits.TimeToLiveMillisecondsMax ? QueueStatus.Malformed : CheckLease(id, token, leaves: false);

    /// <summary>Checks an operation that revives or drops a dead message.</summary>
    public QueueStatus CheckDead(QueueId id, ulong offset, bool leaves)
    {
        if (state.Queues.Find(id) is not { } queue)
        {
            return state.Queues.WhyAbsent(id);
        }

        var slot = queue.Index.Find(offset);
        if (slot == 0 || state.Messages.Read(slot).State != MessageState.Dead)
        {
            return QueueStatus.NotDead;
        }

        // An undeliverable message stays dead until the limit is raised. It would fill the queue, or make it drop all other messages.
        var isTooLarge = state.Messages.TriesOf(slot).Lease == 0 && (ulong)state.Messages.Read(slot).Payload.Length > queue.BytesMax;
        return isTooLarge && !leaves ? QueueStatus.QueueBytesFull : Claim(queue, slot, leaves);
    }

    /// <summary>Checks the removal of a message that no consumer has had.</summary>
    public QueueStatus CheckUndelivered(QueueId id, ulong offset)
    {
        if (state.Queues.Find(id) is not { } queue)
        {
            return state.Queues.WhyAbsent(id);
        }

        var slot = queue.Lanes is null ? queue.Index.Find(offset) : 0;
        return slot != 0 && state.Messages.TriesOf(slot).Lease == 0 ? Claim(queue, slot, leaves: true) : QueueStatus.NotDead;
    }

    /// <summary>Checks an operation on a message that was leased before, and awaits its retry.</summary>
    public QueueStatus CheckPending(QueueId id, ulong offset)
    {
        if (state.Queues.Find(id) is not { } queue)
        {
            return state.Queues.WhyAbsent(id);
        }

        var slot = queue.Lanes is null ? queue.Index.Find(offset) : 0;
        var isPending = (slot == 0 ? MessageState.None : state.Messages.Read(slot).State) switch
        {
            MessageState.Delayed => state.Messages.TriesOf(slot).Lease > 0,
            MessageState.Ready => queue.Retries.TryFind(offset, out _),
            _ => false,
        };
        return isPending ? Claim(queue, slot, leaves: false) : QueueStatus.NotDead;
    }

    /// <summary>
    /// Checks the limits on messages and bytes for the state after all operations, so what they remove makes room for what they add.
    /// </summary>
    /// <param name="keyBytes">The bytes that operations on keys add to the leaves of the key tree.</param>
    /// <param name="largeValueBytes">The bytes of large values that operations on keys add to the payload store.</param>
    public QueueStatus CheckRoom(long keyBytes, long largeValueBytes)
    {
        if (
            state.Messages.Count - _removed + _added > QueueLimits.MessagesMax
            || state.Payloads.BytesUsed - _bytesRemoved + _bytesAdded + largeValueBytes > QueueLimits.PayloadBytesTotalMax
            || state.Keys.Bytes + keyBytes > QueueLimits.KeyValueBytesTotalMax
        )
        {
            return _added > 0 || keyBytes > 0 ? QueueStatus.Full : QueueStatus.Ok;
        }

        foreach (var queue in _touched)
        {
            if (_inlets.Count > 0 && _inlets.TryGetValue(queue, out var longest) && !TakesCopies(queue, longest))
            {
                FullInlet = queue.Number;
                return QueueStatus.QueueMessagesFull;
            }

            // If a queue gives its new messages to subscribers, only its dedupe keys and its offsets are limited.
            if (queue.PendingAdded > 0 && CheckRoomOf(queue, queue.PendingStores) is not QueueStatus.Ok and var status)
            {
                return status;
            }
        }

        return QueueStatus.Ok;
    }

    public OperationOutcome Enqueue(QueueId id, bool hasKey, ReadOnlySpan<byte> label, in NewMessage message, out ulong offset)
    {
        var queue = state.Queues.Find(id)!;
        offset = 0;
        if (message.IsDelivery && _undeliverable.Dequeue() is { } reason)
        {
            offset = state.Lifecycle.EnqueueDead(queue, message, reason);
            return OperationOutcome.Done;
        }

        var key = hasKey ? _keys[_keyNext++] : UInt128.Zero;
        if (hasKey && queue.Knows(key))
        {
            queue.Duplicates++;
            state.Dirty.Add(queue);
            return OperationOutcome.Duplicate;
        }

        if (LimitReached(queue, hasKey, message.Group))
        {
            queue.Refused++;
            state.Dirty.Add(queue);
            return OperationOutcome.LimitReached;
        }

        if (hasKey)
        {
            queue.Keys?.Add(key);
            queue.Backlog?.AddKey(key);
        }

        if (!queue.PendingStores)
        {
            offset = state.Lifecycle.FanOut(queue, message);
            return OperationOutcome.Done;
        }

        var isHeld = message.IsHeld && queue.Backlog is not null;
        offset = queue.Lanes is { } lanes
            ? state.Lifecycle.Enqueue(queue, message with { Group = lanes.Enter(message.Group, hasKey, label, isHeld) })
            : state.Lifecycle.Enqueue(queue, message);
        return OperationOutcome.Done;
    }

    private static bool LimitReached(LiveQueue queue, bool hasKey, ulong group) =>
        (hasKey || queue.Lanes is null)
        && ((queue.Options.AcceptedMax > 0 && queue.Counted >= queue.Options.AcceptedMax) || queue.Lanes?.Accepts(group) == false);

    private static bool TakesCopies(LiveQueue inlet, int longest) =>
        (ulong)longest <= inlet.BytesMax
        && (inlet.Options.AcceptedMax == 0 || inlet.Accepted + inlet.PendingAdded <= inlet.Options.AcceptedMax)
        && CheckRoomOf(inlet, stores: true) == QueueStatus.Ok;

    private static QueueStatus CheckRoomOf(LiveQueue queue, bool stores)
    {
        // A queue that drops its oldest messages does so at the end of the command.
        var isLimited = stores && !queue.Options.DropsOldest;
        var live = queue.Live - queue.PendingRemoved + queue.PendingAdded;
        var bytes = queue.LimitedBytes - Math.Min(queue.LimitedBytes, queue.PendingBytesRemoved) + queue.PendingBytesAdded;
        var keys = (ulong)(queue.Keys?.Count ?? 0) + queue.PendingAdded;
        var span = queue.NextOffset + queue.PendingAdded - queue.Index.Oldest(queue.NextOffset);
        return isLimited && live > queue.MessagesMax ? QueueStatus.QueueMessagesFull
            : isLimited && bytes > queue.BytesMax ? QueueStatus.QueueBytesFull
            : queue.Keys is not null && keys > QueueLimits.KeysMax ? QueueStatus.QueueKeysFull
            : queue.Backlog is not null && queue.Accepted + queue.PendingAdded > QueueLimits.PackedCountMax ? QueueStatus.QueueSpanFull
            : span > QueueLimits.OffsetSpanMax ? QueueStatus.QueueSpanFull
            : QueueStatus.Ok;
    }

    /// <summary>Returns true if the delivery of an outbox becomes a dead letter. That needs no room within the queue's own limits.</summary>
    private bool TryCheckUndeliverable(LiveQueue queue, bool hasKey, ReadOnlySpan<byte> key, int length)
    {
        var reason = queue switch
        {
            { IsOfClients: false } or { Backlog: not null } => null,
            _ when hasKey != queue.Options.Dedupe => Undeliverable.KeyMismatch,
            _ when hasKey && queue.Knows(KeySet.Fingerprint(key)) => null,
            { Keys.Count: >= QueueLimits.KeysMax, Options.DedupeMilliseconds: 0 } => Undeliverable.KeysFull,
            _ => queue.WhyNever(length),
        };
        _undeliverable.Enqueue(reason);
        if (reason is not null)
        {
            IsBeyondAccepted = false;
            _bytesChecked += length;
            CountInTotals(length);
        }

        return reason is not null;
    }

    private QueueStatus CheckCopies(LiveQueue source, in NewMessage message)
    {
        var length = message.Length;
        foreach (var subscription in source.Subscribers)
        {
            if (SubscriptionHandler.OpenInlet(state, source, subscription) is not { } inlet)
            {
                return QueueStatus.QueuesFull;
            }

            if (message.IsDelivery && inlet.WhyNever(length) is not null)
            {
                CountInTotals(length);
                continue;
            }

            TimerProcessor.CatchUp(state, inlet, 1);
            Touch(inlet);
            Count(inlet, length);
            _inlets[inlet] = Math.Max(length, _inlets.GetValueOrDefault(inlet));
        }

        return QueueStatus.Ok;
    }

    private void Count(LiveQueue queue, int length)
    {
        queue.PendingAdded++;
        queue.PendingBytesAdded += (uint)length;
        CountInTotals(length);
    }

    private void CountInTotals(int length)
    {
        _added++;
        _bytesAdded += length;
    }

    /// <summary>
    /// Counts a new message towards its queue's lifetime limit on accepted messages, and returns false if that is exceeded. Messages of one
    /// transaction with the same dedupe key count once.
    /// </summary>
    private bool TryCount(LiveQueue queue, bool hasKey)
    {
        if (queue.Options.AcceptedMax == 0 || state.Level < FeatureLevel.WholeTransactions || !queue.IsOfClients)
        {
            return true;
        }

        if (!hasKey || _counted.Add((queue.Number, _keys[_keyCount - 1])))
        {
            queue.PendingAccepted++;
        }

        return queue.Counted + queue.PendingAccepted <= queue.Options.AcceptedMax;
    }

    private bool IsReserved(QueueId id) => state.Queues.Find(id)?.Name.AsSpan().StartsWith(QueueLimits.ReservedNames) == true;

    private QueueStatus CheckLease(QueueId id, LeaseToken token, bool leaves)
    {
        if (state.Queues.Find(id) is not { } queue)
        {
            return state.Queues.WhyAbsent(id);
        }

        var slot = queue.Index.Find(token.Offset);
        if (slot == 0)
        {
            return QueueStatus.LeaseLost;
        }

        if (state.Messages.Read(slot).State == MessageState.Waiting)
        {
            return CheckLent(queue, slot, token, leaves);
        }

        ref readonly var message = ref state.Messages.Read(slot);
        var isHeld =
            message.State == MessageState.Leased && state.Messages.TriesOf(slot).Lease == token.Lease && message.Deadline > state.Clock;
        return isHeld ? Claim(queue, slot, leaves) : QueueStatus.LeaseLost;
    }

    /// <summary>An operation on a lent message can change its whole run. So it claims the run's leader, and no second one can.</summary>
    private QueueStatus CheckLent(LiveQueue queue, int slot, LeaseToken token, bool leaves)
    {
        var leader = state.Messages.TriesOf(slot).Lease == token.Lease ? GroupRuns.LeaderOf(state.Messages, queue.Groups, slot) : 0;
        if (leader == 0 || state.Messages.Read(leader).Deadline <= state.Clock || TimerProcessor.HasExpired(state, slot))
        {
            return QueueStatus.LeaseLost;
        }

        var status = Claim(queue, leader, leaves: false);
        return status == QueueStatus.Ok ? Claim(queue, slot, leaves) : status;
    }

    private QueueStatus Claim(LiveQueue queue, int slot, bool leaves)
    {
        if (state.Messages.Read(slot).State is MessageState.Leased or MessageState.Dead)
        {
            ref var message = ref state.Messages[slot];
            if (message.IsClaimed)
            {
                return QueueStatus.Conflict;
            }

            message.IsClaimed = true;
            _claimed.Add(slot);
        }
        else if (TimerProcessor.HasExpired(state, slot))
        {
            // Its timer is overdue, and the check of a later operation could run it. The second pass would then find no message.
            return QueueStatus.NotDead;
        }
        else if (!_claimedOpen.Add(slot))
        {
            return QueueStatus.Conflict;
        }

        Touch(queue);
        if (leaves)
        {
            var bytes = state.Messages.Read(slot).Payload.Length;
            queue.PendingRemoved++;
            queue.PendingBytesRemoved += (uint)bytes;
            _removed++;
            _bytesRemoved += bytes;
        }

        return QueueStatus.Ok;
    }

    private void Touch(LiveQueue queue)
    {
        if (queue.PendingStamp != _stamp)
        {
            queue.PendingStamp = _stamp;
            queue.PendingAccepted = 0;
            queue.PendingStores = queue.Stores;
            (queue.PendingAdded, queue.PendingRemoved) = (0, 0);
            (queue.PendingBytesAdded, queue.PendingBytesRemoved) = (0, 0);
            _touched.Add(queue);
        }
    }

    private UInt128 Remember(UInt128 key)
    {
        if (_keyCount == _keys.Length)
        {
            Array.Resize(ref _keys, _keyCount * 2);
        }

        Invariant.Check(_keyCount < QueueLimits.OperationsMax);
        return _keys[_keyCount++] = key;
    }
}
