using Wetware.Protocol;

namespace Wetware.Client.Net;

/// <summary>
/// Refuses a connection between nodes whose releases have no usable cluster level in common. The cluster level is the version of the
/// replicated behaviour and data format. Both ends of a login make this check. Safe for concurrent use.
/// </summary>
/// <param name="own">The release of this side.</param>
internal sealed class LevelGate(Release own)
{
    private volatile int _level = own.LevelMin;

    public Release Own => own;

    /// <summary>The level that other nodes must support: that of the data folder, which is never below that of the cluster.</summary>
    public int Level
    {
        get => _level;
        set => _level = value;
    }

    /// <summary>Why a node of a release cannot be in one cluster with this one; null if it can.</summary>
    public string? Refuse(Release other) =>
        other.LevelMax < Level
            ? $"the cluster is at level {Level}, and Wetware {other} supports levels up to {other.LevelMax}; "
                + $"upgrade that node to {own} or later"
        : other.LevelMin > own.LevelMax
            ? $"Wetware {other} supports cluster levels {other.Levels}, and Wetware {own} supports {own.Levels}; "
                + "upgrade through a release between them"
        : null;
}
