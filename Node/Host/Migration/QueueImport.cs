using System.Buffers;
using System.Text;
using Wetware.Core;
using Wetware.Host.Migration.Format2;
using Wetware.Host.Replication;
using Wetware.Host.Services.Queues.Splits;
using Wetware.Protocol.Queues;
using Wetware.Queue;

namespace Wetware.Host.Migration;

/// <summary>
/// Writes the commands that recreate a queue of format 2, with its number, offsets, states, dedupe keys and counters. They are the same
/// steps by which a shard split moves a queue, and their source is a temporary <c>QueueMachine</c> that has only this queue.
/// </summary>
internal static class QueueImport
{
    /// <summary>Writes one queue. Queues must be written in the order of their numbers.</summary>
    public static void Write(CommandLog log, OldQueue queue, string name, ulong clock, PayloadOptions payloads)
    {
        using var source = new QueueMachine(payloads);
        source.Restore(SnapshotOf(queue, name, clock));
        source.Apply(source.Applied.Next, clock, Transfer.Close([queue.Number]).Encode(RequestKind.Command), new ArrayBufferWriter<byte>());
        var copied = 0UL;
        foreach (var step in (TransferStep[])[TransferStep.Head, TransferStep.Messages, TransferStep.Fingerprints, TransferStep.Counters])
        {
            var from = 0UL;
            do
            {
                var part = new Transfer(step, queue.Number) { From = from, Copied = copied };
                var output = new ArrayBufferWriter<byte>();
                source.Query(part.Encode(RequestKind.Query), output);
                var answer = QueueCodec.DecodeAnswer(output.WrittenMemory);
                part = part with { Fields = answer.Entries[0].Headers, Payloads = answer.Entries[0].Payload };
                from = answer.Next;
                copied = log.Execute(part.Encode(RequestKind.Command)).Outcomes[0].Offset;
            } while (from > 0);
        }

        log.Execute(new Transfer(TransferStep.Open).Encode(RequestKind.Command));
    }

    /// <summary>Encodes a queue as "WWQ2", the simplest snapshot format in which queues have their numbers.</summary>
    private static Snapshot SnapshotOf(OldQueue queue, string name, ulong clock)
    {
        using var stream = new MemoryStream();
        using var writer = new BinaryWriter(stream);
        writer.Write("WWQ2"u8);
        WriteAll(0, clock);
        writer.Write(queue.Number); // The last number, the count of queues, and the number of this one.
        writer.Write(1u);
        writer.Write(queue.Number);
        WriteBytes(Encoding.UTF8.GetBytes(name));
        writer.Write(queue.Options.Dedupe);
        writer.Write(queue.Options.AttemptsMax);
        WriteAll(queue.Options.AcceptedMax, queue.Options.MessagesMax, queue.NextOffset, queue.NextOrder);
        WriteAll(queue.Acked, queue.Dropped, queue.Duplicates, queue.Refused, queue.Expired, queue.Nacked);
        writer.Write(queue.Keys.Count);
        foreach (var key in queue.Keys)
        {
            WriteAll((ulong)key, (ulong)(key >> 64));
        }

        writer.Write(queue.Messages.Count);
        foreach (var message in queue.Messages.Values)
        {
            writer.Write(message.Offset);
            writer.Write((byte)message.State);
            WriteAll(message.Order, message.At);
            writer.Write(message.Lease);
            writer.Write(message.Attempts);
            WriteBytes(message.Payload);
        }

        writer.Write(0UL); // No revision and no keys.
        writer.Write(0u);
        writer.Write(1UL); // The next session, and no sessions.
        writer.Write(0u);
        writer.Write(0UL); // A digest, which is ignored.
        writer.Write(Crc32C.Of(stream.GetBuffer().AsSpan(0, (int)stream.Length)));
        return new(stream.GetBuffer().AsMemory(0, (int)stream.Length));

        void WriteAll(params ReadOnlySpan<ulong> numbers)
        {
            foreach (var number in numbers)
            {
                writer.Write(number);
            }
        }

        void WriteBytes(byte[] bytes)
        {
            writer.Write(bytes.Length);
            writer.Write(bytes);
        }
    }

    private sealed class Snapshot(ReadOnlyMemory<byte> bytes) : IStoredBytes
    {
        public long Length => bytes.Length;

        public void Read(long position, Span<byte> destination) => bytes.Span.Slice((int)position, destination.Length).CopyTo(destination);

        public void Dispose()
        {
            // There is nothing to release: the snapshot holds only managed memory.
        }
    }
}
