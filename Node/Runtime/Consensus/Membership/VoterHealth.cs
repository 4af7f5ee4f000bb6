namespace Wetware.Host.Consensus.Membership;

/// <summary>How well a voter could lead, as its leader knows from its answers to heartbeats. A greater value is better.</summary>
internal enum VoterHealth
{
    /// <summary>Its disk is full or hangs, it is silent, or it has not reported to this leader yet.</summary>
    Unfit,

    /// <summary>It works, but is about to stop.</summary>
    Stopping,

    /// <summary>It can store commands, but its thread pool runs no work.</summary>
    Starved,

    Healthy,
}
