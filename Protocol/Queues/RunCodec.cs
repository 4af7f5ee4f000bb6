using System.Buffers.Binary;
using Wetware.Capnp;
using Wetware.Core;

namespace Wetware.Protocol.Queues;

/// <summary>
/// Encodes consecutive enqueues of a transaction as one operation (a run), and consecutive acks as one range. It expands their outcomes
/// again, so callers see only single operations.
/// </summary>
internal static class RunCodec
{
    /// <summary>The number of leading operations that one encoded operation can stand for; at least 1.</summary>
    public static int CountJoined(ReadOnlySpan<QueueOperation> operations)
    {
        var count = 1;
        var most = Math.Min(operations.Length, QueueLimits.OperationsMax);
        while (count < most && Continues(operations[count - 1], operations[count]))
        {
            count++;
        }

        return count;
    }

    /// <summary>Encodes several operations that <see cref="CountJoined"/> has found.</summary>
    public static void Write(Generated.Operation.Builder wire, ReadOnlySpan<QueueOperation> joined)
    {
        ref readonly var first = ref joined[0];
        wire.Queue = first.Queue.Value;
        wire.IsRequired = first.IsRequired;
        wire.IsTied = first.IsTied;
        if (first.Kind == OperationKind.Enqueue)
        {
            Write(wire.InitRun(), joined);
            return;
        }

        var range = wire.InitAckRange();
        range.Offset = first.Token.Offset;
        range.Lease = first.Token.Lease;
        range.Count = (ushort)joined.Length;
    }

    /// <summary>The number of single operations that some outcomes stand for.</summary>
    /// <exception cref="DecodeException">They are more than a transaction can have.</exception>
    public static int CountOutcomes(StructListReader<Generated.Reply.Outcome.Reader> outcomes)
    {
        var count = 0;
        foreach (var outcome in outcomes)
        {
            count += Math.Max(1, (int)outcome.Count);
            if (count > QueueLimits.OperationsMax)
            {
                throw new DecodeException("a list exceeds the limits of the queues");
            }
        }

        return count;
    }

    /// <summary>Decodes outcomes into one result for each single operation.</summary>
    /// <exception cref="DecodeException">The outcomes do not match the number of results.</exception>
    public static void ReadOutcomes(StructListReader<Generated.Reply.Outcome.Reader> outcomes, Span<OperationResult> results)
    {
        const string Mismatch = "the reply does not have one outcome for each operation";
        foreach (var outcome in outcomes)
        {
            var count = Math.Max(1, (int)outcome.Count);
            if (count > results.Length || outcome.Stored > outcome.Count)
            {
                throw new DecodeException(Mismatch);
            }

            var offset = outcome.Offset;
            int stored = outcome.Stored;
            for (var i = 0; i < stored; i++)
            {
                results[i] = new OperationResult(OperationOutcome.Done, offset + (uint)i);
            }

            results[stored..count].Fill(new OperationResult((OperationOutcome)outcome.Kind, outcome.Count == 0 ? offset : 0));
            results = results[count..];
        }

        if (!results.IsEmpty)
        {
            throw new DecodeException(Mismatch);
        }
    }

    private static bool Continues(in QueueOperation before, in QueueOperation next)
    {
        if (before.Kind != next.Kind || before.Queue.Value != next.Queue.Value)
        {
            return false;
        }

        if (next.Kind == OperationKind.Ack)
        {
            return next.Token == before.Token with { Offset = before.Token.Offset + 1 } && before.IsTied == next.IsTied;
        }

        return IsPlain(before) && IsPlain(next) && before.Priority == next.Priority && before.IsRequired == next.IsRequired;
    }

    /// <summary>Whether an operation is an enqueue with no options other than headers and a priority.</summary>
    private static bool IsPlain(in QueueOperation operation) =>
        operation.Kind == OperationKind.Enqueue
        && (operation.DelayOrDate | operation.TimeToLiveMilliseconds | operation.Group) == 0
        && !operation.IsScheduled
        && !operation.IsHeld
        && !operation.Key.HasValue;

    private static int SizeOf(in QueueOperation message) =>
        message.Headers.IsEmpty ? message.Payload.Length : checked(sizeof(int) + message.Headers.Length + message.Payload.Length);

    private static void Write(Generated.Operation.Run.Builder wire, ReadOnlySpan<QueueOperation> messages)
    {
        var total = 0;
        foreach (ref readonly var message in messages)
        {
            total = checked(total + SizeOf(message));
        }

        wire.Count = (ushort)messages.Length;
        wire.Priority = messages[0].Priority;
        var sizes = wire.InitSizes(messages.Length).Span;
        var checksums = wire.InitChecksums(messages.Length).Span;
        var rest = wire.InitBytes(total).Span;
        for (var i = 0; i < messages.Length; i++)
        {
            ref readonly var message = ref messages[i];
            var stored = rest[..SizeOf(message)];
            sizes[i] = (uint)stored.Length;
            if (!message.Headers.IsEmpty)
            {
                sizes[i] |= RunReader.HeadersBit;
                BinaryPrimitives.WriteInt32LittleEndian(stored, message.Headers.Length);
                message.Headers.Span.CopyTo(stored[sizeof(int)..]);
            }

            message.Payload.Span.CopyTo(stored[^message.Payload.Length..]);
            checksums[i] = Crc32C.Of(stored);
            rest = rest[stored.Length..];
        }
    }
}
