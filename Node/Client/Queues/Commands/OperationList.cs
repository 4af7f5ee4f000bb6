using System.Collections.Concurrent;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// Room for the operations of a transaction that has several, and for their outcomes. Large ones have a pool of their own, so that single
/// commands do not all grow to their size.
/// </summary>
internal sealed class OperationList
{
    /// <summary>Operations for which an unused command keeps room. Most have one, and few are batches.</summary>
    public const int FewMax = 8;

    /// <summary>Each can take a megabyte, so threads keep none of their own.</summary>
    private const int KeptMax = 16;

    private static readonly ConcurrentQueue<OperationList> s_idle = new();

    public List<QueueOperation> Operations { get; } = [];

    public List<OperationResult> Outcomes { get; } = [];

    public static OperationList Rent() => s_idle.TryDequeue(out var idle) ? idle : new();

    public void Clear()
    {
        Operations.Clear();
        Outcomes.Clear();
    }

    public void Return()
    {
        if (s_idle.Count < KeptMax)
        {
            s_idle.Enqueue(this);
        }
    }
}
