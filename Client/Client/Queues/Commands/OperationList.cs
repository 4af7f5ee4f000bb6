using System.Collections.Concurrent;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// The operations of a transaction that has several, and their outcomes. Long lists have a pool of their own, so that the pooled commands
/// do not all grow to the size of the largest batch.
/// </summary>
internal sealed class OperationList
{
    /// <summary>A list for up to this many operations stays with its pooled command. Longer ones are rented.</summary>
    public const int FewMax = 8;

    /// <summary>
    /// The maximum number of idle lists that are kept. Each can take a megabyte, so there is one shared pool, not one for each thread.
    /// </summary>
    private const int KeptMax = 16;

    private static readonly ConcurrentQueue<OperationList> s_idle = new();

    public List<QueueOperation> Operations { get; } = [];

    public List<OperationResult> Outcomes { get; } = [];

    /// <summary>In a batch: the commands that have several of the operations, or an idempotency key.</summary>
    public List<BatchCodec.Transaction> Transactions { get; } = [];

    public static OperationList Rent() => s_idle.TryDequeue(out var idle) ? idle : new();

    public void Clear()
    {
        Operations.Clear();
        Outcomes.Clear();
        Transactions.Clear();
    }

    public void Return()
    {
        if (s_idle.Count < KeptMax)
        {
            s_idle.Enqueue(this);
        }
    }
}
