namespace Wetware.Protocol.Routing;

/// <summary>The kind of a change in the answer to a watched query of the routing table, which lists the running nodes.</summary>
public enum ClusterChangeKind
{
    /// <summary>A peer has entered the answer.</summary>
    Joined,

    /// <summary>A peer in the answer has changed its record or restarted.</summary>
    Updated,

    /// <summary>
    /// A peer has left the answer: it has left the cluster, no longer matches, or is beyond the query's limit on the number of records.
    /// </summary>
    Left,
}
