namespace Wetware.Testing;

/// <summary>How <see cref="SimulatedCluster.DeployAsync"/> replaces each node. It waits for readiness between nodes.</summary>
public enum Rollout
{
    /// <summary>Each node is stopped, and restarted with its existing disk.</summary>
    Restart,

    /// <summary>A new host is started, and then an old one is stopped permanently.</summary>
    Surge,

    /// <summary>Each node is stopped, and restarted with an empty disk.</summary>
    Wipe,
}
