namespace Wetware.Client;

/// <summary>
/// The state of an instance of a detached program (one that the cluster keeps running). The numbers are those of the Cap'n Proto schema.
/// </summary>
public enum ProgramState
{
    /// <summary>It waits for a node, or is starting.</summary>
    Pending,

    /// <summary>It runs.</summary>
    Running,

    /// <summary>It has ended, and starts again after its backoff.</summary>
    Restarting,

    /// <summary>Its node cannot start it, and keeps trying.</summary>
    Blocked,

    /// <summary>It has exited with code 0, and does not start again.</summary>
    Completed,

    /// <summary>It has ended without exit code 0, and does not start again.</summary>
    Failed,
}
