using System.Globalization;
using Wetware.Core;
using Wetware.Protocol.Routing;

namespace Wetware.Membership.Routing;

/// <summary>Checks whether a single record matches a query.</summary>
internal static class QueryFilter
{
    /// <summary>
    /// Whether a record is in the range of a query and passes its conditions. The query's limit on the number of results is ignored.
    /// </summary>
    public static bool Includes(this Query query, in PeerRecord record) => query.Spans(record) && query.Accepts(record);

    /// <summary>Whether a key of the query's index is in its range.</summary>
    public static bool Includes(this Query query, Label key) =>
        query.IsWithin(query.Start?.Order(key, key.Head) ?? 0, query.End?.Order(key, key.Head) ?? 0);

    /// <summary>Whether a record passes the conditions of a query.</summary>
    public static bool Accepts(this Query query, in PeerRecord record)
    {
        foreach (var condition in query.Conditions)
        {
            if (MatchesAny(condition, record) == (condition.Relation == Relation.NotEqual))
            {
                return false;
            }
        }

        return true;
    }

    private static bool MatchesAny(Condition condition, in PeerRecord record)
    {
        switch (condition.Scope.Kind)
        {
            case IndexKind.Meta when condition.IsNodeName:
                Span<byte> name = stackalloc byte[16];
                var scope = condition.Scope.Bytes;
                scope.CopyTo(name);
                return condition.Matches(name[..(scope.Length + NodeName.Write(record.Peer, name[scope.Length..]))]);
            case IndexKind.Peer:
                return condition.Matches(record.Profile.Name.Bytes);
            case IndexKind.Host:
                return record.Profile.Host is { } host && condition.Matches(host.Bytes);
            case IndexKind.Server:
                Span<byte> digits = stackalloc byte[16];
                Invariant.Check(record.Server.Value.TryFormat(digits, out _, "x16", CultureInfo.InvariantCulture));
                return condition.Matches(digits);
        }

        foreach (var label in record.Profile.Meta)
        {
            if (condition.Matches(label.Bytes))
            {
                return true;
            }
        }

        return false;
    }

    private static bool Spans(this Query query, in PeerRecord record)
    {
        var profile = record.Profile;
        switch (query.Kind)
        {
            case IndexKind.Peer:
                return query.Includes(profile.Name);
            case IndexKind.Server:
                return query.IsWithin(query.Start?.Order(record.Server.Value) ?? 0, query.End?.Order(record.Server.Value) ?? 0);
            case IndexKind.Host:
                return profile.Host is { } host && query.Includes(host);
            default:
                foreach (var label in profile.Meta)
                {
                    if (query.Includes(label))
                    {
                        return true;
                    }
                }

                return false;
        }
    }

    private static bool IsWithin(this Query query, int toStart, int toEnd) =>
        query.IsReverse ? toStart <= 0 && toEnd >= 0 : toStart >= 0 && toEnd <= 0;
}
