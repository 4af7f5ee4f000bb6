using Wetware.Protocol.Queues;
using Wetware.Queue.Frontier;
using Wetware.Queue.Messages;
using Wetware.Queue.Snapshots;
using Wetware.Queue.Storage;

namespace Wetware.Queue;

/// <summary>
/// A queue: its list of ready messages, its index by offset, its dedupe keys and its counters. It is part of the <see cref="QueueState"/>.
/// Invariant: <see cref="Ready"/>, <see cref="Delayed"/>, <see cref="Leased"/>, <see cref="Waiting"/> and <see cref="Dead"/> count the live
/// messages by state.
/// </summary>
internal sealed class LiveQueue(
    int number,
    byte[] name,
    QueueOptions options,
    uint account,
    MessageStore messages,
    ColdStore cold,
    RecordPager records
)
{
    public readonly int Number = number;
    public readonly byte[] Name = name;

    /// <summary>The queue's options. Only <see cref="QueueState.SetOptions"/> changes them.</summary>
    public QueueOptions Options = options;

    /// <summary>The account that created the queue; 0 for the cluster itself.</summary>
    public readonly uint Account = account;
    public readonly OffsetIndex Index = new(messages, number);

    /// <summary>The ready messages.</summary>
    public ReadyList Line = new(messages);

    public MessageGroups Groups = new(messages);

    /// <summary>
    /// The queue's timers. While the queue is in service (not being moved to another Raft group), only the <see cref="TimerSchedule"/>
    /// changes them.
    /// </summary>
    public readonly TimerHeap Timers = new(messages);

    /// <summary>The queue's position in the <see cref="TimerSchedule"/>; negative if it is not there. Not replicated.</summary>
    public int TimerPlace = -1;

    /// <summary>
    /// The partly built ready list, groups and timers, while a queue that a split has moved to this Raft group is opened in several steps;
    /// otherwise null.
    /// </summary>
    public QueueIndexBuilder? Opening;

    /// <summary>Its dedupe keys; null if it has no deduplication or is packed. Only <see cref="QueueState.SetOptions"/> sets them.</summary>
    public DedupeWindow? Keys = options is { Dedupe: true, IsPacked: false } ? new(options.DedupeMilliseconds, cold) : null;

    /// <summary>When the messages were published.</summary>
    public Timeline Timeline = new();

    /// <summary>
    /// The name of the queue to which messages move when they have used up their attempts; empty if they stay in this queue.
    /// </summary>
    public byte[] DeadLetters = System.Text.Encoding.UTF8.GetBytes(options.DeadLetters);

    /// <summary>The records of its dead letters, by their offsets. Only the <see cref="DeadLetterLedger"/> changes them.</summary>
    public readonly RecordSet Letters = new(records);

    /// <summary>The same records, by the names of their source queues.</summary>
    public readonly Dictionary<string, LetterGroup> LetterGroups = [with(StringComparer.Ordinal)];

    /// <summary>The number of those records that are of an <see cref="Undeliverable"/> message of another queue.</summary>
    public int UndeliverableLetters;

    /// <summary>The last failures of the messages that get another attempt. Only the <see cref="DeadLetterLedger"/> changes them.</summary>
    public readonly RecordSet Retries = new(records);

    /// <summary>Whether an operator has paused it. Invariant: a paused queue has no lanes, whose pause is another one.</summary>
    public bool IsPaused;

    /// <summary>Its recent starts. Invariant: it is null unless the options limit the rate.</summary>
    public RateLimiter? Rate = options.RateMax == 0 ? null : new(options.RateMax, options.RatePeriodMilliseconds);

    /// <summary>
    /// The queue's lanes (sub-queues with their own rate limits), which take the place of <see cref="Line"/> and <see cref="Groups"/>; null
    /// if it has none.
    /// </summary>
    public LaneSet? Lanes;

    /// <summary>
    /// The dedupe keys and the waiting messages of a packed queue, which stores many small messages together in blocks; null for other
    /// queues.
    /// </summary>
    public Backlog? Backlog;

    /// <summary>The queues that get its new messages. The array is replaced and never changed, so a snapshot can share it.</summary>
    public Subscription[] Subscribers = [];

    public QueuePhase Phase;

    /// <summary>
    /// The part of <see cref="Bytes"/> that is in dead letters which were never leased, because the queue could not take them. They do not
    /// count towards its limit, or one large message would keep out all later ones.
    /// </summary>
    public ulong UndeliverableBytes;

    /// <summary>
    /// Whether the queue was in a transaction with keys of clients, or with leases of another queue. A split could separate the queue from
    /// those. Not part of the digest (the hash of the replicated state).
    /// </summary>
    public bool IsUsedWithKeys;

    public ulong NextOffset;

    public QueueRecovery Recovery;

    /// <summary>The order number, which sorts ready and waiting messages, for the next message that enters one of these states.</summary>
    public ulong NextOrder = 1;

    public ulong Ready;
    public ulong Delayed;
    public ulong Leased;
    public ulong Dead;
    public ulong Waiting;
    public ulong Acked;
    public ulong Dropped;
    public ulong Duplicates;
    public ulong Refused;
    public ulong Expired;
    public ulong Nacked;

    /// <summary>Bytes of the payloads and headers of all messages.</summary>
    public ulong Bytes;

    /// <summary>The number of the transaction whose checks filled the Pending fields below. Not replicated.</summary>
    public ulong PendingStamp;
    public ulong PendingAdded;
    public ulong PendingAccepted;
    public ulong PendingRemoved;
    public ulong PendingBytesAdded;
    public ulong PendingBytesRemoved;

    /// <summary>Whether that transaction stores its new messages here, instead of giving them to subscribers.</summary>
    public bool PendingStores;

    /// <summary>The number of the queue's dedupe keys at the end of the last command that changed it.</summary>
    public int KeysSealed;

    /// <summary><see cref="PackedBytes"/> at the end of the last command that changed it.</summary>
    public long PackedBytesSealed;

    public bool Dirty;

    /// <summary>Whether the queue was deleted, and is no longer part of the state.</summary>
    public bool IsRemoved;
    private ulong _hash;
    private ulong _usesHash;

    public QueueUses Uses
    {
        get;
        set
        {
            field = value;
            _usesHash = value.Hash;
        }
    } = QueueUses.None;

    public bool IsServing => Phase == QueuePhase.Serving;

    public bool HasSubscribers => Subscribers.Length > 0;

    /// <inheritdoc cref="QueueTraits.Source"/>
    public bool IsSource => Uses.Has(QueueTraits.Source);

    /// <summary>
    /// Whether a new message is stored here: there is no subscriber, or it must not overtake earlier messages on its way to them.
    /// </summary>
    public bool Stores => !HasSubscribers || (IsSource && Live > Dead);

    /// <summary>The bytes that count towards <see cref="BytesMax"/>.</summary>
    public ulong LimitedBytes => Bytes - UndeliverableBytes;

    /// <summary>
    /// Whether it has no deduplication, limit on accepted messages, lanes, packing or subscribers. Then a run (many enqueues in one
    /// operation) can be added as a whole.
    /// </summary>
    public bool IsPlain => Options is { Dedupe: false, AcceptedMax: 0 } && Lanes is null && Backlog is null && !HasSubscribers;

    /// <summary>New lease numbers are above this number. Each recovery from a backup raises it.</summary>
    /// <remarks>
    /// A consumer holds lease 1 of offset 7. The cluster is restored to a time before that message, and a new message gets offset 7. If its
    /// first lease were number 1 too, the old consumer's ack would remove a message that it has never seen.
    /// </remarks>
    public uint LeaseFloor => Recovery.Count << 24;

    public bool IsOfClients => Lanes is null && !Name.AsSpan().StartsWith(QueueLimits.ReservedNames);

    /// <summary>About how many bytes of memory its lanes and its backlog take.</summary>
    public long PackedBytes => IsRemoved ? 0 : ((long)(Lanes?.All.Count ?? 0) * Limits.LaneBytes) + (Backlog?.BytesHeld ?? 0);

    // The number of messages ever accepted. Each of them has had an offset or is still in the backlog.
    public ulong Accepted => NextOffset + Packed;

    /// <summary>
    /// The count that is compared with the limit on accepted messages: dedupe keys for a queue with lanes, otherwise messages.
    /// </summary>
    public ulong Counted => Lanes is null ? Accepted : Backlog?.KeysAccepted ?? (ulong)Keys!.Count;

    /// <summary>The slot (the number in the message store) of the message that is leased next; 0 if there is none.</summary>
    public int First => Lanes?.First ?? Line.First;

    /// <summary>The number of messages that can be leased now. Each lane counts as one at most.</summary>
    private ulong Offered => Lanes is null ? Ready : (ulong)Lanes.DueCount;

    /// <summary>The number of further leases that the pause and the limit on concurrency allow.</summary>
    private ulong FreePlaces
    {
        get
        {
            if (IsPaused)
            {
                return 0;
            }

            return Options.ConcurrencyMax == 0 ? ulong.MaxValue : Options.ConcurrencyMax - Math.Min(Leased, Options.ConcurrencyMax);
        }
    }

    /// <summary>When the rate limit allows the next start, if nothing else keeps a ready message back; otherwise 0.</summary>
    public ulong NextStart => IsServing && Ready > 0 && FreePlaces > 0 ? Rate?.OpensAt ?? 0 : 0;

    private ulong Packed => Backlog?.Count ?? 0;

    public ulong Live => Ready + Delayed + Leased + Dead + Waiting;

    public ulong MessagesMax => Options.MessagesMax == 0 ? QueueLimits.MessagesMax : Options.MessagesMax;

    public ulong BytesMax => Options.BytesMax == 0 ? ulong.MaxValue : Options.BytesMax;

    /// <summary>Whether it has reached half of its limit on messages or on bytes.</summary>
    public bool IsHalfFull => 2 * Live >= MessagesMax || 2 * LimitedBytes >= BytesMax;

    /// <summary>
    /// Whether no further message can be leased until a lease ends, and something waits for that: the limit on concurrency is reached, the
    /// other messages are behind leased ones of their groups, or the queue is full.
    /// </summary>
    public bool AwaitsAcks =>
        (Options.ConcurrencyMax > 0 && Leased >= Options.ConcurrencyMax)
        || (Ready == 0 && (Waiting > 0 || (!Options.DropsOldest && Live >= MessagesMax)));

    /// <summary>Whether the queue removes messages or forgets dedupe keys by itself.</summary>
    public bool IsRetaining => Options.DropsOldest || Options.RetentionMilliseconds > 0 || Options.DedupeMilliseconds > 0;

    public QueueStats Stats =>
        new()
        {
            Ready = Offered,
            Delayed = Delayed,
            Leased = Leased,
            Dead = Dead,
            Accepted = Accepted,
            Acked = Acked,
            Dropped = Dropped,
            Duplicates = Duplicates,
            Refused = Refused,
            Expired = Expired,
            Nacked = Nacked,
            Waiting = Waiting + Packed + Ready - Offered,
            Bytes = Bytes + (Backlog?.Bytes ?? 0),
            Oldest = Live == 0 || Timeline.Spans.Count == 0 ? 0 : Timeline.Spans[0].First,
        };

    /// <summary>The number of leases that the pause and the limits allow at a time.</summary>
    public ulong Allowance(ulong clock) => Math.Min(FreePlaces, Rate?.Allowance(clock) ?? ulong.MaxValue);

    /// <summary>The number of leases that leave half of each limit unused; 0 if a limit is near. Consumers prefetch only within this.</summary>
    public ulong SpareAllowance(ulong clock)
    {
        var half = (ulong)Options.ConcurrencyMax / 2;
        if (Options.ConcurrencyMax is > 0 and < Limits.DistantConcurrencyMin)
        {
            return 0;
        }

        var places = Options.ConcurrencyMax == 0 ? FreePlaces : Math.Min(FreePlaces, half - Math.Min(Leased, half));
        var spare = Math.Min(places, Rate?.SpareAllowance(clock) ?? ulong.MaxValue);
        return spare < Limits.SpareLeasesMin ? 0 : spare;
    }

    /// <summary>The number of messages that a consumer can get at a time.</summary>
    public ulong Leasable(ulong clock) => Math.Min(Offered, Allowance(clock));

    public ref ulong CountOf(MessageState state)
    {
        switch (state)
        {
            case MessageState.Ready:
                return ref Ready;
            case MessageState.Delayed:
                return ref Delayed;
            case MessageState.Leased:
                return ref Leased;
            case MessageState.Waiting:
                return ref Waiting;
            default:
                Core.Invariant.Check(state == MessageState.Dead);
                return ref Dead;
        }
    }

    /// <exception cref="IOException">The keys cannot be read from the disk.</exception>
    public bool Knows(UInt128 key) => Keys?.Contains(key) ?? Backlog!.Keys.Contains(key);

    /// <summary>Appends a message that has become ready.</summary>
    public void Append(int slot)
    {
        if (Lanes is null)
        {
            Line.Append(slot);
        }
        else
        {
            Lanes.Append(slot);
        }
    }

    /// <summary>Whether dead messages of other queues can move here, if there is room.</summary>
    public bool TakesDeadLetters => IsServing && !IsSource && Keys is null && (Options.AcceptedMax == 0 || Accepted < Options.AcceptedMax);

    /// <summary>Whether a message of another queue fits.</summary>
    /// <param name="bytes">Bytes of its payload and headers.</param>
    public bool HasRoom(ulong bytes) =>
        Backlog is null
        && Lanes is null
        && (Options.DropsOldest ? bytes <= BytesMax : Live < MessagesMax && LimitedBytes + bytes <= BytesMax)
        && NextOffset - Index.Oldest(NextOffset) < QueueLimits.OffsetSpanMax;

    /// <summary>Why the queue cannot take a message, however many others leave it; null if it can.</summary>
    /// <param name="bytes">Bytes of its payload and headers.</param>
    public string? WhyNever(int bytes) =>
        (ulong)bytes > BytesMax ? Undeliverable.TooLarge
        : Options.AcceptedMax > 0 && Accepted >= Options.AcceptedMax ? Undeliverable.BeyondAccepted
        : null;

    /// <summary>Replaces the subscribers. A queue that loses its last one is an ordinary queue again.</summary>
    public void SetSubscribers(Subscription[] subscribers)
    {
        Subscribers = subscribers;
        if (!HasSubscribers && IsSource)
        {
            Uses = Uses with { Traits = Uses.Traits & ~QueueTraits.Source };
        }
    }

    /// <inheritdoc cref="QueueAnswer.IssuedFrom"/>
    public ulong IssuedFrom(ulong offset)
    {
        if (Recovery.Count > 0 && Uses.ResumedAt == 0)
        {
            return Math.Max(1, Timeline.StartOf(offset));
        }

        return Math.Max(1, Recovery.Count > 0 && offset >= Recovery.ReusedFrom ? Uses.ResumedAt : Uses.Since);
    }

    /// <summary>Recomputes the queue's hash, which is its part of the digest, and returns the new hash minus the old one.</summary>
    public ulong Seal()
    {
        // The counts are unsigned, so one that has gone below zero would be huge.
        Core.Invariant.Check((Ready | Delayed | Leased | Dead | Waiting) <= Limits.SlotsMax && (Live > 0 || Bytes == 0));
        if (Timeline.Spans.Count > 1)
        {
            Timeline.Trim(Index.FindFrom(0) is not 0 and var oldest ? messages.OffsetOf(oldest) : NextOffset);
        }

        if (Uses.ResumedAt == QueueUses.NotYet && IsServing && NextOffset > Recovery.ReusedFrom && Timeline.Spans is [.., var newest])
        {
            Uses = Uses with { ResumedAt = newest.Last };
        }

        var hash = StateHash.Mix(StateHash.Of(Name) ^ (ulong)Number ^ ((ulong)Account << 32), Options.AcceptedMax);
        hash = StateHash.Mix(hash ^ Options.MessagesMax, ((ulong)Options.AttemptsMax << 1) | (Options.Dedupe ? 1UL : 0));
        hash = StateHash.Mix(hash ^ NextOffset, NextOrder);
        hash = StateHash.Mix(hash ^ Acked, Dropped);
        hash = StateHash.Mix(hash ^ Duplicates, Refused);
        hash = StateHash.Mix(hash ^ Expired, Nacked);
        hash = StateHash.Mix(hash, Keys?.Hash ?? Backlog?.Hash ?? 0);
        hash = RetentionCodec.IsNeeded(Options) ? StateHash.Mix(hash, HashOfRetention()) : hash;
        hash += (Lanes?.Hash ?? 0) + (ulong)Phase + (IsPaused || Lanes is { IsPaused: true } ? 4u : 0);
        hash += (Lanes?.Progress.Hash ?? 0) + ((Opening?.Done ?? 0) << 8);
        hash += Recovery.Count == 0 ? 0 : StateHash.Mix(Recovery.Count, Recovery.ReusedFrom);
        hash += Subscription.HashOf(Subscribers) + _usesHash + UndeliverableBytes;
        Lanes?.IsDirty = false;
        hash = IsRemoved ? 0 : hash;
        var moved = hash - _hash;
        _hash = hash;
        Dirty = false;
        return moved;
    }

    private ulong HashOfRetention()
    {
        var hash = StateHash.Mix(StateHash.Of(DeadLetters), Options.BytesMax);
        if (Options.HasLeaseLimits)
        {
            hash = StateHash.Mix(hash ^ Options.ConcurrencyMax, ((ulong)Options.RateMax << 32) | Options.RatePeriodMilliseconds);
            hash = StateHash.Mix(hash, Rate?.Hash ?? 0);
        }

        hash = StateHash.Mix(hash ^ Options.RetentionMilliseconds, Options.DropsOldest ? 1UL : 0);
        return StateHash.Mix(hash ^ Options.DedupeMilliseconds, Timeline.Hash);
    }
}
