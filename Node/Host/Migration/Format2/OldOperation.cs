using System.Buffers.Binary;
using System.Security.Cryptography;
using Wetware.Capnp;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Migration.Format2;

/// <summary>An operation of a transaction in format 2. Only the fields of its kind are set.</summary>
/// <param name="Kind">The kind, which may be unknown.</param>
/// <param name="Queue">The number of the queue.</param>
internal sealed record OldOperation(OperationKind? Kind, uint Queue)
{
    private static readonly OperationKind[] s_kinds =
    [
        OperationKind.Enqueue,
        OperationKind.Ack,
        OperationKind.Nack,
        OperationKind.Extend,
        OperationKind.Revive,
        OperationKind.Drop,
    ];

    public ulong Offset { get; private init; }

    public uint Lease { get; private init; }

    /// <summary>The delay or the visibility timeout, depending on the kind of operation.</summary>
    public uint Milliseconds { get; private init; }

    public bool GivesBack { get; private init; }

    /// <summary>The hash of the dedupe key, which is never zero; null if there is no key.</summary>
    public UInt128? Key { get; private init; }

    public int KeyBytes { get; private init; }

    public byte[] Payload { get; private init; } = [];

    /// <summary>Reads the struct <c>Operation</c> of that format's <c>queue.capnp</c>.</summary>
    /// <exception cref="DecodeException">It is malformed.</exception>
    public static OldOperation Read(StructReader wire)
    {
        var operation = new OldOperation(wire.GetUInt16(4) < s_kinds.Length ? s_kinds[wire.GetUInt16(4)] : null, wire.GetUInt32(0));
        if (operation.Kind != OperationKind.Enqueue)
        {
            return operation with
            {
                Offset = wire.GetUInt64(2),
                Lease = wire.GetUInt32(1),
                Milliseconds = operation.Kind is OperationKind.Nack or OperationKind.Extend ? wire.GetUInt32(3) : 0,
                GivesBack = wire.GetBool(80),
            };
        }

        var key = wire.GetPointer(0).GetData().Span;
        return operation with
        {
            Milliseconds = wire.GetUInt32(1),
            Key = wire.HasPointer(0) ? UInt128.Max(1, BinaryPrimitives.ReadUInt128LittleEndian(SHA256.HashData(key))) : null,
            KeyBytes = key.Length,
            Payload = wire.GetPointer(1).GetData().ToArray(),
        };
    }
}
