using System.Buffers;
using Wetware.Core;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Raft;

namespace Wetware.Host.Consensus.Snapshots;

/// <summary>The content of a snapshot that is not stored yet.</summary>
/// <param name="Metadata">Its place in the log.</param>
/// <param name="Members">The encoded members of the group.</param>
/// <param name="Capture">The replicated state, as it was at that place in the log.</param>
internal sealed record CapturedState(SnapshotMetadata Metadata, ReadOnlyMemory<byte> Members, IStateCapture Capture)
{
    /// <summary>The index of the previous snapshot.</summary>
    public required LogIndex Previous { get; init; }

    /// <summary>The size of the state in bytes.</summary>
    public required long Bytes { get; init; }

    /// <summary>The bytes of the state that the snapshot writes to its own file, excluding payload files that it only refers to.</summary>
    public required long OwnBytes { get; init; }

    /// <inheritdoc cref="Queue.DiskUse"/>
    public Queue.DiskUse DiskUse { get; init; }

    /// <summary>Writes the members and then the state. Can be called on any thread.</summary>
    public void WriteTo(IBufferWriter<byte> output)
    {
        output.Write(Members.Span);
        Capture.WriteTo(output);
    }
}
