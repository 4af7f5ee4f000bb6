namespace Wetware.Client;

/// <summary>How a placement group (a shard of the queues and keys) is split.</summary>
public sealed record SplitOptions
{
    /// <summary>
    /// The queues or partitions to move. Queues that are linked to them by dead-letter settings move too. If the list is empty, about half
    /// of all queues move, except those that were used in one transaction together with keys, because keys do not move.
    /// </summary>
    public IReadOnlyList<string> Queues { get; init; } = [];

    /// <summary>The number of voters of the new group: 3 or 5.</summary>
    public int Replicas { get; init; } = 3;

    /// <summary>Whether to report which queues would move, without moving them.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>Called with the percentage of the data that has been copied.</summary>
    public Action<int>? Progress { get; init; }
}
