using System.Buffers.Binary;
using Wetware.Capnp;
using Wetware.Host.Replication;
using Wetware.Protocol.Queues;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Host.Services.Queues.Splits;

/// <summary>
/// A step in moving a queue to a new Raft group (a split): the query that reads a part of a queue, or the command that stores it.
/// </summary>
/// <param name="Step">The kind.</param>
/// <param name="Queue">The number of the queue, which is the same in both groups.</param>
internal readonly record struct Transfer(TransferStep Step, uint Queue = 0)
{
    /// <summary>
    /// Where the part starts. In a step that copies a key, it is that key's revision. In a <c>Discard</c> step that leaves a gap in a
    /// group's numbers, it is the revision at which the group continues.
    /// </summary>
    public ulong From { get; init; }

    /// <summary>The offset up to which the new group has the payloads.</summary>
    public ulong Copied { get; init; }

    public ReadOnlyMemory<byte> Fields { get; init; }

    public ReadOnlyMemory<byte> Payloads { get; init; }

    public static Transfer Close(IReadOnlyList<uint> queues)
    {
        var numbers = new byte[queues.Count * sizeof(uint)];
        for (var i = 0; i < queues.Count; i++)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(numbers.AsSpan(i * sizeof(uint)), queues[i]);
        }

        return new(TransferStep.Close) { Fields = numbers };
    }

    public byte[] Encode(RequestKind kind)
    {
        using var message = new MessageBuilder();
        var wire =
            kind == RequestKind.Command
                ? message.InitRoot<Wire.Command.Builder>().InitTransfer()
                : message.InitRoot<Wire.Query.Builder>().InitTransfer();
        (wire.Step, wire.Queue, wire.From, wire.Copied) = ((byte)Step, Queue, From, Copied);
        wire.SetFields(Fields.Span);
        wire.SetPayloads(Payloads.Span);
        return message.ToArray();
    }
}
