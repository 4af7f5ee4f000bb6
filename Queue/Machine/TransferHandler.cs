using System.Buffers.Binary;
using Wetware.Capnp;
using Wetware.Core;
using Wetware.Protocol.Queues;
using Wetware.Queue.Frontier;
using Wetware.Queue.Sessions;
using Wetware.Queue.Snapshots;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Queue.Machine;

/// <summary>
/// Executes the steps of a split, which moves queues to another Raft group. The source queue goes from serving to leaving, and its copy
/// from arriving to serving. Each step requires a certain phase, so a late step changes nothing.
/// </summary>
/// <remarks>
/// Node 1 copies queue 5, and stalls with a step in flight which says that offset 7 is ready. Node 2 takes over, completes the copy and
/// opens it, and a consumer leases offset 7. Then the step of node 1 arrives. The queue is no longer arriving, so the step is refused.
/// Otherwise it would erase that lease.
/// </remarks>
/// <param name="state">The queues and messages.</param>
/// <param name="reply">
/// Receives the status of a failed step. After a successful one, it receives the queue's next offset in this Raft group, which tells how
/// far the copy has come.
/// </param>
internal sealed class TransferHandler(QueueState state, ReplyWriter reply)
{
    private readonly StateBuilder _builder = new(state);

    public void Execute(Wire.Command.Reader command)
    {
        QueueStatus status;
        try
        {
            status = Take(command.Transfer);
        }
        catch (Exception failure) when (failure is DecodeException or QueueSnapshotException)
        {
            status = QueueStatus.Malformed;
        }

        if (status != QueueStatus.Ok)
        {
            reply.Status(status, 0, state.Clock);
            return;
        }

        reply.BeginOutcomes(1, state.Clock);
        reply.Outcome(0, OperationOutcome.Done, state.Queues.FindAny(new QueueId(command.Transfer.Queue))?.NextOffset ?? 0);
        reply.Finish();
    }

    private static void Require(bool condition) => SnapshotReader.Require(condition, "the step does not fit the queue");

    private static SnapshotReader Read(ReadOnlyMemory<byte> fields)
    {
        Require(fields.Length >= sizeof(uint));
        Require(
            Crc32C.Append(Crc32C.Empty, fields.Span[..^sizeof(uint)])
                == BinaryPrimitives.ReadUInt32LittleEndian(fields.Span[^sizeof(uint)..])
        );
        return new(new Fields(fields), 0);
    }

    private static void AddFingerprints(KeySet? set, SnapshotReader reader)
    {
        while (set is not null && reader.UInt128() is var key && key != UInt128.Zero)
        {
            if (!set.Contains(key))
            {
                Require(set.Count < QueueLimits.KeysMax);
                set.Add(key);
            }
        }
    }

    private QueueStatus Take(Wire.Transfer.Reader wire)
    {
        var (queue, step) = (state.Queues.FindAny(new QueueId(wire.Queue)), (TransferStep)wire.Step);
        Require(Enum.IsDefined(step) && wire.Queue < int.MaxValue / 2);
        switch (step)
        {
            case TransferStep.Head when queue is null && wire.Queue > state.Queues.LastNumber && state.Queues.IsFree((int)wire.Queue):
                var reader = Read(wire.Fields.Memory);
                Require(reader.UInt32() == wire.Queue);
                queue = QueueHeader.LoadOptions(reader, QueueSnapshot.Format, state, (int)wire.Queue);
                (queue.Phase, queue.IsUsedWithKeys) = (QueuePhase.Arriving, false);
                break;
            case TransferStep.Close:
                Close(wire.Fields.Span);
                break;
            case TransferStep.Key:
                return AddKey(wire.Fields.Span, wire.Payloads.Span, revision: wire.From);
            case TransferStep.Open when state.IsBounded:
                return OpenInSteps(In(QueuePhase.Arriving));
            case TransferStep.Open:
                In(QueuePhase.Arriving).ForEach(Open);
                break;
            case TransferStep.Release:
                return Delete(queue, QueuePhase.Leaving, QueueLimits.PurgeCountMax);
            case TransferStep.Discard:
                SkipRevisions(lastRevision: wire.From);

                // Using up the queue's number keeps a late Head step from creating the discarded copy again.
                state.Queues.RestoreLastNumber(Math.Max(state.Queues.LastNumber, (int)wire.Queue));
                return Delete(queue, QueuePhase.Arriving, QueueLimits.PurgeCountMax);
            case TransferStep.Revert:
                In(QueuePhase.Arriving).ForEach(copy => Delete(copy, QueuePhase.Arriving, int.MaxValue));
                In(QueuePhase.Leaving).ForEach(Open);
                break;
            default:
                return queue is { Phase: QueuePhase.Arriving, Lanes: null, Backlog: null } ? Add(queue, step, wire) : QueueStatus.Conflict;
        }

        return QueueStatus.Ok;
    }

    /// <summary>Raises the revision of this Raft group's keys to at least <c>lastRevision</c>.</summary>
    private void SkipRevisions(ulong lastRevision)
    {
        if (state.Level >= Protocol.FeatureLevel.RevisionGaps && lastRevision > state.Keys.Revision)
        {
            Require(lastRevision < long.MaxValue);
            state.Keys.EndChange();
            state.Keys.RestoreRevision(lastRevision);
        }
    }

    private List<LiveQueue> In(QueuePhase phase) => [.. state.Queues.All.Where(queue => queue.Phase == phase)];

    private QueueStatus Add(LiveQueue queue, TransferStep step, Wire.Transfer.Reader wire)
    {
        // A queue that has begun to open is complete. A node that takes over the split repeats all steps, which are then ignored.
        if (queue.Opening is not null)
        {
            return QueueStatus.Ok;
        }

        var reader = Read(wire.Fields.Memory);
        state.Dirty.Add(queue);
        switch (step)
        {
            case TransferStep.Head when state.Level >= Protocol.FeatureLevel.QueueUses:
                QueueHeader.ReloadDedupe(reader, state, queue);
                break;
            case TransferStep.Draft or TransferStep.Messages:
                return AddMessages(queue, reader, wire, isFinal: step == TransferStep.Messages)
                    ? QueueStatus.Ok
                    : QueueStatus.QueueNotEmpty;
            case TransferStep.Fingerprints:
                AddFingerprints(queue.Keys?.New, reader);
                AddFingerprints(queue.Keys?.Old, reader);
                break;
            case TransferStep.Counters:
                TimerProcessor.Advance(state, Math.Min(reader.UInt64(), QueueLimits.TimeMillisecondsMax), isTick: false);
                QueueHeader.LoadCounters(reader, QueueSnapshot.Format, state, queue);
                if (state.IsBounded && reader.HasMore)
                {
                    QueueHeader.ReloadOptions(reader, state, queue);
                }

                break;
        }

        return QueueStatus.Ok;
    }

    /// <returns>False if the step must be repeated, because the copy still has messages that the source has removed.</returns>
    private bool AddMessages(LiveQueue queue, SnapshotReader reader, Wire.Transfer.Reader wire, bool isFinal)
    {
        var (oldest, until, count) = (reader.UInt64(), reader.UInt64(), reader.Count(Limits.TransferCountMax, SavedMessageFormat.BytesMin));
        var (format, next) = (default(SavedMessageFormat), wire.From);
        var payloads = wire.Payloads.Span;
        Require(Math.Max(wire.From, wire.Copied) <= queue.NextOffset);
        var room = state.IsBounded ? Limits.TransferCountMax : int.MaxValue;
        if (!Remove(queue, 0, oldest, ref room))
        {
            return false;
        }

        for (var i = 0; i < count; i++)
        {
            var saved = format.Read(reader, QueueSnapshot.Format, out var place);
            var length = saved.Offset < wire.Copied ? 0 : place.Length;
            Require(saved.HasState && saved.Offset >= next && saved.Offset < until);
            Require(length <= Math.Min(payloads.Length, QueueLimits.PayloadBytesMax));
            if (!Remove(queue, next, saved.Offset, ref room))
            {
                return false;
            }

            if (saved.Offset >= queue.NextOffset)
            {
                Require(
                    state.Messages.Count < Limits.SlotsMax && saved.Offset - queue.Index.Oldest(saved.Offset) <= QueueLimits.OffsetSpanMax
                );
                _builder.AddPayload(queue, _builder.AddMessage(queue, saved), payloads[..(int)length], saved.HasHeaders);
                queue.NextOffset = saved.Offset + 1;
            }
            else if (isFinal)
            {
                var slot = queue.Index.Find(saved.Offset);
                Require(slot != 0);
                _builder.Update(queue, slot, saved);
            }

            payloads = payloads[(int)length..];
            next = saved.Offset + 1;
        }

        if (!Remove(queue, next, until, ref room))
        {
            return false;
        }

        queue.NextOffset = Math.Max(queue.NextOffset, until);
        if (state.IsBounded && reader.HasMore)
        {
            DeadLetterSnapshot.Load(reader, state, queue);
        }

        return true;
    }

    /// <summary>Removes the copies of messages that the source has removed.</summary>
    /// <returns>False if the step's budget of removals ran out first.</returns>
    private bool Remove(LiveQueue queue, ulong from, ulong until, ref int room)
    {
        Invariant.Check(queue.Phase == QueuePhase.Arriving);
        while (from < until && queue.Index.FindFrom(from) is not 0 and var slot && state.Messages.OffsetOf(slot) < until)
        {
            if (room-- == 0)
            {
                return false;
            }

            from = state.Messages.OffsetOf(slot);
            state.Lifecycle.Discard(queue, slot);
        }

        return true;
    }

    /// <summary>
    /// Adds a key that moves with its queue. It keeps its revision, because a reader of the queue commits its position on the condition
    /// that the key still has that revision.
    /// </summary>
    private QueueStatus AddKey(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, ulong revision)
    {
        Require(key.Length is > 0 and <= QueueLimits.KeyNameBytesMax && value.Length <= QueueLimits.ValueBytesMax);
        Require(revision is > 0 and < long.MaxValue);
        if (!state.Queues.All.Any(static queue => queue.Phase == QueuePhase.Arriving))
        {
            return QueueStatus.Conflict;
        }

        state.Keys.Delete(key);
        state.Keys.EndChange();
        Require(state.Keys.Count < QueueLimits.KeyValuesMax);
        Invariant.Check(state.Keys.Restore(key, value, revision, expires: 0, account: 0));
        state.Keys.RestoreRevision(Math.Max(state.Keys.Revision, revision));
        return QueueStatus.Ok;
    }

    private void Close(ReadOnlySpan<byte> numbers)
    {
        for (; BinaryPrimitives.TryReadUInt32LittleEndian(numbers, out var number); numbers = numbers[sizeof(uint)..])
        {
            if (state.Queues.Find(new QueueId(number)) is { Lanes: null, Backlog: null } queue)
            {
                _builder.Close(queue);
            }
        }
    }

    /// <summary>
    /// Builds a part of the ready lists and timers of the arriving queues. When all are built, the queues enter service together.
    /// </summary>
    /// <returns><see cref="QueueStatus.QueueNotEmpty"/> if the step must be repeated.</returns>
    private QueueStatus OpenInSteps(List<LiveQueue> queues)
    {
        var (room, left) = (
            (ulong)Limits.TransferCountMax,
            queues.Aggregate(0UL, static (sum, queue) => sum + QueueIndexBuilder.ItemsLeft(queue))
        );
        var grace = Limits.TransferGraceMilliseconds + (left / room * Limits.TransferStepMilliseconds);
        foreach (var queue in queues)
        {
            var items = Math.Min(room, QueueIndexBuilder.ItemsLeft(queue));
            room -= items;
            if (items > 0)
            {
                Prepare(queue, items, grace);
            }
        }

        if (left > Limits.TransferCountMax)
        {
            return QueueStatus.QueueNotEmpty;
        }

        queues.ForEach(_builder.Serve);
        return QueueStatus.Ok;
    }

    private void Prepare(LiveQueue queue, ulong items, ulong grace)
    {
        // The builder is detached while it works. If it throws, the next step starts with a new one.
        var opening = queue.Opening ?? new(state.Messages, queue);
        queue.Opening = null;
        state.Dirty.Add(queue);
        for (; items > 0 && opening.Next != 0; items--)
        {
            Resume(queue, opening.Next, grace);
            opening.Advance(1);
        }

        opening.Advance(items);
        queue.Opening = opening;
    }

    private void Open(LiveQueue queue)
    {
        Invariant.Check(!queue.IsServing);
        for (var slot = queue.Index.FindFrom(0); slot != 0; slot = queue.Index.After(slot))
        {
            Resume(queue, slot, Limits.TransferGraceMilliseconds);
        }

        _builder.Serve(queue);
    }

    /// <summary>Validates a copied message. If it is leased, extends the lease so that at least <c>grace</c> milliseconds remain.</summary>
    private void Resume(LiveQueue queue, int slot, ulong grace)
    {
        var saved = SavedMessage.Of(state.Messages, slot);
        Require(queue.Timeline.Covers(saved.Offset));
        if (saved.State is MessageState.Leased or MessageState.Delayed)
        {
            saved = saved with { At = Math.Max(saved.At, state.Clock + (saved.State == MessageState.Leased ? grace : 1)) };
            _builder.Update(queue, slot, saved);
        }

        Require(saved.IsConsistent(queue, state.Clock, canBeOverdue: false));
    }

    private QueueStatus Delete(LiveQueue? queue, QueuePhase phase, int most)
    {
        if (queue?.Phase != phase)
        {
            return QueueStatus.Ok;
        }

        if (state.Lifecycle.Purge(queue, ulong.MaxValue, most) == most)
        {
            return QueueStatus.QueueNotEmpty;
        }

        state.RemoveQueue(queue);
        return QueueStatus.Ok;
    }

    private sealed class Fields(ReadOnlyMemory<byte> bytes) : IStoredBytes
    {
        public long Length => bytes.Length;

        public void Read(long position, Span<byte> destination) => bytes.Span.Slice((int)position, destination.Length).CopyTo(destination);

        public void Dispose() { }
    }
}
