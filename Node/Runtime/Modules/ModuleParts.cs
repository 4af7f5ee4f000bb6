using Wetware.Core;
using Wetware.Host.Membership;
using Wetware.Host.Platform;
using Wetware.Host.Platform.Net;
using Wetware.Host.Replication;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Local;

namespace Wetware.Host.Modules;

/// <summary>The parts of a node that stand behind a <see cref="ModuleContext"/>.</summary>
internal sealed record ModuleParts(
    NodeEnvironment Env,
    PeerId Peer,
    PeerMemory PeerMemory,
    GossipLoop Gossip,
    ILocalMember Member,
    GroupRouter Router,
    FirstGroupKeys First,
    ReplicatedQueues Replica
);
