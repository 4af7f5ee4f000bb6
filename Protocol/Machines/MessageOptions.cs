using System.Buffers.Binary;
using Wetware.Protocol.Queues;

namespace Wetware.Protocol.Machines;

/// <summary>How a message of a state machine enters its queue. Snapshots store the fields in this order, in little-endian.</summary>
/// <param name="Date">When it is first delivered, in Unix milliseconds; 0 for at once.</param>
/// <param name="TimeToLive">Milliseconds from its arrival in the queue until it is removed; 0 for never.</param>
/// <param name="Group">The number of its message group; 0 for none.</param>
/// <param name="Priority">Its priority.</param>
/// <param name="Headers">Its encoded headers.</param>
internal readonly record struct MessageOptions(ulong Date, ulong TimeToLive, ulong Group, byte Priority, ReadOnlyMemory<byte> Headers)
{
    public const int FixedBytes = 25;

    /// <summary>Decodes options. Empty bytes stand for the defaults.</summary>
    public static MessageOptions Decode(ReadOnlyMemory<byte> bytes) =>
        bytes.IsEmpty
            ? default
            : new(
                BinaryPrimitives.ReadUInt64LittleEndian(bytes.Span),
                BinaryPrimitives.ReadUInt64LittleEndian(bytes.Span[8..]),
                BinaryPrimitives.ReadUInt64LittleEndian(bytes.Span[16..]),
                bytes.Span[24],
                bytes[FixedBytes..]
            );

    public byte[] Encode()
    {
        var bytes = new byte[FixedBytes + Headers.Length];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, Date);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(8), TimeToLive);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(16), Group);
        bytes[24] = Priority;
        Headers.CopyTo(bytes.AsMemory(FixedBytes));
        return bytes;
    }

    /// <param name="queue">The queue.</param>
    /// <param name="key">The deduplication key; null for a queue without deduplication.</param>
    /// <param name="payload">The payload.</param>
    public QueueOperation Enqueue(QueueId queue, byte[]? key, ReadOnlyMemory<byte> payload) =>
        (key is null ? QueueOperation.Enqueue(queue, payload, Date) : QueueOperation.Enqueue(queue, key, payload, Date)) with
        {
            Headers = Headers,
            IsScheduled = Date > 0,
            Priority = Priority,
            Group = Group,
            TimeToLiveMilliseconds = TimeToLive,
        };
}
