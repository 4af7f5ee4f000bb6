using System.Buffers;
using System.Text;
using Wetware.Capnp;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Queue.Frontier;
using Wetware.Queue.Keys;
using Wetware.Queue.Snapshots;
using Wetware.Queue.Storage;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Queue.Machine;

/// <summary>Executes queries, which do not change the state.</summary>
internal sealed class QueryHandler : IDisposable
{
    private const int AnswerBytesFirst = 64 << 10;

    /// <summary>The maximum number of messages that a scan examines, returned or not, so that it takes about a millisecond.</summary>
    private const int ScannedMax = 64 << 10;

    private readonly MessageBuilder _output = new(AnswerBytesFirst / sizeof(ulong));

    private int[] Found => field ??= new int[QueueLimits.ScanCountMax];

    public void Dispose() => _output.Dispose();

    /// <summary>Executes a query, and writes its answer. If it throws, it has written nothing.</summary>
    /// <exception cref="DecodeException">The query is malformed.</exception>
    public void Answer(QueueState state, Wire.Query.Reader query, IBufferWriter<byte> output)
    {
        switch (query.Which)
        {
            case Wire.Query.Which.Find:
                Find(state, query.Find.Utf8);
                break;
            case Wire.Query.Which.Stats:
                Stats(state, new QueueId(query.Stats));
                break;
            case Wire.Query.Which.Scan:
                Scan(state, query.Scan);
                break;
            case Wire.Query.Which.Queues:
                Queues(state, query);
                break;
            case Wire.Query.Which.Lanes:
                Lanes(state, query.Lanes);
                break;
            case Wire.Query.Which.Get:
                new KeyQueries(state, Begin(state)).Get(query.Get.Span);
                break;
            case Wire.Query.Which.List:
                new KeyQueries(state, Begin(state)).List(query.List);
                break;
            case Wire.Query.Which.Changes:
                new KeyQueries(state, Begin(state)).Changes(query.Changes);
                break;
            case Wire.Query.Which.Transfer:
                QueueExport.Answer(state, query.Transfer, Begin(state));
                break;
            default:
                Refuse(state, QueueStatus.Malformed);
                break;
        }

        Finish(output);
    }

    public void Refuse(QueueState state, QueueStatus status, IBufferWriter<byte> output)
    {
        Refuse(state, status);
        Finish(output);
    }

    private void Refuse(QueueState state, QueueStatus status)
    {
        var answer = Begin(state);
        answer.Status = (Wire.Status)status;
    }

    /// <summary>Writes the answer, and keeps nothing of it: each Raft group would otherwise hold its largest answer for ever.</summary>
    private void Finish(IBufferWriter<byte> output)
    {
        // With room for all segments, the output does not grow in steps.
        _ = output.GetSpan((int)_output.FrameBytes);
        _output.WriteTo(output);
        _output.Reset();
    }

    private static void Fill(Wire.Answer.QueueInfo.Builder wire, QueueState state, LiveQueue queue)
    {
        wire.Id = (uint)queue.Number;
        wire.SetName(queue.Name);
        wire.IsUsedWithKeys = queue.IsUsedWithKeys;
        wire.IsPaused = queue.IsPaused;
        wire.Level = (ushort)state.Level;
        wire.Traits = (byte)queue.Uses.Traits;
        if (queue.Uses.Consumers is [_, ..] consumers)
        {
            TextList.Write(wire.InitConsumers(consumers.Length), [.. consumers.Select(static one => Encoding.UTF8.GetString(one.Name))]);
        }

        FailureQueries.FillCounts(wire, state, queue);
        wire.DedupeKeys = (uint)(queue.Keys?.Count ?? 0);
        wire.Dedupe = queue.Options.Dedupe;
        wire.AttemptsMax = queue.Options.AttemptsMax;
        wire.AcceptedMax = queue.Options.AcceptedMax;
        wire.MessagesMax = queue.Options.MessagesMax;
        if (RetentionCodec.IsNeeded(queue.Options))
        {
            RetentionCodec.Write(wire.InitRetention(), queue.Options);
        }

        Fill(wire.InitStats(), state, queue.Stats);
        if (queue.HasSubscribers)
        {
            Fill(wire.InitSubscribers(queue.Subscribers.Length), state, queue.Subscribers);
        }
    }

    private static void Fill(StructListBuilder<Wire.Subscriber.Builder> list, QueueState state, Subscription[] subscribers)
    {
        for (var i = 0; i < subscribers.Length; i++)
        {
            var wire = list[i];
            wire.SetName(subscribers[i].Name);
            wire.Queue = subscribers[i].Id.Value;
            wire.Group = (uint)subscribers[i].Id.Group.Value;
            if (subscribers[i].InletIn(state.Queues) is { } inlet)
            {
                wire.Inlet = (uint)inlet.Number;
                wire.InOutbox = inlet.IsOfClients ? 0 : (uint)inlet.Live;
            }
        }
    }

    private static void Fill(Wire.Answer.Terms.Builder wire, QueueState state, int slot)
    {
        var message = state.Messages.Read(slot);
        var delivery = state.Messages.DeliveryOf(slot);
        wire.Group = delivery.Group;
        wire.Due = message.State == MessageState.Delayed ? state.Dates.DateOf(message.Deadline) : 0;
        wire.TimeToLive = delivery.Expires == 0 ? 0 : Math.Max(delivery.Expires, state.Clock + 1) - state.Clock;
    }

    private static void Fill(Wire.Stats.Builder wire, QueueState state, in QueueStats stats)
    {
        wire.Ready = stats.Ready;
        wire.Delayed = stats.Delayed;
        wire.Leased = stats.Leased;
        wire.Dead = stats.Dead;
        wire.Accepted = stats.Accepted;
        wire.Acked = stats.Acked;
        wire.Dropped = stats.Dropped;
        wire.Duplicates = stats.Duplicates;
        wire.Refused = stats.Refused;
        wire.Expired = stats.Expired;
        wire.Nacked = stats.Nacked;
        wire.Bytes = stats.Bytes;
        wire.Oldest = state.Dates.DateOf(stats.Oldest);
        wire.Waiting = stats.Waiting;
    }

    private static (int Count, int Bytes) LimitsOf(Wire.Query.Scan.Reader scan) =>
        (
            (int)Math.Min(scan.Count, QueueLimits.ScanCountMax),
            scan.Bytes is 0 or > QueueLimits.ScanBytesMax ? QueueLimits.ScanBytesMax : (int)scan.Bytes
        );

    private Wire.Answer.Builder Begin(QueueState state)
    {
        _output.Reset();
        var answer = _output.InitRoot<Wire.Answer.Builder>();
        answer.Clock = state.Clock;
        return answer;
    }

    private void Find(QueueState state, ReadOnlySpan<byte> name)
    {
        var queue = state.Queues.Find(name);
        if (queue is not { IsServing: true })
        {
            Refuse(state, queue is null ? QueueStatus.QueueUnknown : QueueStatus.QueueMoving);
            return;
        }

        Fill(Begin(state).InitQueue(), state, queue);
    }

    private void Stats(QueueState state, QueueId id)
    {
        if (state.Queues.Find(id) is not { } queue)
        {
            Refuse(state, state.Queues.WhyAbsent(id));
            return;
        }

        var answer = Begin(state);
        answer.IsSource = queue.IsSource;
        answer.IsHeldBack = queue.Allowance(state.Clock) == 0;
        Fill(answer.InitStats(), state, queue.Stats);
    }

    private void Lanes(QueueState state, Wire.Query.Lanes.Reader query)
    {
        if (state.Queues.Find(new QueueId(query.Queue)) is not { Lanes: { } lanes } queue)
        {
            Refuse(state, QueueStatus.QueueUnknown);
            return;
        }

        var wire = Begin(state).InitLanes();
        wire.Accepted = queue.Counted;
        wire.IsKnown = !query.Key.Span.IsEmpty && queue.Knows(KeySet.Fingerprint(query.Key.Span));
        Fill(wire.InitStats(), state, queue.Stats);
        LaneQueries.Fill(wire, lanes, query.Count);
    }

    private void Queues(QueueState state, Wire.Query.Reader query)
    {
        var answer = Begin(state);
        for (var i = 0; i < query.KeyPatterns.Count; i++)
        {
            answer.KeyBytes += (ulong)state.Keys.CostOf(query.KeyPatterns[i].Utf8);
        }

        FailureQueries.FillMoved(answer, state.Letters);
        var list = answer.InitQueues(state.Queues.All.Count);
        for (var i = 0; i < state.Queues.All.Count; i++)
        {
            Fill(list[i], state, state.Queues.All[i]);
        }
    }

    private void Scan(QueueState state, Wire.Query.Scan.Reader scan)
    {
        if (state.Queues.Find(new QueueId(scan.Queue)) is not { } queue)
        {
            Refuse(state, state.Queues.WhyAbsent(new QueueId(scan.Queue)));
            return;
        }

        if (queue is { Backlog: { } backlog, Lanes: null })
        {
            ScanPacked(BeginScan(state, queue, scan.From), backlog, queue.NextOffset, scan);
            return;
        }

        if (scan.Index != 0)
        {
            ScanByIndex(state, queue, scan);
            return;
        }

        var count = Collect(state, queue, scan, out var next);
        try
        {
            WriteFound(BeginScan(state, queue, scan.From), state, queue, count, next);
        }
        catch (DamagedRecordException damage) when (damage.Record.Queue > 0 && damage.Record.Offset > state.Messages.OffsetOf(Found[0]))
        {
            // The messages before a damaged one are returned. The next scan starts at it, and fails.
            next = damage.Record.Offset;
            WriteFound(BeginScan(state, queue, scan.From), state, queue, Array.IndexOf(Found, queue.Index.Find(next), 0, count), next);
        }
    }

    private Wire.Answer.Builder BeginScan(QueueState state, LiveQueue queue, ulong from)
    {
        var answer = Begin(state);
        (answer.Recoveries, answer.ReusedFrom) = queue.Recovery;
        answer.IssuedFrom = queue.IssuedFrom(from);
        answer.IsSource = queue.IsSource;
        return answer;
    }

    private void ScanByIndex(QueueState state, LiveQueue queue, Wire.Query.Scan.Reader scan)
    {
        var (countMax, bytesMax) = LimitsOf(scan);
        var answer = BeginScan(state, queue, scan.From);
        var count = FailureQueries.Collect(state, queue, scan, answer, Found.AsSpan(0, countMax), bytesMax);
        WriteFound(answer, state, queue, count, scan.From + (uint)count);
    }

    private void WriteFound(Wire.Answer.Builder answer, QueueState state, LiveQueue queue, int count, ulong next)
    {
        var entries = answer.InitEntries();
        entries.Next = next;
        var list = entries.InitList(count);
        var holdsCopies = OutboxQueues.HoldsCopies(queue.Name);
        for (var i = 0; i < count; i++)
        {
            var (slot, entry) = (Found[i], list[i]);
            ref readonly var message = ref state.Messages.Read(slot);
            entry.Offset = state.Messages.OffsetOf(slot);
            entry.State = (ushort)message.State;
            entry.Attempts = state.Messages.TriesOf(slot).Attempts;
            entry.Priority = (byte)message.Priority;
            FailureQueries.FillRecords(entry, state, queue, slot);
            if (holdsCopies)
            {
                Fill(entry.InitTerms(), state, slot);
            }

            var content = state.ReadContent(slot);
            entry.SetPayload(content.Payload);
            if (!content.Headers.IsEmpty)
            {
                entry.SetHeaders(content.Headers);
            }
        }
    }

    private static void ScanPacked(Wire.Answer.Builder answer, Backlog backlog, ulong first, Wire.Query.Scan.Reader scan)
    {
        var ((countMax, bytesMax), from) = (LimitsOf(scan), Math.Max(scan.From, scan.DeadOnly ? first + backlog.Count : first));
        var found = backlog.Scan(from - first, countMax, bytesMax);
        var entries = answer.InitEntries();
        entries.Next = from + (uint)found.Count;
        var list = entries.InitList(found.Count);
        for (var i = 0; i < found.Count; i++)
        {
            var entry = list[i];
            (entry.Offset, entry.State) = (from + (uint)i, (ushort)MessageState.Waiting);
            entry.SetPayload(found[i]);
        }
    }

    private int Collect(QueueState state, LiveQueue queue, Wire.Query.Scan.Reader scan, out ulong next)
    {
        var (countMax, bytesMax) = LimitsOf(scan);
        var count = 0;
        var bytes = 0;
        next =
            scan.Since == 0
                ? scan.From
                : Math.Max(scan.From, queue.Timeline.FindFrom(Math.Max(scan.Since, scan.Since + state.Dates.Offset), queue.NextOffset));
        next = Math.Max(next, Retention.FirstVisible(state, queue));
        if (scan.DeadOnly && queue.Dead == 0 && queue.Letters.Count == 0 && countMax > 0)
        {
            next = Math.Max(next, queue.NextOffset);
        }

        for (var seen = 0; seen < ScannedMax && count < countMax && queue.Index.FindFrom(next) is not 0 and var slot; seen++)
        {
            ref readonly var message = ref state.Messages.Read(slot);
            var record = state.Letters.Find(queue, state.Messages.OffsetOf(slot));
            var isDead = message.State == MessageState.Dead || (scan.Letters && record is not null);
            if (scan.DeadOnly ? isDead : !TimerProcessor.HasExpired(state, slot) && !ClockChanges.IsOverdue(state, queue, slot))
            {
                bytes += message.Payload.Length + DeadLetterSnapshot.Measure(state.Letters, queue, state.Messages.OffsetOf(slot));
                if (count > 0 && bytes > bytesMax)
                {
                    break;
                }

                Found[count++] = slot;
            }

            next = state.Messages.OffsetOf(slot) + 1;
        }

        if (queue.Index.FindFrom(next) is var following && following == 0)
        {
            // No message follows, so the reader continues at the end of the queue. Otherwise it would wait for an offset whose message was
            // removed.
            next = Math.Max(next, queue.NextOffset);
        }
        else if (countMax == 0)
        {
            // A scan for zero messages returns the offset of the next live message.
            next = state.Messages.OffsetOf(following);
        }

        return count;
    }
}
