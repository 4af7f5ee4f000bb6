using Wetware.Protocol.Routing;

namespace Wetware.Membership.Routing;

/// <summary>The records of a snapshot that match a query. Enumerate them with <c>foreach</c>, as often as needed.</summary>
public readonly struct QueryResults
{
    private readonly RoutingSnapshot _snapshot;
    private readonly Query _query;

    internal QueryResults(RoutingSnapshot snapshot, Query query)
    {
        _snapshot = snapshot;
        _query = query;
    }

    /// <summary>Starts an enumeration, without allocation.</summary>
    public QueryEnumerator GetEnumerator() => new(_snapshot, _query);
}
