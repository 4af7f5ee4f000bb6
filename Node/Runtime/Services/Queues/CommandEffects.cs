using Wetware.Capnp;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Queues;
using Wetware.Queue;
using Wetware.Queue.Machine;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Host.Services.Queues;

// A kind that the schema gains must not compile here until it is classified. Only the values without a name need no arm.
#pragma warning disable CS8524

/// <summary>
/// Classifies a command by its effect on memory and disk space: whether it adds data or removes some. <see cref="CommandCopies"/> measures
/// what it stores beyond its own bytes.
/// </summary>
internal static class CommandEffects
{
    /// <summary>What a message or a key takes besides its bytes: about its record header and its entry in the index.</summary>
    public const int ItemBytes = 48;

    /// <summary>What a retried dead letter frees at least: its record.</summary>
    private const long RecordBytes = ItemBytes + Queue.Limits.DeadLetterBytes;

    /// <param name="command">The command.</param>
    /// <param name="state">
    /// Knows what an ack frees, and who subscribes. Without it, each transaction with an ack counts as consuming.
    /// </param>
    public static SpaceEffect Of(ReadOnlyMemory<byte> command, QueueMachine? state = null)
    {
        try
        {
            using var message = new MessageReader();
            message.Open(command);
            var wire = IdempotencyCodec.Inner(message.GetRoot<Wire.Command.Reader>());
            return Enum.IsDefined(wire.Which) ? Of(wire, state) : SpaceEffect.Fills;
        }
        catch (DecodeException)
        {
            return SpaceEffect.Fills;
        }
    }

    /// <summary>The bytes of the messages that an operation publishes, before any copies for subscribers.</summary>
    public static long PublishedBy(Wire.Operation.Reader operation) =>
        operation.Which switch
        {
            Wire.Operation.Which.Enqueue => ItemBytes + operation.Enqueue.Payload.Length + operation.Enqueue.Headers.Length,
            Wire.Operation.Which.Run => (ItemBytes * operation.Run.Count) + operation.Run.Bytes.Length,
            _ => 0,
        };

    private static SpaceEffect Of(Wire.Command.Reader wire, QueueMachine? state) =>
        wire.Which switch
        {
            Wire.Command.Which.Purge or Wire.Command.Which.Discard or Wire.Command.Which.DeleteQueue => SpaceEffect.Clears,
            // A removal may need these. Each changes a few fields, or adds one of a limited number of small items.
            Wire.Command.Which.OpenSession or Wire.Command.Which.CloseSession or Wire.Command.Which.Pause => SpaceEffect.Clears,
            Wire.Command.Which.SetDate or Wire.Command.Which.RaiseLevel or Wire.Command.Which.UpdateQueue => SpaceEffect.Clears,
            Wire.Command.Which.Subscribe or Wire.Command.Which.Declare => SpaceEffect.Clears,
            // CreateQueue counts as draining, because a consumer opens an existing queue with it. Leases have an alarm of their own.
            Wire.Command.Which.Lease or Wire.Command.Which.Tick or Wire.Command.Which.CreateQueue => SpaceEffect.Drains,
            Wire.Command.Which.Redrive
                when state is not null && CommandCopies.BytesOf(wire.Redrive, state) <= wire.Redrive.Offsets.Count * RecordBytes =>
                SpaceEffect.Drains,
            Wire.Command.Which.Redrive => SpaceEffect.Moves,
            Wire.Command.Which.PassOn when state?.CanMoveToSubscribers(new(wire.PassOn)) == false => SpaceEffect.Fills,
            Wire.Command.Which.PassOn => SpaceEffect.Moves,
            Wire.Command.Which.Transact when OfTransaction(wire.Transact) is not SpaceEffect.Fills and var effect => effect,
            Wire.Command.Which.Transact when IsDelivery(wire.Transact, state) => SpaceEffect.Moves,
            Wire.Command.Which.Transact when wire.IsConsuming || Frees(wire.Transact, .., state) => SpaceEffect.Consumes,
            Wire.Command.Which.Across when Frees(wire.Across.Operations, .., state) => SpaceEffect.Consumes,
            Wire.Command.Which.Batch when OfTransaction(wire.Batch.Operations) != SpaceEffect.Fills => SpaceEffect.Drains,
            Wire.Command.Which.Batch when wire.IsConsuming || EachFrees(new(wire.Batch), state) => SpaceEffect.Consumes,
            Wire.Command.Which.Transact or Wire.Command.Which.Across or Wire.Command.Which.Batch => SpaceEffect.Fills,
            Wire.Command.Which.Transfer
                when (TransferStep)wire.Transfer.Step is TransferStep.Close or TransferStep.Release or TransferStep.Discard =>
                SpaceEffect.Clears,
            Wire.Command.Which.Transfer or Wire.Command.Which.Idempotent => SpaceEffect.Fills,
        };

    /// <summary>
    /// Whether a transaction takes messages from an outbox or a state machine, which then drops them. It ends with the put of its cursor,
    /// and clients cannot write those keys.
    /// </summary>
    private static bool IsDelivery(StructListReader<Wire.Operation.Reader> transaction, QueueMachine? state) =>
        transaction.Count > 1
        && transaction[^1] is { Which: Wire.Operation.Which.Put } last
        && (last.Put.Key.Span.StartsWith("ww/groups/cursors/"u8) || last.Put.Key.Span.SequenceEqual("ww/machines/published"u8))
        && state?.CanMoveToSubscribers(new(transaction[^2].Queue)) != false;

    /// <summary>Whether an operation stores a new message or value.</summary>
    private static bool Adds(Wire.Operation.Which kind) =>
        kind switch
        {
            Wire.Operation.Which.Enqueue or Wire.Operation.Which.Run or Wire.Operation.Which.Put => true,
            Wire.Operation.Which.Ack or Wire.Operation.Which.AckRange or Wire.Operation.Which.Drop or Wire.Operation.Which.Delete => false,
            Wire.Operation.Which.Expect or Wire.Operation.Which.ExpectOffset or Wire.Operation.Which.Extend or Wire.Operation.Which.Pace =>
                false,
            // These can add the record of a failure. It moves to disk, and under an alarm it loses its detail.
            Wire.Operation.Which.Nack or Wire.Operation.Which.Revive or Wire.Operation.Which.MarkDead => false,
        };

    /// <summary>Whether a batch has only transactions that free room. One command's ack must not pay for another one's publish.</summary>
    private static bool EachFrees(BatchReader batch, QueueMachine? state)
    {
        var end = 0;
        foreach (var transaction in batch.Transactions)
        {
            if (transaction.First != end || !Frees(batch.Operations, end..(end + transaction.Count), state))
            {
                return false;
            }

            end += transaction.Count;
        }

        return end == batch.Operations.Count;
    }

    /// <summary>Whether the acks among some operations free at least what the others add.</summary>
    private static bool Frees(StructListReader<Wire.Operation.Reader> operations, Range range, QueueMachine? state)
    {
        var (start, length) = range.GetOffsetAndLength(operations.Count);
        var (acks, balance) = (0, 0L);
        for (var i = start; i < start + length; i++)
        {
            var operation = operations[i];
            balance -= AddedBy(operation, state);
            var (offset, count) = operation.Which switch
            {
                Wire.Operation.Which.Ack => (operation.Ack.Offset, 1),
                Wire.Operation.Which.AckRange => (operation.AckRange.Offset, operation.AckRange.Count),
                _ => (0UL, 0),
            };
            for (var next = 0U; next < count && acks < QueueLimits.OperationsMax; next++, acks++)
            {
                balance += ItemBytes + (state?.BytesOf(new(operation.Queue), offset + next) ?? QueueLimits.CommandBytesMax);
            }
        }

        return balance >= 0;
    }

    private static long AddedBy(Wire.Operation.Reader operation, QueueMachine? state)
    {
        if (operation.Which == Wire.Operation.Which.Put)
        {
            return ItemBytes + operation.Put.Key.Length + operation.Put.Value.Length;
        }

        // A message for another group counts as it would in this one, without the encoding in which its outbox holds it.
        var queue = new QueueId(operation.Queue);
        if (operation.Which == Wire.Operation.Which.Enqueue && state?.NameOf(queue).StartsWith("ww/outbox/"u8) == true)
        {
            using var wrapped = new MessageReader();
            wrapped.Open(operation.Enqueue.Payload.Memory);
            return PublishedBy(wrapped.GetRoot<Wire.Operation.Reader>());
        }

        return (state?.CopiesOf(queue) ?? 1) * PublishedBy(operation);
    }

    /// <summary>
    /// Classifies a transaction. Changing a crawl's small status adds no data. Ending a crawl and removing its keys count as
    /// clearing, so that they are accepted even when the disk is too full for acks.
    /// </summary>
    private static SpaceEffect OfTransaction(StructListReader<Wire.Operation.Reader> transaction)
    {
        var endsCrawl = transaction.Count > 0;
        foreach (var operation in transaction)
        {
            switch (operation.Which)
            {
                case Wire.Operation.Which.Put when operation.Put.Key.Span.StartsWith("ww/crawls/status/"u8):
                    endsCrawl &= CrawlStatusCodec.Decode(operation.Put.Value.ToArray()).HasEnded;
                    break;
                case Wire.Operation.Which.Put when IsBookkeeping(operation.Put, transaction):
                case Wire.Operation.Which.Put
                    when operation.Put.Key.Span.StartsWith(QueueLimits.IdempotencyKeys)
                        && operation.Put.Value.Span.Length <= QueueLimits.SmallValueBytesMax:
                    // Such small writes do not count as filling, or they would block the ack or purge in the same transaction.
                    endsCrawl = false;
                    break;
                case var kind when Enum.IsDefined(kind) && Adds(kind):
                    return SpaceEffect.Fills;
                case Wire.Operation.Which.Expect:
                    endsCrawl &= operation.Expect.Key.Span.StartsWith("ww/crawl"u8);
                    break;
                default:
                    endsCrawl &= operation.Which == Wire.Operation.Which.Delete && operation.Delete.Span.StartsWith("ww/crawl"u8);
                    break;
            }
        }

        return endsCrawl ? SpaceEffect.Clears : SpaceEffect.Drains;
    }

    /// <summary>
    /// Whether a put must be accepted even on a full disk. This applies to the keys with which groups are moved and backed up, and to the
    /// position of an existing queue reader, which must advance so that the messages it has read can be removed.
    /// </summary>
    private static bool IsBookkeeping(Wire.Operation.Put.Reader put, StructListReader<Wire.Operation.Reader> transaction)
    {
        const int PositionBytesMax = 64;
        var key = put.Key.Span;
        if (key.StartsWith("readers/"u8) && put.Value.Span.Length <= PositionBytesMax)
        {
            foreach (var other in transaction)
            {
                if (other.Which == Wire.Operation.Which.Expect)
                {
                    return other.Expect.Revision > 0 && other.Expect.Key.Span.SequenceEqual(key);
                }
            }
        }

        return key.StartsWith("ww/groups/"u8);
    }
}
