using Wetware.Capnp;

namespace Wetware.Protocol.Queues;

/// <summary>Encodes independent commands as one. See <c>Batch</c> in <c>queue.capnp</c>.</summary>
internal static class BatchCodec
{
    /// <summary>The operations of a transaction or a batch; empty for other commands.</summary>
    public static StructListReader<Generated.Operation.Reader> OperationsOf(Generated.Command.Reader wire) =>
        wire.Which switch
        {
            Generated.Command.Which.Transact => wire.Transact,
            Generated.Command.Which.Batch => wire.Batch.Operations,
            _ => default,
        };

    /// <param name="wire">Receives the batch.</param>
    /// <param name="operations">The operations of all commands.</param>
    /// <param name="transactions">The commands with several operations or a key, in their order.</param>
    /// <param name="lease">The last command; null for none.</param>
    public static void Write(
        Generated.Batch.Builder wire,
        ReadOnlySpan<QueueOperation> operations,
        ReadOnlySpan<Transaction> transactions,
        QueueCommand? lease
    )
    {
        var list = wire.InitOperations(CountEncoded(operations, transactions));
        var bounds = transactions.IsEmpty ? default : wire.InitTransactions(transactions.Length);
        var at = 0;
        var done = 0;
        for (var i = 0; i < transactions.Length; i++)
        {
            var (first, end, key) = transactions[i];
            var bound = bounds[i];
            at = QueueCodec.Encode(list, at, operations[done..first], joins: true);
            bound.First = (ushort)at;
            at = QueueCodec.Encode(list, at, operations[first..end], transactions[i].Joins);
            bound.Count = (ushort)(at - bound.First);
            done = end;
            if (key is not null)
            {
                bound.SetKey(key.Key.Span);
                bound.SetRequest(key.Request.Span);
                bound.Lifetime = (uint)Math.Ceiling(key.Lifetime.TotalMilliseconds);
                if (!key.Note.IsEmpty)
                {
                    bound.SetNote(key.Note.Span);
                }
            }
        }

        QueueCodec.Encode(list, at, operations[done..], joins: true);
        if (lease is not null)
        {
            QueueCodec.Encode(wire.InitLease().InitLease(), lease);
        }
    }

    public static bool HasRefusals(Generated.Reply.BatchReply.Reader reply)
    {
        foreach (var outcome in reply.Outcomes)
        {
            if (outcome.Status != Generated.Status.Ok)
            {
                return true;
            }
        }

        return false;
    }

    private static int CountEncoded(ReadOnlySpan<QueueOperation> operations, ReadOnlySpan<Transaction> transactions)
    {
        var count = 0;
        var done = 0;
        foreach (var transaction in transactions)
        {
            count += QueueCodec.CountEncoded(operations[done..transaction.First], joins: true);
            count += QueueCodec.CountEncoded(operations[transaction.First..transaction.End], transaction.Joins);
            done = transaction.End;
        }

        return count + QueueCodec.CountEncoded(operations[done..], joins: true);
    }

    /// <summary>A command that has the operations from <c>First</c> up to <c>End</c>, and perhaps an idempotency key.</summary>
    internal readonly record struct Transaction(int First, int End, Idempotency? Key)
    {
        /// <summary>Whether it may have runs. The reply in an idempotency record has none, because any release may read it.</summary>
        public bool Joins => Key is null;
    }
}
