using System.Buffers;
using Wetware.Core;
using Wetware.Protocol.Queues;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Queue;

/// <summary>Reads a queue in parts, for the <see cref="TransferHandler"/> of another group. Any replica can give any part.</summary>
internal static class QueueExport
{
    /// <summary>Writes a part, and where the next one starts; zero after the last one.</summary>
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
                new QueueHead(queue).SaveOptions(ref writer);
                break;
            case TransferStep.Draft or TransferStep.Messages:
                entries.Next = WriteMessages(ref writer, state.Messages, queue, query, slots);
                break;
            case TransferStep.Fingerprints:
                entries.Next = WriteFingerprints(ref writer, queue.Keys, query.From);
                break;
            default:
                writer.UInt64(state.Clock);
                new QueueHead(queue).SaveCounters(ref writer);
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
        MessageStore messages,
        LiveQueue queue,
        Wire.Transfer.Reader query,
        List<int> slots
    )
    {
        var (next, bytes, format) = (queue.Index.FindFrom(query.From), 0, default(SavedMessageFormat));
        for (; next != 0 && slots.Count < Limits.TransferCountMax; next = queue.Index.After(next))
        {
            var length = messages.OffsetOf(next) < query.Copied ? 0 : messages.Read(next).Payload.Length;
            if (bytes > 0 && bytes + length > Limits.TransferBytesMax)
            {
                break;
            }

            bytes += length;
            slots.Add(next);
        }

        Invariant.Check(bytes <= QueueLimits.PayloadBytesMax);
        writer.UInt64(queue.Index.Oldest(queue.NextOffset));
        writer.UInt64(next == 0 ? queue.NextOffset : messages.OffsetOf(next));
        writer.UInt32((uint)slots.Count);
        foreach (var slot in slots)
        {
            writer.Message(ref format, SavedMessage.Of(messages, slot), new(0, 0, (uint)messages.Read(slot).Payload.Length));
        }

        return next == 0 ? 0 : messages.OffsetOf(next);
    }

    private static ulong WriteFingerprints(ref SnapshotWriter writer, KnownKeys? keys, ulong part)
    {
        KeySet[] sets = keys is null ? [] : [keys.New, keys.Old];
        foreach (var set in sets)
        {
            var table = part < (ulong)set.Parts.Count ? set.Parts[(int)part] : null;
            for (var i = 0; i < table?.Length; i++)
            {
                if (table[i] != UInt128.Zero)
                {
                    writer.UInt128(table[i]);
                }
            }

            writer.UInt128(UInt128.Zero);
        }

        return sets.Any(set => part + 1 < (ulong)set.Parts.Count) ? part + 1 : 0;
    }
}
