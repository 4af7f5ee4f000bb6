using System.Collections.Immutable;
using System.Diagnostics.Metrics;
using Wetware.Core;
using Wetware.Host.Health;
using Wetware.Protocol.Health;

namespace Wetware.Host.Startup.Telemetry;

/// <summary>
/// The metrics that are read from the nodes of this process at each export. Between exports, they cost nothing. Each measurement is tagged
/// with its node's name, because a process can run several nodes.
/// </summary>
internal static class Gauges
{
    private static ImmutableArray<NodeReadings> s_nodes = [];

    private static readonly Instrument[] s_instruments =
    [
        Create("wetware.gossip.members", "{member}", "Members that the node knows, including itself.", node =>
        {
            RareCounters.Show(node.Modules);
            return One(node, node.Members());
        }),
        Create("wetware.membership.unreachable", "{node}", "1 while no other member can connect to the node.", node =>
            Any(node, static one => one.Kind == ConditionKind.Unreachable && one.Replica != NodeId.None)
        ),
        Create("wetware.connection.active", "{connection}", "Accepted connections that are open.", node => One(node, node.Connections())),
        WetwareTelemetry.Meter.CreateObservableUpDownCounter(
            "wetware.connection.memory",
            static () => s_nodes.Sum(static node => node.ConnectionBytes()),
            "By",
            "Memory that the peers of all connections of the process take."
        ),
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
            node => Any(node, BlocksLog)
        ),
        Create("wetware.log.damaged", "{node}", "1 while the stored state has damage that is not repaired.", node =>
            Any(node, static one => one.Kind == ConditionKind.StateDamaged)
        ),
        Create("wetware.raft.digest.mismatched", "{group}", "Raft groups in which the node knows replicas with different digests.", node =>
            One(node, node.Health().Conditions.Count(static one => one.Kind == ConditionKind.DigestMismatch))
        ),
        Create("wetware.node.ready", "{node}", "1 while the node passes the readiness check for rollouts.", node =>
            One(node, node.Health().IsReady ? 1 : 0)
        ),
        Create("wetware.node.conditions", "{condition}", "Health conditions of the node, by kind and severity.", CountConditions),
        Create("wetware.cluster.level", "{level}", "The cluster level of the node's state.", node =>
            One(node, node.Groups().First().Level)
        ),
        Create("wetware.key.count", "{key}", "Keys with values, in the node's replica.", node => One(node, node.Keys())),
        WetwareTelemetry.Meter.CreateObservableGauge(
            "wetware.certificate.time_left",
            static () => s_nodes.SelectMany(CertificateTimes).ToArray(),
            "s",
            "The time until the node's certificate expires, and until the first one of a client does."
        ),
        .. DiskGauges.Create(static () => s_nodes),
        .. QueueGauges.Create(static () => s_nodes),
    ];

    /// <summary>Adds a node. Disposing the result removes it.</summary>
    public static IDisposable Add(NodeReadings node)
    {
        Invariant.Check(s_instruments.Length > 0);
        ImmutableInterlocked.Update(ref s_nodes, static (nodes, node) => nodes.Add(node), node);
        return new Removal(node);
    }

    /// <summary>Creates a metric of the nodes that have a module.</summary>
    public static Instrument OfModule<TInstance>(string name, string unit, string description, Func<TInstance, long> read) =>
        Create(name, unit, description, node => node.Modules.OfType<TInstance>().SelectMany(module => One(node, read(module))));

    private static ObservableUpDownCounter<long> Create(
        string name,
        string unit,
        string description,
        Func<NodeReadings, IEnumerable<Measurement<long>>> read
    ) => WetwareTelemetry.Meter.CreateObservableUpDownCounter(name, () => s_nodes.SelectMany(read).ToArray(), unit, description);

    private static Measurement<long>[] One(NodeReadings node, long value) => [new(value, node.Name)];

    private static Measurement<long>[] Any(NodeReadings node, Func<HealthCondition, bool> holds) =>
        One(node, node.Health().Conditions.Any(holds) ? 1 : 0);

    private static IEnumerable<Measurement<long>> CertificateTimes(NodeReadings node) =>
        node.CertificateTimes().Select(one => new Measurement<long>(one.Seconds, node.Name, new("kind", one.Kind)));

    private static bool BlocksLog(HealthCondition condition) =>
        condition.Severity == ConditionSeverity.Critical
        && (
            HealthReport.RefusesWrites(condition)
            || condition.Kind is ConditionKind.ConsensusStopped or ConditionKind.Superseded or ConditionKind.LogForked
            || condition is { Kind: ConditionKind.DigestMismatch, Subject.Group.Value: 1, Replica.Value: > 0 }
        );

    /// <summary>
    /// Counts the conditions by kind and severity. A series that has appeared once is reported as zero after its conditions have ended,
    /// because some exporters repeat the last value of a series that vanishes.
    /// </summary>
    private static IEnumerable<Measurement<long>> CountConditions(NodeReadings node)
    {
        var counts = node.Health().Conditions.CountBy(static one => (one.Kind, one.Severity)).ToDictionary();
        node.ConditionSeries = node.ConditionSeries.Union(counts.Keys);
        return node.ConditionSeries.Select(series => new Measurement<long>(
            counts.GetValueOrDefault(series),
            node.Name,
            new("wetware.condition.kind", SpanErrors.Word(series.Kind)),
            new("wetware.condition.severity", SpanErrors.Word(series.Severity))
        ));
    }

    private sealed class Removal(NodeReadings node) : IDisposable
    {
        public void Dispose() =>
            Invariant.Check(ImmutableInterlocked.Update(ref s_nodes, static (nodes, node) => nodes.Remove(node), node));
    }
}
