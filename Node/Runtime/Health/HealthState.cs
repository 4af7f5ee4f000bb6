namespace Wetware.Host.Health;

/// <summary>The conditions of a node in one word. The names are sent in a header of the probes.</summary>
internal enum HealthState
{
    /// <summary>No condition is worse than a warning.</summary>
    Ready,

    /// <summary>It serves reads, and the commands that free space.</summary>
    RefusingWrites,

    NotReady,

    NoLeader,
}
