namespace Wetware.Protocol.Routing;

/// <summary>A change of a query's answer.</summary>
/// <param name="Kind">The kind of change.</param>
/// <param name="Record">The current record, or the last one if the peer has left the answer.</param>
public sealed record ClusterChange(ClusterChangeKind Kind, ClusterRecord Record);
