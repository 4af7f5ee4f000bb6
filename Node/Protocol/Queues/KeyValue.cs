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
}
