using Wetware.Host.Platform;

namespace Wetware.Host.Startup.Layers;

/// <summary>The layers on which the services and the modules of a node stand. Each was built from those before it.</summary>
internal sealed record NodeLayers(
    NodeEnvironment Env,
    AccessLayer Access,
    MembershipLayer Membership,
    ConsensusLayer Consensus,
    ReplicationLayer Replication,
    GroupLayer Groups
);
