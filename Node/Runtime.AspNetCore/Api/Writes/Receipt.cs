using System.Buffers;
using System.Buffers.Binary;
using System.Buffers.Text;
using Wetware.AspNetCore.Api.Contracts;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Writes;

/// <summary>
/// A lease encoded as text for the HTTP client, so that nodes need no state for it. A receipt is no secret: the access policy decides who
/// can use it. Its checksum keeps a corrupted receipt from acking another message.
/// </summary>
internal readonly record struct Receipt(QueueId Queue, LeaseToken Token)
{
    // The size of the fields: 64 bits each for the cluster's incarnation (an id that a restore changes) and the message's offset, and 32
    // bits each for the ids of the lease, the queue and its Raft group. The checksum follows.
    private const int FieldBytes = 28;
    private const int Bytes = FieldBytes + sizeof(uint);

    /// <exception cref="WetwareException">It is malformed, or from another incarnation.</exception>
    public static Receipt Parse(string text, ulong incarnation)
    {
        Span<byte> bytes = stackalloc byte[Bytes];
        if (
            Base64Url.DecodeFromChars(text, bytes, out _, out var length) != OperationStatus.Done
            || length != Bytes
            || BinaryPrimitives.ReadUInt32LittleEndian(bytes[FieldBytes..]) != Crc32C.Of(bytes[..FieldBytes])
        )
        {
            throw Values.Invalid("the receipt is damaged; send it as it was received");
        }

        var token = new LeaseToken(
            BinaryPrimitives.ReadUInt64LittleEndian(bytes[8..]),
            BinaryPrimitives.ReadUInt32LittleEndian(bytes[16..])
        );
        var queue = new QueueId(BinaryPrimitives.ReadUInt32LittleEndian(bytes[20..]))
        {
            Group = new(BinaryPrimitives.ReadUInt32LittleEndian(bytes[24..])),
        };
        return BinaryPrimitives.ReadUInt64LittleEndian(bytes) == incarnation
            ? new(queue, token)
            : throw new WetwareException(FailureReason.Conflict, "the receipt is from another cluster, or from before a restore");
    }

    public string Format(ulong incarnation)
    {
        Span<byte> bytes = stackalloc byte[Bytes];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, incarnation);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[8..], Token.Offset);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[16..], Token.Lease);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[20..], Queue.Value);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[24..], (uint)Queue.Group.Value);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[FieldBytes..], Crc32C.Of(bytes[..FieldBytes]));
        return Base64Url.EncodeToString(bytes);
    }
}
