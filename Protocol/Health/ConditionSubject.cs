using Wetware.Core;

namespace Wetware.Protocol.Health;

/// <summary>What a <see cref="HealthCondition"/> is about. The default is the node as a whole.</summary>
/// <param name="Group">The Raft group; zero if there is none.</param>
/// <param name="Name">
/// The name of the affected part, such as a state machine, a background job, a queue or a singleton service; null if there is none.
/// </param>
public readonly record struct ConditionSubject(GroupId Group, string? Name = null)
{
    /// <summary>The name, or else the group, or else "node".</summary>
    public override string ToString() => Name ?? (Group == default ? "node" : $"group {Group}");
}
