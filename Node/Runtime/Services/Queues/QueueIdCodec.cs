using System.Buffers.Binary;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Queues;

/// <summary>Encodes a queue's group and number as the value of a key, and decodes them.</summary>
internal static class QueueIdCodec
{
    public static byte[] Encode(QueueId queue)
    {
        var value = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(value, (queue.Group.Value << 32) | queue.Value);
        return value;
    }

    public static QueueId Decode(ReadOnlySpan<byte> value) =>
        BinaryPrimitives.TryReadUInt64LittleEndian(value, out var both) ? new((uint)both) { Group = new GroupId(both >> 32) } : default;
}
