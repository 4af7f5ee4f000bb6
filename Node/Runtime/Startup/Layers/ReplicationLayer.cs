using Wetware.Client;
using Wetware.Host.Control.Repair;
using Wetware.Host.Platform;
using Wetware.Host.Replication;
using Wetware.Host.Services;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Local;

namespace Wetware.Host.Startup.Layers;

/// <summary>
/// The write path of the node, which routes a request to a replica of its Raft group. The node's internal writes use it too.
/// </summary>
internal sealed class ReplicationLayer
{
    public ReplicationLayer(NodeEnvironment env, AccessLayer access, ConsensusLayer consensus)
    {
        var first = env.Own(new GroupReplica(consensus.Group, consensus, access.Pool));
        Peers = new(consensus.Health, consensus.Group, access.Pool, consensus.Locate);
        Payloads = new(Peers);
        First = new(first, consensus.Queues, Payloads);
        Commands = new(first, first.Group.Id);
        Keys = new(First, Commands);
        Directory = new(KeysOf(GroupDirectory.Service), KeysOf(GroupDirectory.Service, isLinear: false));
        Router = new(new(first, First, Application: null), Directory, Peers);
    }

    public GroupRouter Router { get; }

    public GroupPeers Peers { get; }

    public GroupDirectory Directory { get; }

    public PayloadFetcher Payloads { get; }

    /// <summary>The queues and keys of the first group: Raft group 1, which every member replicates.</summary>
    public ReplicaQueues First { get; }

    /// <summary>Carries out commands of the node itself in the first group, exactly once each.</summary>
    public QueueSender Commands { get; }

    public FirstGroupKeys Keys { get; }

    /// <inheritdoc cref="FirstGroupKeys.Of"/>
    public ReservedKeys KeysOf(string service, bool isLinear = true) => Keys.Of(service, isLinear);
}
