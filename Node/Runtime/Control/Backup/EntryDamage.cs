using Wetware.Capnp;
using Wetware.Core;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Replication;
using Wetware.Protocol.Queues;
using Wetware.Raft.Log;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Host.Control.Backup;

/// <summary>
/// Locates the damage in a log entry that holds a transaction. Each payload has a checksum of its own. A CRC is linear, so the errors in
/// the payload checksums explain the error in the whole record's checksum exactly if only payloads are damaged.
/// </summary>
/// <param name="Operations">
/// The damaged messages and values: the index of the operation in the transaction, and the queue or the key.
/// </param>
/// <param name="IsProven">
/// Whether the rest of the entry is proven to be undamaged. Otherwise the entry can merely be parsed, and all its payloads count as
/// damaged.
/// </param>
internal sealed record EntryDamage(List<(int Place, QueueId Queue, byte[]? Key)> Operations, bool IsProven)
{
    /// <summary>Locates the damage in an entry. Returns null if the entry cannot be parsed as a transaction or a batch.</summary>
    public static EntryDamage? Locate(in DamagedEntry damaged)
    {
        var data = damaged.Remains.Data;
        if (
            damaged.Remains.IsConfChange
            || data.Length <= EntryHeader.Bytes
            || RequestTargets.Of(data.Span[EntryHeader.Bytes..]) != RequestTarget.BuiltIn
        )
        {
            return null;
        }

        try
        {
            using var message = new MessageReader();
            message.Open(data[EntryHeader.Bytes..]);
            var command = IdempotencyCodec.Inner(message.GetRoot<Wire.Command.Reader>());
            return BatchCodec.OperationsOf(command) is { Count: > 0 } operations ? Locate(data.Span, operations, damaged.Syndrome) : null;
        }
        catch (DecodeException)
        {
            return null;
        }
    }

    private static EntryDamage Locate(ReadOnlySpan<byte> data, StructListReader<Wire.Operation.Reader> operations, uint syndrome)
    {
        List<(int, QueueId, byte[]?)> all = [];
        List<(int, QueueId, byte[]?)> damaged = [];
        var next = 0;
        foreach (var operation in operations)
        {
            var place = next;
            next += new Queue.Machine.OperationReader(operation).Count;
            if (operation.Which == Wire.Operation.Which.Run)
            {
                var run = new RunReader(operation.Run);
                _ = data.Overlaps(run.Bytes, out var start);
                for (var i = 0; i < run.Count; start += run.SizeOf(i++))
                {
                    all.Add((place + i, new(operation.Queue), null));
                    if ((run.ChecksumOf(i) ^ Crc32C.Of(data.Slice(start, run.SizeOf(i)))) is not 0 and var difference)
                    {
                        syndrome ^= Crc32C.Combine(difference, 0, data.Length - start - run.SizeOf(i));
                        damaged.Add(all[^1]);
                    }
                }
            }
            var isPut = operation.Which == Wire.Operation.Which.Put;
            if (!isPut && operation.Which != Wire.Operation.Which.Enqueue)
            {
                continue;
            }

            all.Add((place, new(operation.Queue), isPut ? operation.Put.Key.ToArray() : null));
            var payload = isPut ? operation.Put.Value.Span : operation.Enqueue.Payload.Span;
            if (operation.Checksum != 0 && data.Overlaps(payload, out var at))
            {
                // The stored payload is padded with zeros to a multiple of 8 bytes.
                var stored = data.Slice(at, (payload.Length + 7) & ~7);
                var original = Crc32C.Append(operation.Checksum, new byte[stored.Length - payload.Length]);
                syndrome ^= Crc32C.Combine(original ^ Crc32C.Of(stored), 0, data.Length - at - stored.Length);
                if (Crc32C.Of(payload) != operation.Checksum)
                {
                    damaged.Add(all[^1]);
                }
            }
        }

        return syndrome == 0 ? new(damaged, IsProven: true) : new(all, IsProven: false);
    }
}
