using System.Collections.Immutable;
using Wetware.Raft.Log;

namespace Wetware.Raft.Driver.Replicas;

/// <summary>The settings of a <see cref="Replica"/>.</summary>
/// <param name="Address">The address of this member.</param>
/// <param name="Founders">The first members of a new group, including this one; empty if it only joins a group.</param>
internal sealed record ReplicaSettings(string Address, ImmutableArray<string> Founders)
{
    /// <summary>Whether an earlier folder of this member was refused, so that it has a group, and must not found one.</summary>
    public bool HasLostFolder { get; init; }

    /// <summary>The applied entries after which a snapshot is taken, even if the log is still small.</summary>
    public ulong SnapshotEntries { get; init; } = ulong.MaxValue;

    /// <summary>The size of a file of the log. A simulator makes it small, like the next three.</summary>
    public int SegmentBytes { get; init; } = DriverLimits.SegmentBytes;

    public int SectorBytes { get; init; } = LogLimits.SectorBytesDefault;

    public int CacheBytes { get; init; } = LogLimits.CacheBytesDefault;

    /// <inheritdoc cref="DriverLimits.BatchBytesMax"/>
    public int BatchBytes { get; init; } = DriverLimits.BatchBytesMax;

    /// <summary>Whether freed payloads are overwritten, so that a simulator notices their use.</summary>
    public bool PoisonsBuffers { get; init; }
}
