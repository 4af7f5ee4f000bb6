namespace Wetware.Raft;

/// <summary>
/// The state that replaces a prefix of the log. The core reads only the metadata. <see cref="Data"/> belongs to the host (the code that
/// drives the Raft node): it contains the state itself or a reference to it, and is passed on unread.
/// </summary>
/// <param name="metadata">The position and configuration of the snapshot. Its index is at least 1.</param>
/// <param name="data">The host's data. The bytes must not change as long as the snapshot is in use.</param>
public sealed class Snapshot(SnapshotMetadata metadata, ReadOnlyMemory<byte> data)
{
    /// <summary>The position and configuration of the snapshot.</summary>
    public SnapshotMetadata Metadata { get; } = metadata;

    /// <summary>Opaque bytes of the host.</summary>
    public ReadOnlyMemory<byte> Data { get; } = data;
}
