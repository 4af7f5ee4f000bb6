namespace Wetware.Membership.Routing;

/// <summary>A difference between a query's results in two snapshots of the routing table.</summary>
/// <param name="Kind">The kind of change.</param>
/// <param name="Record">The current record, or the last one if it left the results.</param>
public readonly record struct AnswerChange(AnswerChangeKind Kind, PeerRecord Record);
