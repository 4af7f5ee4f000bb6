namespace Wetware.Protocol.Queues;

/// <summary>A key with its value, or a change of it.</summary>
/// <param name="Key">The key.</param>
/// <param name="Value">The value; empty if the key was deleted.</param>
/// <param name="Revision">The revision of the last change. All changes of a command have the same one.</param>
/// <param name="Expires">When the key is deleted, in Unix milliseconds; 0 for never.</param>
/// <param name="IsDeleted">Whether this is the deletion of the key.</param>
internal readonly record struct KeyValue(
    ReadOnlyMemory<byte> Key,
    ReadOnlyMemory<byte> Value,
    ulong Revision,
    ulong Expires = 0,
    bool IsDeleted = false
)
{
    /// <summary>
    /// Whether the key has expired while the cluster was stopped for a long time, and still exists only because of the grace period after
    /// such a stop.
    /// </summary>
    internal bool IsOverdue { get; init; }

    /// <summary>By how many seconds the grace period has postponed <see cref="Expires"/> beyond the key's deadline.</summary>
    internal uint PostponedSeconds { get; init; }

    /// <summary>When the key would expire without a grace period; null for never.</summary>
    internal DateTimeOffset? Deadline =>
        Expires == 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds((long)Expires - (1_000L * PostponedSeconds));

    /// <summary>The replicated clock when the key was read, which is the time of the last command; 0 if it is not known.</summary>
    internal ulong Clock { get; init; }
}
