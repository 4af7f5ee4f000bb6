using System.Collections.Immutable;
using Wetware.Core;
using Wetware.Host.Health;
using Wetware.Host.Modules;
using Wetware.Host.Services.Queues.Replication;
using Wetware.Protocol;
using Wetware.Protocol.Health;

namespace Wetware.Host;

/// <summary>The values that metrics read from a node. All functions are safe for concurrent use.</summary>
/// <param name="Peer">The node.</param>
/// <param name="Members">Returns the number of known members.</param>
/// <param name="Connections">Returns the number of open accepted connections.</param>
/// <param name="ConnectionBytes">Returns the memory that the peers of its connections take.</param>
/// <param name="Modules">Its modules.</param>
/// <param name="Groups">Gives its Raft groups.</param>
/// <param name="Health">Returns its conditions.</param>
/// <param name="Queues">Returns the queues of the node's replica.</param>
/// <param name="Keys">Returns the number of keys with values in the node's replica.</param>
internal sealed record NodeReadings(
    PeerId Peer,
    Func<long> Members,
    Func<long> Connections,
    Func<long> ConnectionBytes,
    IReadOnlyList<ModuleInstance> Modules,
    Func<IEnumerable<GroupStatus>> Groups,
    Func<HealthReport> Health,
    Func<IReadOnlyList<QueueSum>> Queues,
    Func<long> Keys
)
{
    /// <summary>The kinds of conditions that have been exported.</summary>
    public ImmutableHashSet<(ConditionKind Kind, ConditionSeverity Severity)> ConditionSeries { get; set; } =
    [(ConditionKind.NoLeader, ConditionSeverity.Critical)];

    /// <summary>The attribute that names the node.</summary>
    public KeyValuePair<string, object?> Name { get; } = new("wetware.node.name", NodeName.Of(Peer));
}
