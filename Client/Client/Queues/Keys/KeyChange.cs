namespace Wetware.Client;

/// <summary>A change of a key.</summary>
/// <param name="Kind">What has happened.</param>
/// <param name="Key">The key; empty for a reset.</param>
/// <param name="Value">The new value; empty if there is none.</param>
/// <param name="Revision">
/// The revision of the change. All changes of a transaction or a batch share one revision, so a watch from the next revision can miss some.
/// To continue later, watch from this revision, and skip its changes that you have already handled. After a reset, the watch lists the
/// existing keys in the order of their names, each with the revision of its last change. Do not continue from such a revision.
/// </param>
public sealed record KeyChange(KeyChangeKind Kind, string Key, ReadOnlyMemory<byte> Value, ulong Revision)
{
    /// <inheritdoc cref="Protocol.Queues.KeyValue.Deadline"/>
    internal DateTimeOffset? Deadline { get; init; }
}
