namespace Wetware.Protocol.Queues;

/// <summary>A queue in the answer to a query.</summary>
/// <param name="Id">The number.</param>
/// <param name="Name">The name.</param>
/// <param name="Options">The options.</param>
/// <param name="Stats">The counts.</param>
public sealed record QueueInfo(QueueId Id, string Name, QueueOptions Options, QueueStats Stats)
{
    /// <summary>The number of dedupe keys that it remembers.</summary>
    internal uint DedupeKeys { get; init; }

    /// <summary>Whether a transaction has used it together with keys of clients, which a split leaves behind.</summary>
    internal bool IsUsedWithKeys { get; init; }
}
