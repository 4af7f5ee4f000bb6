namespace Wetware.Raft.Log;

/// <summary>The result of opening a data folder. A batch is the records of one write and sync.</summary>
internal sealed record RecoveryReport
{
    /// <summary>
    /// Whether the folder is new. If the cluster already knows this node's id, the node has lost its data, and must join again as a
    /// learner.
    /// </summary>
    public bool IsFresh { get; init; }

    /// <summary>Segments read.</summary>
    public int Segments { get; init; }

    /// <summary>Bytes read from segments.</summary>
    public long Bytes { get; init; }

    /// <summary>Batches replayed.</summary>
    public long Batches { get; init; }

    /// <summary>Records replayed.</summary>
    public long Records { get; init; }

    /// <summary>Bytes at the end from a batch that was never acknowledged. They were dropped.</summary>
    public int TornBytes { get; init; }

    /// <summary>Records of acknowledged batches that are damaged.</summary>
    public long DamagedRecords { get; init; }

    /// <summary>
    /// Damaged or half-written slots of the state file, which holds each group's term, vote and first index. They were written again from
    /// their second copies.
    /// </summary>
    public int DamagedSlots { get; init; }

    /// <summary>Acknowledged batches that are lost completely. All groups may then have lost entries after their commit index.</summary>
    public ulong LostBatches { get; init; }
}
