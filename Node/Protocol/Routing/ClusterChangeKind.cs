namespace Wetware.Protocol.Routing;

/// <summary>The kind of change of a query's answer.</summary>
public enum ClusterChangeKind
{
    /// <summary>A peer has entered the answer.</summary>
    Joined,

    /// <summary>A peer in the answer has changed its record or restarted.</summary>
    Updated,

    /// <summary>A peer has left the answer: it has left the cluster, no longer matches, or is beyond the limit.</summary>
    Left,
}
