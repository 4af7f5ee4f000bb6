namespace Wetware.Protocol.Routing;

/// <summary>
/// Changes in the answer to a watched query of the routing table (the list of running nodes), to be applied in this order.
/// </summary>
/// <param name="Items">The changes.</param>
/// <param name="IsCurrent">
/// Whether the answer is complete and consistent after these changes. The changes until the first time that this is true are the initial
/// answer, in the order of the query.
/// </param>
public sealed record ClusterChanges(IReadOnlyList<ClusterChange> Items, bool IsCurrent);
