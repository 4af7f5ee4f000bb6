using Wetware.Capnp;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Queues;
using Wetware.Queue;
using Wetware.Queue.Machine;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Host.Services.Queues;

/// <summary>Classifies a command by its effect on disk space: whether it adds data or removes some.</summary>
internal static class CommandEffects
{
    /// <summary>What a message or a key takes besides its bytes: about its record header and its entry in the index.</summary>
    private const int ItemBytes = 48;

    /// <param name="command">The command.</param>
    /// <param name="state">Knows what an ack frees. Without it, each transaction with an ack counts as consuming.</param>
    public static SpaceEffect Of(ReadOnlyMemory<byte> command, QueueMachine? state = null)
    {
        try
        {
            using var message = new MessageReader();
            message.Open(command);
            var wire = IdempotencyCodec.Inner(message.GetRoot<Wire.Command.Reader>());
            return wire.Which switch
            {
                Wire.Command.Which.Purge or Wire.Command.Which.Discard or Wire.Command.Which.DeleteQueue => SpaceEffect.Clears,
                Wire.Command.Which.OpenSession or Wire.Command.Which.CloseSession or Wire.Command.Which.Pause => SpaceEffect.Clears,
                Wire.Command.Which.SetDate or Wire.Command.Which.RaiseLevel or Wire.Command.Which.UpdateQueue => SpaceEffect.Clears,
                Wire.Command.Which.Subscribe => SpaceEffect.Clears,
                // CreateQueue counts as draining, because a consumer opens an existing queue with it.
                Wire.Command.Which.Lease or Wire.Command.Which.Tick or Wire.Command.Which.CreateQueue => SpaceEffect.Drains,
                Wire.Command.Which.Transact when OfTransaction(wire.Transact) is not SpaceEffect.Fills and var effect => effect,
                Wire.Command.Which.Transact when wire.IsConsuming || Frees(wire.Transact, .., state) => SpaceEffect.Consumes,
                Wire.Command.Which.Across when Frees(wire.Across.Operations, .., state) => SpaceEffect.Consumes,
                Wire.Command.Which.Batch when OfTransaction(wire.Batch.Operations) != SpaceEffect.Fills => SpaceEffect.Drains,
                Wire.Command.Which.Batch when wire.IsConsuming || EachFrees(new(wire.Batch), state) => SpaceEffect.Consumes,
                Wire.Command.Which.Transfer
                    when (TransferStep)wire.Transfer.Step is TransferStep.Close or TransferStep.Release or TransferStep.Discard =>
                    SpaceEffect.Clears,
                _ => SpaceEffect.Fills,
            };
        }
        catch (DecodeException)
        {
            return SpaceEffect.Fills;
        }
    }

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
            balance -= AddedBy(operation, state?.CopiesOf(new(operation.Queue)) ?? 1);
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

    private static long AddedBy(Wire.Operation.Reader operation, long copies) =>
        operation.Which switch
        {
            Wire.Operation.Which.Enqueue => copies * (ItemBytes + operation.Enqueue.Payload.Length + operation.Enqueue.Headers.Length),
            Wire.Operation.Which.Run => copies * ((ItemBytes * operation.Run.Count) + operation.Run.Bytes.Length),
            Wire.Operation.Which.Put => ItemBytes + operation.Put.Key.Length + operation.Put.Value.Length,
            _ => 0,
        };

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
                case Wire.Operation.Which.Enqueue or Wire.Operation.Which.Run or Wire.Operation.Which.Put:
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
