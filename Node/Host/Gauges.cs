using System.Collections.Immutable;
using System.Diagnostics.Metrics;
using Wetware.Core;

namespace Wetware.Host;

/// <summary>
/// The metrics that are read from the nodes of this process at each export. Between exports, they cost nothing. Each value contains its
/// node, because a process can run several.
/// </summary>
internal static class Gauges
{
    private static ImmutableArray<NodeReadings> s_nodes = [];

    private static readonly Instrument[] s_instruments =
    [
        Create("wetware.gossip.members", "{member}", "Members that the node knows, including itself.", node =>
        {
            RareCounters.Show();
            return One(node, node.Members());
        }),
        Create("wetware.membership.unreachable", "{node}", "1 while no other member can connect to the node.", node =>
            One(node, node.IsUnreached() ? 1 : 0)
        ),
        Create("wetware.connection.active", "{connection}", "Accepted connections that are open.", node => One(node, node.Connections())),
        WetwareTelemetry.Meter.CreateObservableUpDownCounter(
            "wetware.connection.memory",
            static () => s_nodes.Sum(static node => node.ConnectionBytes()),
            "By",
            "Memory that the peers of all connections of the process take."
        ),
        Create("wetware.program.active", "{program}", "Programs that run on the node.", node => One(node, node.Programs())),
        Create("wetware.raft.leading", "{group}", "Raft groups that the node leads.", node =>
            One(node, node.Groups().Count(static group => group.IsLeader))
        ),
        Create("wetware.raft.unapplied", "{entry}", "Entries that are committed and not yet applied on the node.", node =>
            One(node, node.Groups().Sum(static group => (long)group.Commit.Value - (long)group.Applied.Value))
        ),
        Create(
            "wetware.log.blocked",
            "{node}",
            "1 while the node stores no commands, because its disk is full, hangs or has failed.",
            node => One(node, node.IsBlocked() ? 1 : 0)
        ),
        Create("wetware.log.damaged", "{node}", "1 while the stored state has damage that is not repaired.", node =>
            One(node, node.IsDamaged() ? 1 : 0)
        ),
        Create("wetware.raft.digest.mismatched", "{group}", "Raft groups in which the node knows replicas with different digests.", node =>
            One(node, node.Groups().Count(static group => group.DigestState != Protocol.DigestState.Agreed))
        ),
        Create("wetware.cluster.level", "{level}", "The cluster level of the node's state.", node =>
            One(node, node.Groups().First().Level)
        ),
        Create("wetware.key.count", "{key}", "Keys with values, in the node's replica.", node => One(node, node.Keys())),
        .. QueueGauges.Create(static () => s_nodes),
    ];

    /// <summary>Adds a node. Disposing the result removes it.</summary>
    public static IDisposable Add(NodeReadings node)
    {
        Invariant.Check(s_instruments.Length > 0);
        ImmutableInterlocked.Update(ref s_nodes, static (nodes, node) => nodes.Add(node), node);
        return new Removal(node);
    }

    private static ObservableUpDownCounter<long> Create(
        string name,
        string unit,
        string description,
        Func<NodeReadings, IEnumerable<Measurement<long>>> read
    ) => WetwareTelemetry.Meter.CreateObservableUpDownCounter(name, () => s_nodes.SelectMany(read).ToArray(), unit, description);

    private static Measurement<long>[] One(NodeReadings node, long value) => [new(value, node.Name)];

    private sealed class Removal(NodeReadings node) : IDisposable
    {
        public void Dispose() =>
            Invariant.Check(ImmutableInterlocked.Update(ref s_nodes, static (nodes, node) => nodes.Remove(node), node));
    }
}
