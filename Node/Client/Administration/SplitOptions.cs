namespace Wetware.Client;

/// <summary>How a placement group is split.</summary>
public sealed record SplitOptions
{
    /// <summary>
    /// The queues or partitions that move, with those that dead letters tie to them. With none, about half of all move, except those that
    /// were in a transaction with keys.
    /// </summary>
    public IReadOnlyList<string> Queues { get; init; } = [];

    /// <summary>The voters of the new group: 3 or 5.</summary>
    public int Replicas { get; init; } = 3;

    /// <summary>Whether only to say what would move.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>Learns how many percent are copied.</summary>
    public Action<int>? Progress { get; init; }
}
