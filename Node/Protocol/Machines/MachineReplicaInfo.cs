using Wetware.Core;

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

    /// <summary>The size of its last snapshot.</summary>
    public long Bytes { get; init; }

    /// <summary>Why it has stopped, differs from the leader, or does not answer; empty if all is well.</summary>
    public string Trouble { get; init; } = "";
}
