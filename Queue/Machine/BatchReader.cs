using Wetware.Capnp;
using Wetware.Protocol.Queues;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Queue.Machine;

/// <summary>Reads a batch whose division into commands is sound. Its operations are checked when they are executed.</summary>
internal readonly struct BatchReader
{
    /// <exception cref="DecodeException">The batch is malformed.</exception>
    public BatchReader(Wire.Batch.Reader wire)
    {
        Operations = wire.Operations;
        Transactions = wire.Transactions;
        RecordOwner = wire.RecordOwner;
        Lease = wire.HasLease ? wire.Lease : null;
        Require(Lease is null or { Which: Wire.Command.Which.Lease });
        Require(Operations.Count <= QueueLimits.OperationsMax && CountSingles(0, Operations.Count) <= QueueLimits.OperationsMax);
        var end = 0;
        foreach (var transaction in Transactions)
        {
            Require(transaction.First >= end && transaction.Count > 0);
            end = transaction.First + transaction.Count;
            Require(end <= Operations.Count && transaction.Lifetime <= Idempotency.LifetimeMax.TotalMilliseconds);
            Require(transaction.Note.Length <= RequestSummary.BytesMax);
            Require(!transaction.HasKey || transaction is { Key.Length: Idempotency.HashBytes, Request.Length: Idempotency.HashBytes });
        }
    }

    public StructListReader<Wire.Operation.Reader> Operations { get; }

    public StructListReader<Wire.Batch.Transaction.Reader> Transactions { get; }

    public uint RecordOwner { get; }

    public Wire.Command.Reader? Lease { get; }

    /// <summary>The number of single operations that the elements from <c>start</c> up to <c>end</c> stand for.</summary>
    public int CountSingles(int start, int end)
    {
        var count = 0;
        for (var i = start; i < end; i++)
        {
            count += Math.Max(1, new OperationReader(Operations[i]).Count);
        }

        return count;
    }

    private static void Require(bool condition)
    {
        if (!condition)
        {
            throw new DecodeException("the batch is malformed");
        }
    }
}
