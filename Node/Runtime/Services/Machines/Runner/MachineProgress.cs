using Wetware.Core;
using Wetware.Queue.Applications;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>A copy of the counters of an application's state machine after its last batch of work, which other threads can read.</summary>
internal readonly record struct MachineProgress
{
    public MachineProgress(MachineCore core)
    {
        Applied = core.Applied;
        Version = core.Version;
        Commands = core.Commands;
        Clock = core.Clock;
        NextDue = core.NextDue;
        Unpublished = core.Unpublished.Count;
        BytesHeld = core.BytesHeld;
        CommandRoom = core.CommandRoom;
        RecordBytes = core.Records.Bytes;
        RecordsExpire = core.Records.NextExpiry;
        Divergence = core.Divergence;
        Doubt = core.Doubt;
        Unreadable = core.Unreadable;
        HasChecksums = core.Comparison is not null;
        Checkpoint = core.Comparison?.Checkpoint ?? default;
        Decided = core.Comparison?.Decided ?? default;
        HasChanged = core.Checksum != core.Comparison?.Checksum || core.Comparison.IsAccepted;
        HasSkippedState = core.Comparison is { HasSkippedState: true };
        MayReport = core.Comparison?.MayReport != false;
    }

    public LogIndex Applied { get; }

    public int Version { get; }

    public ulong Commands { get; }

    public ulong Clock { get; }

    public ulong NextDue { get; }

    public int Unpublished { get; }

    public long BytesHeld { get; }

    /// <inheritdoc cref="MachineCore.CommandRoom" path="/summary"/>
    public int CommandRoom { get; }

    /// <summary>The size of the idempotency records.</summary>
    public long RecordBytes { get; }

    /// <summary>From when on an entry deletes a file of those records; null if there is none.</summary>
    public ulong? RecordsExpire { get; }

    public Divergence? Divergence { get; }

    /// <inheritdoc cref="MachineCore.Doubt"/>
    public Divergence? Doubt { get; }

    public UnreadableEntries? Unreadable { get; }

    /// <summary>
    /// Whether the machine has applied an entry of cluster level 4. From then on, the replicas
    /// compare checksums of their results.
    /// </summary>
    public bool HasChecksums { get; }

    public LogIndex Checkpoint { get; }

    public LogIndex Decided { get; }

    /// <summary>
    /// Whether the machine has produced results since the last checkpoint, at which the replicas compare their checksums.
    /// </summary>
    public bool HasChanged { get; }

    /// <inheritdoc cref="ReplicaComparison.HasSkippedState" path="/summary"/>
    public bool HasSkippedState { get; }

    public bool MayReport { get; }
}
