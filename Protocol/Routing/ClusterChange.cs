namespace Wetware.Protocol.Routing;

/// <summary>A change in the answer to a watched query of the routing table, which lists the running nodes.</summary>
/// <param name="Kind">The kind of change.</param>
/// <param name="Record">The current record, or the last one if the peer has left the answer.</param>
public sealed record ClusterChange(ClusterChangeKind Kind, ClusterRecord Record);
