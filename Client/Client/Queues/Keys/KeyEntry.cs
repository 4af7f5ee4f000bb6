namespace Wetware.Client;

/// <summary>A key with its value.</summary>
/// <param name="Key">The key.</param>
/// <param name="Value">The value.</param>
/// <param name="Revision">The revision of its last change. Pass it as the expected revision of a conditional write.</param>
/// <param name="Expires">When it is deleted; null for never.</param>
public sealed record KeyEntry(string Key, ReadOnlyMemory<byte> Value, ulong Revision, DateTimeOffset? Expires)
{
    /// <inheritdoc cref="Protocol.Queues.KeyValue.IsOverdue"/>
    internal bool IsOverdue { get; init; }

    /// <inheritdoc cref="Protocol.Queues.KeyValue.Deadline"/>
    internal DateTimeOffset? Deadline { get; init; }

    /// <inheritdoc cref="Protocol.Queues.KeyValue.Clock"/>
    internal ulong Clock { get; init; }
}
