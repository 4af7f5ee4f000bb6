namespace Wetware.Host.Health;

/// <summary>The overall health of a node. The names are sent in an HTTP header of the health probes.</summary>
internal enum HealthState
{
    /// <summary>No condition is worse than a warning.</summary>
    Ready,

    /// <summary>The node refuses writes, but serves reads and the commands that free space.</summary>
    RefusingWrites,

    NotReady,

    NoLeader,
}
