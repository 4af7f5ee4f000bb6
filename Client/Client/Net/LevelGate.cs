using Wetware.Protocol;

namespace Wetware.Client.Net;

/// <summary>
/// Refuses a connection between releases that have no usable cluster level in common. The cluster level is the version of the replicated
/// behaviour and data format. Both ends of a login make this check. Safe for concurrent use.
/// </summary>
/// <param name="own">The release of this side.</param>
internal sealed class LevelGate(Release own)
{
    private const string StopAll = "take a backup with that release, stop all nodes, and start them all with the new one";

    private volatile int _level = ClusterLevel.First;

    public Release Own => own;

    /// <summary>
    /// The cluster level that other nodes must support. It is the level of this node's data folder, which is never below the cluster's.
    /// </summary>
    public int Level
    {
        get => _level;
        set => _level = value;
    }

    /// <summary>Returns why a client that runs <paramref name="other"/> cannot use this node; null if it can.</summary>
    public string? RefuseClient(Release other) =>
        IsTooOld(other) ? $"Wetware {own} serves no client before 0.9.0, and this one runs {other}; upgrade the client" : null;

    /// <summary>Returns why this client cannot use a node that runs <paramref name="other"/>; null if it can.</summary>
    public string? RefuseServer(Release other) =>
        IsTooOld(other) ? $"Wetware {own} works with no node before 0.9.0, and that one runs {other}; {StopAll}" : null;

    /// <summary>Returns why a node that runs <paramref name="other"/> cannot share a cluster with this node; null if it can.</summary>
    public string? Refuse(Release other) =>
        IsTooOld(other) ? $"Wetware {other} cannot share a cluster with {own}, because it is older than 0.9.0; {StopAll}"
        : other.LevelMax < Level
            ? $"the cluster is at level {Level}, and Wetware {other} supports levels up to {other.LevelMax}; "
                + $"upgrade that node to {own} or later"
        : other.LevelMin > own.LevelMax
            ? $"Wetware {other} supports cluster levels {other.Levels}, and Wetware {own} supports {own.Levels}; "
                + "upgrade through a release between them"
        : null;

    private bool IsTooOld(Release other) => other.LevelMax < own.LevelMin;
}
