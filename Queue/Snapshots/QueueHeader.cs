using System.Text;
using Wetware.Protocol.Queues;
using Wetware.Queue.Messages;

namespace Wetware.Queue.Snapshots;

/// <summary>
/// The metadata of a queue, without its messages and keys, and its format in snapshots and in splits (moves of queues to another Raft
/// group).
/// </summary>
internal sealed class QueueHeader(LiveQueue queue)
{
    private const int DropsOldest = 1;
    private const int IsUsedWithKeys = 2;
    private const int PhaseShift = 2;
    private const int HasUses = 16;
    private const int HasSubscribers = 32;
    private const int IsRecovered = 64;
    private const int IsPaused = 128;

    private readonly LiveQueue _queue = queue;
    private readonly QueueOptions _options = queue.Options;
    private readonly byte[] _deadLetters = queue.DeadLetters;
    private readonly QueueRecovery _recovery = queue.Recovery;
    private readonly Subscription[] _subscribers = queue.Subscribers;
    private readonly QueueUses _uses = queue.Uses;
    private readonly ulong _undeliverableBytes = queue.UndeliverableBytes;
    private readonly RateLimiter? _rate = queue.Rate?.Copy();
    private readonly int _flags =
        (queue.Options.DropsOldest ? DropsOldest : 0)
        | (queue.IsUsedWithKeys ? IsUsedWithKeys : 0)
        | ((int)queue.Phase << PhaseShift)
        | (queue is { Uses.IsEmpty: true, UndeliverableBytes: 0 } ? 0 : HasUses)
        | (queue.HasSubscribers ? HasSubscribers : 0)
        | (queue.Recovery.Count > 0 ? IsRecovered : 0)
        | (queue.IsPaused || queue.Lanes is { IsPaused: true } ? IsPaused : 0);
    private readonly IReadOnlyList<Timeline.Span> _times = queue.Timeline.Freeze();
    private readonly ulong _keysSince = queue.Keys?.Since ?? 0;
    private readonly ulong[] _counters =
    [
        queue.NextOffset,
        queue.NextOrder,
        queue.Acked,
        queue.Dropped,
        queue.Duplicates,
        queue.Refused,
        queue.Expired,
        queue.Nacked,
    ];

    /// <summary>
    /// Reads a queue's name and options, and adds it to the state as an empty queue. The caller has already read its number.
    /// </summary>
    public static LiveQueue LoadOptions(SnapshotReader reader, int format, QueueState state, int number)
    {
        var (account, name, options, flags, rate) = ReadOptions(reader, format);
        SnapshotReader.Require(
            name.Length > 0 && state.Queues.Find(name) is null,
            "the snapshot contains a queue without a name or with a duplicate one"
        );
        var phase = (QueuePhase)((flags & ~(IsPaused | HasUses | HasSubscribers | IsRecovered)) >> PhaseShift);
        SnapshotReader.Require(Enum.IsDefined(phase), "the snapshot's queue options are unknown");
        var added = state.AddQueue(number, name, options, account);
        (added.Phase, added.IsUsedWithKeys) = (phase, (flags & IsUsedWithKeys) != 0);
        added.Rate = rate;
        added.Lanes?.IsPaused = (flags & IsPaused) != 0;
        added.IsPaused = added.Lanes is null && (flags & IsPaused) != 0;
        added.Subscribers = LoadSubscribers(reader, flags);
        LoadUses(reader, flags, added);
        added.Recovery = (flags & IsRecovered) == 0 ? default : new(reader.UInt32(), reader.UInt64());
        return added;
    }

    /// <summary>Updates a copied queue to the final options of its source, which may have changed during the copy.</summary>
    public static void ReloadOptions(SnapshotReader reader, QueueState state, LiveQueue queue)
    {
        var number = reader.UInt32();
        var (_, _, options, flags, rate) = ReadOptions(reader, QueueSnapshot.Format);
        SnapshotReader.Require(
            number == queue.Number && options is { Lanes: null, IsPacked: false } && options.Dedupe == queue.Options.Dedupe,
            "the options belong to another queue"
        );
        queue.IsPaused = (flags & IsPaused) != 0;
        queue.Subscribers = LoadSubscribers(reader, flags);
        LoadUses(reader, flags, queue);
        queue.Rate = rate;
        state.SetOptions(queue, options);
    }

    /// <summary>Gives a copied queue the deduplication that its source has got during the copy, so that it can take the source's keys.</summary>
    public static void ReloadDedupe(SnapshotReader reader, QueueState state, LiveQueue queue)
    {
        _ = reader.UInt32();
        if (ReadOptions(reader, QueueSnapshot.Format).Options.Dedupe && !queue.Options.Dedupe)
        {
            state.SetOptions(queue, queue.Options with { Dedupe = true });
        }
    }

    public static void LoadCounters(SnapshotReader reader, int format, QueueState state, LiveQueue into)
    {
        var next = reader.UInt64();
        SnapshotReader.Require(next >= into.NextOffset, "the snapshot's messages are out of order");
        (into.NextOffset, into.NextOrder, into.Acked, into.Dropped) = (next, reader.UInt64(), reader.UInt64(), reader.UInt64());
        (into.Duplicates, into.Refused, into.Expired, into.Nacked) = (reader.UInt64(), reader.UInt64(), reader.UInt64(), reader.UInt64());
        if (format >= 5)
        {
            into.Timeline = LoadTimeline(reader, state.Clock, next);
            var since = reader.UInt64();
            SnapshotReader.Require(since <= state.Clock, "the snapshot's times are out of order");
            into.Keys?.RestoreSince(since);
        }
        else if (next > 0)
        {
            // The publication times are unknown, so the messages count as published now.
            into.Timeline.Add(state.Clock, 0);
        }
    }

    public void SaveOptions(ref SnapshotWriter writer)
    {
        writer.UInt32((uint)_queue.Number);
        writer.UInt32(_queue.Account);
        writer.Bytes(_queue.Name);
        LaneSnapshot.SaveKind(ref writer, _options);
        writer.UInt32(_options.AttemptsMax);
        writer.UInt64(_options.AcceptedMax);
        writer.UInt64(_options.MessagesMax);
        writer.UInt64(_options.BytesMax);
        writer.Byte((byte)_flags);
        writer.UInt64(_options.RetentionMilliseconds);
        writer.UInt64(_options.DedupeMilliseconds);
        writer.Bytes(_deadLetters);
        if (_options.HasLeaseLimits)
        {
            writer.UInt32(_options.ConcurrencyMax);
            writer.UInt32(_options.RateMax);
            writer.UInt32(_options.RatePeriodMilliseconds);
            _rate?.Save(ref writer);
        }

        if (_subscribers.Length > 0)
        {
            SubscriberSnapshot.Save(ref writer, _subscribers);
        }

        if ((_flags & HasUses) != 0)
        {
            UseSnapshot.Save(ref writer, _uses, _undeliverableBytes);
        }

        if (_recovery.Count > 0)
        {
            writer.UInt32(_recovery.Count);
            writer.UInt64(_recovery.ReusedFrom);
        }
    }

    public void SaveCounters(ref SnapshotWriter writer)
    {
        foreach (var counter in _counters)
        {
            writer.UInt64(counter);
        }

        writer.UInt32((uint)_times.Count);
        foreach (var span in _times)
        {
            writer.UInt64(span.First);
            writer.UInt64(span.Last);
            writer.UInt64(span.Offset);
        }

        writer.UInt64(_keysSince);
    }

    private static (uint Account, byte[] Name, QueueOptions Options, int Flags, RateLimiter? Rate) ReadOptions(
        SnapshotReader reader,
        int format
    )
    {
        var account = format >= 3 ? reader.UInt32() : 0;
        var name = reader.Bytes(QueueLimits.QueueNameBytesMax).ToArray();
        var (options, flags) = (LaneSnapshot.LoadKind(reader, out var hasLeaseLimits), 0);
        options = options with { AttemptsMax = reader.UInt32(), AcceptedMax = reader.UInt64(), MessagesMax = reader.UInt64() };
        if (format >= 5)
        {
            (options, flags) = (options with { BytesMax = reader.UInt64() }, reader.Byte());
            options = options with { RetentionMilliseconds = reader.UInt64(), DedupeMilliseconds = reader.UInt64() };
            options = options with { DeadLetters = Encoding.UTF8.GetString(reader.Bytes(QueueLimits.QueueNameBytesMax)) };
        }

        if (hasLeaseLimits)
        {
            options = options with
            {
                ConcurrencyMax = reader.UInt32(),
                RateMax = reader.UInt32(),
                RatePeriodMilliseconds = reader.UInt32(),
            };
        }

        var rate = options.RateMax == 0 ? null : RateLimiter.Load(reader, options);
        return (account, name, options with { DropsOldest = (flags & DropsOldest) != 0 }, flags, rate);
    }

    private static Subscription[] LoadSubscribers(SnapshotReader reader, int flags) =>
        (flags & HasSubscribers) == 0 ? [] : SubscriberSnapshot.Load(reader);

    private static void LoadUses(SnapshotReader reader, int flags, LiveQueue into)
    {
        into.Uses = QueueUses.None;
        into.UndeliverableBytes = 0;
        if ((flags & HasUses) != 0)
        {
            UseSnapshot.Load(reader, into);
        }
    }

    private static Timeline LoadTimeline(SnapshotReader reader, ulong clock, ulong next)
    {
        var (timeline, time, offset) = (new Timeline(), 0UL, 0UL);
        var count = reader.Count(Timeline.SpansMax, QueueSnapshot.SpanBytes);
        for (var i = 0; i < count; i++)
        {
            var span = new Timeline.Span(reader.UInt64(), reader.UInt64(), reader.UInt64());
            SnapshotReader.Require(
                (i == 0 || (span.First > time && span.Offset > offset))
                    && span.First <= span.Last
                    && span.Last <= clock
                    && span.Offset < next,
                "the snapshot's times are out of order"
            );
            timeline.Append(span);
            (time, offset) = (span.Last, span.Offset);
        }

        return timeline;
    }
}
