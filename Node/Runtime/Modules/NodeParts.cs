using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Host.Loops;
using Wetware.Host.Membership;
using Wetware.Host.Net;
using Wetware.Host.Services.Blobs;

namespace Wetware.Host.Modules;

/// <summary>What Wetware's own modules use besides the public seam: reserved keys, gossip and the connections to peers.</summary>
internal sealed record NodeParts(
    RuntimeOptions Options,
    ServerId Server,
    ConsensusStack Consensus,
    GroupStack Groups,
    GossipLoop Gossip,
    IHosts Hosts,
    BlobService Blobs,
    PeerMemory PeerMemory,
    IAccounts Accounts,
    Heap Heap,
    ILogger Logger
);
