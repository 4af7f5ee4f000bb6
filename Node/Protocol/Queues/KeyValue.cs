using System.ComponentModel;

namespace Wetware.Protocol.Queues;

/// <summary>A key with its value, or a change of it.</summary>
/// <param name="Key">The key.</param>
/// <param name="Value">The value; empty if the key was deleted.</param>
/// <param name="Revision">The revision of the last change. All changes of a command have the same one.</param>
/// <param name="Expires">When the key is deleted, in Unix milliseconds; 0 for never.</param>
/// <param name="IsDeleted">Whether this is the deletion of the key.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct KeyValue(
    ReadOnlyMemory<byte> Key,
    ReadOnlyMemory<byte> Value,
    ulong Revision,
    ulong Expires = 0,
    bool IsDeleted = false
)
{
    /// <summary>Whether it has expired during a long stop, and exists only for the grace period.</summary>
    internal bool IsOverdue { get; init; }

    /// <summary>How much later than its deadline the grace period has made <see cref="Expires"/>.</summary>
    internal uint PostponedSeconds { get; init; }

    /// <summary>When it expires if no grace period applies; null for never.</summary>
    internal DateTimeOffset? Deadline =>
        Expires == 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds((long)Expires - (1_000L * PostponedSeconds));
}
