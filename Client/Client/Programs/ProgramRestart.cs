namespace Wetware.Client;

/// <summary>
/// When a detached program (one that the cluster keeps running) starts again after it has ended. The numbers are those of the Cap'n Proto
/// schema.
/// </summary>
public enum ProgramRestart
{
    /// <summary>After each end.</summary>
    Always,

    /// <summary>Unless it exits with code 0.</summary>
    OnFailure,

    /// <summary>Only if it was interrupted: by the loss of its node or lock, or by a change of its rights.</summary>
    Never,
}
