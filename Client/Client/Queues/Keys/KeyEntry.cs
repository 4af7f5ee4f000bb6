namespace Wetware.Client;

/// <summary>A key with its value.</summary>
/// <param name="Key">The key.</param>
/// <param name="Value">The value.</param>
/// <param name="Revision">The revision of its last change. Pass it as the expected revision of a conditional write.</param>
/// <param name="Expires">When its time to live ends; null for never.</param>
public sealed record KeyEntry(string Key, ReadOnlyMemory<byte> Value, ulong Revision, DateTimeOffset? Expires)
{
    /// <inheritdoc cref="Protocol.Queues.KeyValue.Clock"/>
    internal ulong Clock { get; init; }
}
