namespace Wetware.Testing;

/// <summary>How <see cref="SimulatedCluster.DeployAsync"/> replaces each node. It waits for readiness between nodes.</summary>
public enum Rollout
{
    /// <summary>It stops a node, and starts it with its disk.</summary>
    Restart,

    /// <summary>It starts a new host, and then stops an old one for good.</summary>
    Surge,

    /// <summary>It stops a node, and starts it with an empty disk.</summary>
    Wipe,
}
