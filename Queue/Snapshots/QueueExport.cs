using System.Buffers;
using Wetware.Core;
using Wetware.Protocol.Queues;
using Wetware.Queue.Frontier;
using Wetware.Queue.Machine;
using Wetware.Queue.Messages;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Queue.Snapshots;

/// <summary>
/// Exports a queue piece by piece during a split, which moves it to another Raft group. The <see cref="TransferHandler"/> of that group
/// imports the pieces. Any replica can serve any piece.
/// </summary>
internal static class QueueExport
{
    /// <summary>Answers with one piece of the queue and the position of the next piece, which is zero after the last.</summary>
    public static void Answer(QueueState state, Wire.Transfer.Reader query, Wire.Answer.Builder answer)
    {
        var (queue, step) = (state.Queues.FindAny(new QueueId(query.Queue)), (TransferStep)query.Step);
        if (queue is not { Lanes: null, Backlog: null } || (step > TransferStep.Draft && queue.Phase != QueuePhase.Leaving))
        {
            answer.Status = queue is null ? Wire.Status.QueueUnknown : Wire.Status.Malformed;
            return;
        }

        var (fields, slots, entries) = (new ArrayBufferWriter<byte>(), new List<int>(), answer.InitEntries());
        var writer = new SnapshotWriter(fields);
        switch (step)
        {
            case TransferStep.Head:
                new QueueHeader(queue).SaveOptions(ref writer);
                break;
            case TransferStep.Draft or TransferStep.Messages:
                entries.Next = WriteMessages(ref writer, state, queue, query, slots);
                break;
            case TransferStep.Fingerprints:
                entries.Next = WriteFingerprints(ref writer, queue.Keys, query.From);
                break;
            default:
                writer.UInt64(state.Clock);
                var head = new QueueHeader(queue);
                head.SaveCounters(ref writer);
                if (state.IsBounded)
                {
                    head.SaveOptions(ref writer);
                }

                break;
        }

        writer.Seal();
        var entry = entries.InitList(1)[0];
        entry.SetHeaders(fields.WrittenSpan);
        slots.RemoveAll(slot => state.Messages.OffsetOf(slot) < query.Copied);
        var payloads = entry.InitPayload(slots.Sum(slot => state.Messages.Read(slot).Payload.Length)).Span;
        foreach (var slot in slots)
        {
            var payload = state.ReadPayload(slot);
            payload.CopyTo(payloads);
            payloads = payloads[payload.Length..];
        }

        Invariant.Check(payloads.IsEmpty);
    }

    private static ulong WriteMessages(
        ref SnapshotWriter writer,
        QueueState state,
        LiveQueue queue,
        Wire.Transfer.Reader query,
        List<int> slots
    )
    {
        var messages = state.Messages;
        var (next, bytes, format) = (queue.Index.FindFrom(query.From), 0, default(SavedMessageFormat));
        var letterBytes = 0;
        for (; next != 0 && slots.Count < Limits.TransferCountMax; next = queue.Index.After(next))
        {
            var length = messages.OffsetOf(next) < query.Copied ? 0 : messages.Read(next).Payload.Length;
            if (bytes + letterBytes > 0 && bytes + letterBytes + length > Limits.TransferBytesMax)
            {
                break;
            }

            bytes += length;
            slots.Add(next);
            if ((TransferStep)query.Step == TransferStep.Messages)
            {
                letterBytes += DeadLetterSnapshot.Measure(state.Letters, queue, messages.OffsetOf(next));
            }
        }

        Invariant.Check(bytes <= QueueLimits.PayloadBytesMax);
        writer.UInt64(queue.Index.Oldest(queue.NextOffset));
        writer.UInt64(next == 0 ? queue.NextOffset : messages.OffsetOf(next));
        writer.UInt32((uint)slots.Count);
        foreach (var slot in slots)
        {
            writer.Message(ref format, SavedMessage.Of(messages, slot), new(0, 0, (uint)messages.Read(slot).Payload.Length));
        }

        if (letterBytes > 0)
        {
            DeadLetterSnapshot.Save(ref writer, state.Level, Among(state.Letters.Find), Among(state.Letters.FindRetry));
        }

        return next == 0 ? 0 : messages.OffsetOf(next);

        (int, IEnumerable<(ulong, DeadLetterRecord)>) Among(Func<LiveQueue, ulong, DeadLetterRecord?> find)
        {
            (ulong, DeadLetterRecord)[] records =
            [
                .. from offset in slots.Select(messages.OffsetOf)
                let record = find(queue, offset)
                where record is not null
                select (offset, record),
            ];
            return (records.Length, records);
        }
    }

    /// <summary>
    /// Writes the next dedupe keys, and returns the position after them: a bucket, and how many of its sorted keys are done. One bucket can
    /// take several steps, because clients can craft keys that all fall into it.
    /// </summary>
    private static ulong WriteFingerprints(ref SnapshotWriter writer, DedupeWindow? keys, ulong from)
    {
        KeySet[] sets = keys is null ? [] : [keys.New, keys.Old];
        var found = Array.ConvertAll(sets, static _ => new List<UInt128>());
        var (bucket, skipped) = ((int)(from >> 32) & int.MaxValue, (int)from & int.MaxValue);
        while (HasBucket() && found.All(static list => list.Count < Limits.TransferKeysMax))
        {
            var all = Array.ConvertAll(sets, set => set.KeysOf(bucket));
            for (var i = 0; i < sets.Length; i++)
            {
                Array.Sort(all[i]);
                found[i].AddRange(all[i].Skip(skipped).Take(Limits.TransferKeysMax));
            }

            var isWhole = all.All(one => one.Length - skipped <= Limits.TransferKeysMax);
            (bucket, skipped) = isWhole ? (bucket + 1, 0) : (bucket, skipped + Limits.TransferKeysMax);
        }

        foreach (var key in found.SelectMany(static list => list.Append(UInt128.Zero)))
        {
            writer.UInt128(key);
        }

        return HasBucket() ? ((ulong)bucket << 32) | (uint)skipped : 0;

        bool HasBucket() => sets.Any(set => bucket < set.BucketCount);
    }
}
