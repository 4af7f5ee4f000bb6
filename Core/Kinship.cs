namespace Wetware.Core;

/// <summary>
/// The relation of this cluster's data to another cluster's (see <see cref="Lineage.To"/>). The values are in ascending order of severity.
/// </summary>
internal enum Kinship
{
    /// <summary>Both are the same cluster, or one of them has no data yet.</summary>
    Same,

    /// <summary>
    /// This cluster continues, and the other one is abandoned. No client has written to the other cluster, and this one either has been
    /// written to or has the lower id.
    /// </summary>
    Prevails,

    /// <summary>This cluster was recovered from the other one, and replaces it.</summary>
    Successor,

    /// <summary>
    /// The other cluster continues, and this one is abandoned. No client has written to this cluster, and the other one either has been
    /// written to or has the lower id.
    /// </summary>
    Yields,

    /// <summary>The other cluster was recovered from this one, and replaces it.</summary>
    Predecessor,

    /// <summary>
    /// Clients have written to both clusters, and neither was recovered from the other. An operator must decide which one continues.
    /// </summary>
    Rival,
}
