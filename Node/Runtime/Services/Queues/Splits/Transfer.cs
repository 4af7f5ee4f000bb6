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
    /// <summary>Where the part starts. <see cref="CopyKey"/> and <see cref="Skip"/> store a revision here instead.</summary>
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

    /// <summary>The step that stores a key in the new group, with the revision that it has in the source.</summary>
    public static Transfer CopyKey(in KeyValue key) =>
        new(TransferStep.Key)
        {
            Fields = key.Key,
            Payloads = key.Value,
            From = key.Revision,
        };

    /// <summary>The step that leaves gaps in the numbers of a group.</summary>
    /// <param name="lastQueue">New queues get higher numbers than this one; 0 for no gap.</param>
    /// <param name="lastRevision">Changes of keys get higher revisions than this one; 0 for no gap.</param>
    public static Transfer Skip(uint lastQueue, ulong lastRevision) => new(TransferStep.Discard, lastQueue) { From = lastRevision };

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
