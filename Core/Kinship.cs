using System.ComponentModel;

namespace Wetware.Core;

/// <summary>What the data of one cluster is to that of another (see <see cref="Lineage.To"/>), the most serious last.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum Kinship
{
    /// <summary>Both are the same cluster, or one of them has no data yet.</summary>
    Same,

    /// <summary>The other cluster holds nothing of a client, and ends.</summary>
    Prevails,

    /// <summary>This cluster was recovered from the other one, and continues instead of it.</summary>
    Successor,

    /// <summary>This cluster holds nothing of a client, and ends.</summary>
    Yields,

    /// <summary>The other cluster was recovered from this one, and continues instead of it.</summary>
    Predecessor,

    /// <summary>Both hold data that the other one lacks. Only a person can decide.</summary>
    Rival,
}
