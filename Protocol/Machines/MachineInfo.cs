using Wetware.Core;

namespace Wetware.Protocol.Machines;

/// <summary>A state machine of an application, as an operator sees it.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Group">The Raft group that runs it.</param>
/// <param name="Version">The version that the group has switched to; 0 until the machine has started.</param>
/// <param name="Replicas">The members of the group.</param>
public sealed record MachineInfo(string Name, GroupId Group, int Version, IReadOnlyList<MachineReplicaInfo> Replicas)
{
    /// <summary>
    /// Its name before the last rename; null if there is none. Clients can use that name too, until an operator removes the name.
    /// </summary>
    public string? FormerName { get; init; }
}
