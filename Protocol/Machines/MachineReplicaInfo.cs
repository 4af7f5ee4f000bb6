using Wetware.Core;
using Wetware.Protocol.Health;

namespace Wetware.Protocol.Machines;

/// <summary>A replica of a state machine of an application.</summary>
/// <param name="Node">The member that has it.</param>
public sealed record MachineReplicaInfo(NodeId Node)
{
    /// <summary>Whether it leads its group.</summary>
    public bool IsLeader { get; init; }

    /// <summary>The version that its node has registered; 0 if it has not registered the machine, or does not answer.</summary>
    public int Version { get; init; }

    /// <summary>The last entry that the machine has applied.</summary>
    public LogIndex Applied { get; init; }

    /// <summary>The number of commands that its state includes.</summary>
    public ulong Commands { get; init; }

    /// <summary>The size of its last snapshot, in bytes.</summary>
    public long Bytes { get; init; }

    /// <summary>Why it has stopped, is behind, differs from the others, or does not answer; empty if the replica is healthy.</summary>
    public string Trouble { get; init; } = "";

    /// <summary>The kind of its worst health condition; null if it has none.</summary>
    public ConditionKind? Condition { get; init; }

    /// <summary>The severity of that condition.</summary>
    public ConditionSeverity Severity { get; init; }

    /// <summary>A hash of the code that it runs; 0 if that is not known.</summary>
    internal ulong Build { get; init; }

    /// <summary>Whether it runs the machine, and has passed the checks after its start.</summary>
    internal bool IsSound => Version > 0 && Severity < ConditionSeverity.Error && Condition != ConditionKind.MachineDiverged;

    /// <summary>Returns a copy that reports the given condition as the replica's worst; null stands for a healthy replica.</summary>
    internal MachineReplicaInfo With(HealthCondition? worst) =>
        this with
        {
            Condition = worst?.Kind,
            Severity = worst?.Severity ?? ConditionSeverity.Info,
            Trouble = worst is { Severity: > ConditionSeverity.Info } ? worst.Message : "",
        };
}
