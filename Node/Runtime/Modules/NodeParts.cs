using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Host.Loops;
using Wetware.Host.Membership;
using Wetware.Host.Net;
using Wetware.Host.Services.Blobs;

namespace Wetware.Host.Modules;

/// <summary>What Wetware's own modules use besides the public seam: reserved keys, gossip and the connections to peers.</summary>
internal sealed class NodeParts(NodeLayers node, IHosts hosts, BlobService blobs, IAccounts accounts)
{
    public RuntimeOptions Options => node.Env.Options;

    public ServerId Server => node.Env.Server;

    public TimeProvider Time => node.Env.Time;

    public JobSupervisor Jobs => node.Env.Jobs;

    public Heap Heap => node.Env.Heap;

    public ILogger Logger => node.Env.Logger;

    public PeerMemory PeerMemory => node.Access.PeerMemory;

    public GossipLoop Gossip => node.Membership.Gossip;

    public ConsensusLayer Consensus => node.Consensus;

    public ReplicationLayer Replication => node.Replication;

    public IHosts Hosts => hosts;

    public BlobService Blobs => blobs;

    public IAccounts Accounts => accounts;
}
