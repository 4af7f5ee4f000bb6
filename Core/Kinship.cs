using System.ComponentModel;

namespace Wetware.Core;

/// <summary>
/// The relation of this cluster's data to another cluster's (see <see cref="Lineage.To"/>). The values are in ascending order of severity.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum Kinship
{
    /// <summary>Both are the same cluster, or one of them has no data yet.</summary>
    Same,

    /// <summary>No client has written to the other cluster, so it gives way to this one.</summary>
    Prevails,

    /// <summary>This cluster was recovered from the other one, and continues instead of it.</summary>
    Successor,

    /// <summary>No client has written to this cluster, so it gives way to the other one.</summary>
    Yields,

    /// <summary>The other cluster was recovered from this one, and continues instead of it.</summary>
    Predecessor,

    /// <summary>Both hold data that the other one lacks. Only a person can decide.</summary>
    Rival,
}
