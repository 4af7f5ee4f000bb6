using System.Collections.Immutable;
using Wetware.Core;
using Wetware.Host.Health;
using Wetware.Host.Modules;
using Wetware.Host.Platform.Net;
using Wetware.Host.Services.Queues.Local;
using Wetware.Host.Startup.Layers;
using Wetware.Protocol;
using Wetware.Protocol.Health;

namespace Wetware.Host.Startup.Telemetry;

/// <summary>The values that metrics read from a node. Safe for concurrent use.</summary>
internal sealed class NodeReadings(NodeLayers node, ConnectionServer[] servers, IReadOnlyList<ModuleInstance> modules)
{
    private static readonly TimeSpan s_readingMax = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The time until expiry that is reported while there is no client certificate: the longest validity that 'ww auth' issues.
    /// </summary>
    private static readonly TimeSpan s_withoutClients = TimeSpan.FromDays(36_500);

    private bool _hasSeenClients;
    private Task<(long Available, long Capacity)?>? _space;

    public IReadOnlyList<ModuleInstance> Modules => modules;

    public DateTimeOffset Now => node.Env.Time.GetUtcNow();

    /// <summary>
    /// The kinds and severities of the health conditions that have been exported. Their series are exported from then on, even with a count
    /// of zero.
    /// </summary>
    public ImmutableHashSet<(ConditionKind Kind, ConditionSeverity Severity)> ConditionSeries { get; set; } =
    [(ConditionKind.NoLeader, ConditionSeverity.Critical)];

    /// <summary>The attribute that names the node.</summary>
    public KeyValuePair<string, object?> Name { get; } = new("wetware.node.name", NodeName.Of(node.Access.Peer));

    public long Members() => node.Membership.Gossip.Table.Snapshot.Count;

    public long Connections() => servers.Sum(static server => server.Open);

    public long ConnectionBytes() => node.Access.PeerMemory.All.Bytes;

    public IEnumerable<GroupStatus> Groups() => node.Consensus.Loop.Status;

    public HealthReport Health() => node.Groups.Readiness.Check();

    /// <summary>The seconds until the node's certificate expires, and until the earliest expiry of a client's certificate.</summary>
    public IEnumerable<(string Kind, long Seconds)> CertificateTimes()
    {
        var census = node.Consensus.Census;
        if (census.Own is { } own)
        {
            yield return ("node", (long)(own.End - Now).TotalSeconds);
        }

        // Keep the series after the last client is gone. Some exporters repeat the last value of a vanished series, so an alert about an
        // expiring certificate would never clear.
        var first = census.Clients.Min(static one => (DateTimeOffset?)one.End);
        _hasSeenClients |= first is not null;
        if (_hasSeenClients)
        {
            yield return ("client", (long)((first - Now) ?? s_withoutClients).TotalSeconds);
        }
    }

    public long Keys() => node.Consensus.States.All.Sum(static state => state.Queues.Keys);

    /// <summary>
    /// The free and total bytes of the data folder's disk; null if the disk does not answer within a second. A network disk can hang, so
    /// concurrent callers share one measurement.
    /// </summary>
    public (long Available, long Capacity)? DiskSpace()
    {
        var answer = _space is { IsCompleted: false } pending ? pending : _space = Task.Run(node.Env.Folder.MeasureSpace);
        return Task.WaitAny([answer], s_readingMax) == 0 && answer.IsCompletedSuccessfully ? answer.Result : null;
    }

    /// <summary>
    /// The statistics of this node's queues; empty if the Raft loop does not answer within a second. It blocks, so it must not be called on
    /// that loop.
    /// </summary>
    public IReadOnlyList<QueueSum> Queues()
    {
        var answer = node.Consensus.Loop.CallAsync(node.Consensus.Group.Id, node.Consensus.States.ListQueues);
        return Task.WaitAny([answer], s_readingMax) == 0 && answer.IsCompletedSuccessfully ? answer.Result : [];
    }
}
