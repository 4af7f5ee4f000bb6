namespace Wetware.Client;

/// <summary>A recurring publish, and its progress.</summary>
public sealed record RecurringStatus
{
    /// <summary>What is published, and when.</summary>
    public required RecurringPublish Definition { get; init; }

    /// <summary>Whether it is paused.</summary>
    public bool IsPaused { get; init; }

    /// <summary>The next occurrence, which is in the past while it is late; null if there is none, as during a pause.</summary>
    public DateTimeOffset? Next { get; init; }

    /// <summary>The last occurrence that was published; null before the first.</summary>
    public DateTimeOffset? Last { get; init; }

    /// <summary>The number of published occurrences. Triggered messages do not count.</summary>
    public long Published { get; init; }

    /// <summary>The number of occurrences that <see cref="RecurringPublish.SkipWhileUnfinished"/> has left out.</summary>
    public long Skipped { get; init; }

    /// <summary>A human-readable reason why it cannot publish; null if no problem is known.</summary>
    public string? Problem { get; init; }

    /// <summary>Every occurrence up to this time has been published or skipped.</summary>
    internal DateTimeOffset Cursor { get; init; }

    /// <summary>The queue quota in bytes of the account that last created or replaced the recurring publish; null for none.</summary>
    internal long? Quota { get; init; }

    /// <summary>The account that last created or replaced the recurring publish.</summary>
    internal Core.PeerId Owner { get; init; }
}
