using Wetware.Core;
using Wetware.Protocol;

namespace Wetware.Host.Control.Placement;

/// <summary>A member of the cluster as a place for replicas.</summary>
/// <param name="Node">The member.</param>
/// <param name="Zone">Its label "zone"; empty if it has none.</param>
internal sealed record Site(NodeId Node, string Zone)
{
    /// <summary>
    /// Whether the member can be given new replicas: it answers, is configured to vote, and is not stopping, drained or dead.
    /// </summary>
    public bool IsOpen { get; init; } = true;

    /// <summary>Whether it answers.</summary>
    public bool IsUp { get; init; } = true;

    /// <summary>Whether an operator has drained the member. Invariant: <see cref="IsOpen"/> is false then.</summary>
    public bool IsDrained { get; init; }

    /// <summary>Whether the member is stopping, and whether it leaves for good.</summary>
    public Departure Departure { get; init; }

    /// <summary>Whether the member has been silent for so long that its replicas are rebuilt on other members.</summary>
    public bool IsDead { get; init; }

    /// <summary>
    /// The number of entries that its replicas, other than that of group 1, have applied between the last two surveys of the members.
    /// </summary>
    public ulong Traffic { get; init; }

    /// <summary>The free bytes on its disk.</summary>
    public long FreeBytes { get; init; } = long.MaxValue;
}
