using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using Wetware.Core;

namespace Wetware.Protocol.Routing;

/// <summary>
/// A query of the routing table, which has a record for each running node. It selects all records, the records with one key of an index, or
/// those in a range of keys, with an optional limit. The result is in ascending or descending order. A descending query goes from
/// <see cref="Start"/> down to <see cref="End"/>, and both are inclusive. A record is returned once, even if several of its labels match.
/// Immutable. Invariant: both keys are of <see cref="Kind"/>.
/// </summary>
public sealed record Query
{
    private Query(IndexKind kind, IndexKey? start, IndexKey? end)
    {
        Kind = kind;
        Start = start;
        End = end;
    }

    /// <summary>All records, in the order of their peer ids.</summary>
    public static Query All { get; } = new(IndexKind.Peer, null, null);

    /// <summary>The index of the query.</summary>
    public IndexKind Kind { get; private init; }

    /// <summary>The first key of the result. Null means the start of the index, or its end in descending order.</summary>
    public IndexKey? Start { get; private init; }

    /// <summary>The last key of the result. Null means the end of the index, or its start in descending order.</summary>
    public IndexKey? End { get; private init; }

    /// <summary>The largest number of records in the result.</summary>
    public long Limit { get; private init; } = long.MaxValue;

    /// <summary>Whether the result is in descending order.</summary>
    public bool IsReverse { get; private init; }

    /// <summary>The tests that a record must pass. The limit counts the records that do.</summary>
    public ImmutableArray<Condition> Conditions { get; private init; } = [];

    /// <summary>The names of the labels that a selected record must have.</summary>
    public IEnumerable<string> Labels =>
        Conditions
            .Where(static condition => condition is { IsNodeName: false, Relation: not Relation.NotEqual })
            .Select(static condition => condition.Scope)
            .Concat(Start is { Kind: IndexKind.Meta } && End is not null ? [Start] : [])
            .Select(static key => Encoding.UTF8.GetString(key.Bytes).Split('='))
            .Where(static parts => parts.Length > 1)
            .Select(static parts => parts[0]);

    /// <summary>
    /// The first condition, if it compares a number with the label whose index entries the query scans. Then the result is sorted
    /// numerically by that label.
    /// </summary>
    internal Condition? NumericOrder =>
        Conditions is [{ Number: not null } first, ..] && Start is not null && Start.Bytes.SequenceEqual(first.Scope.Bytes) ? first : null;

    /// <summary>Selects the records of a key or a prefix.</summary>
    public static Query Match(IndexKey key) => new(key.Kind, key, key);

    /// <summary>Selects the records from a key on.</summary>
    public static Query From(IndexKey key) => new(key.Kind, key, null);

    /// <summary>Ends the range at <paramref name="key"/>, which is included.</summary>
    /// <exception cref="ArgumentException">The key is of another index.</exception>
    public Query To(IndexKey key) =>
        key.Kind == Kind
            ? this with
            {
                End = key,
            }
            : throw new ArgumentException($"the end is a key of {key.Kind}, but the query uses the index {Kind}", nameof(key));

    /// <summary>Keeps only the records that pass a test.</summary>
    /// <exception cref="ArgumentException">The query has 32 conditions already.</exception>
    public Query Where(Condition condition) =>
        Conditions.Length < QueryLimits.ConditionsMax
            ? this with
            {
                Conditions = Conditions.Add(condition),
            }
            : throw new ArgumentException($"a query has at most {QueryLimits.ConditionsMax} conditions", nameof(condition));

    /// <summary>Limits the result to <paramref name="count"/> records.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The count is not positive.</exception>
    public Query Take(long count)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(count);
        return this with { Limit = Math.Min(Limit, count) };
    }

    /// <summary>Reverses the order of the query.</summary>
    public Query Reversed() => this with { IsReverse = !IsReverse };

    /// <summary>The query in the syntax of <see cref="QueryParser"/>.</summary>
    public override string ToString()
    {
        var text = new StringBuilder();
        if (Start is not null && ReferenceEquals(Start, End))
        {
            Append(text, "WHERE", Start);
        }
        else
        {
            Append(text, "FROM", Start);
            Append(text, "TO", End);
        }

        foreach (var condition in Conditions)
        {
            Append(text, $"{(text.Length == 0 ? "WHERE" : "AND")} {condition}");
        }

        Append(text, Limit == long.MaxValue ? "" : string.Create(CultureInfo.InvariantCulture, $"LIMIT {Limit}"));
        Append(text, IsReverse ? "REVERSE" : "");
        return text.ToString();
    }

    private static void Append(StringBuilder text, string keyword, IndexKey? key)
    {
        if (key is null)
        {
            return;
        }

        var operand = Encoding.UTF8.GetString(key.Bytes);
        var index = key.Kind == IndexKind.Meta ? "meta" : key.Kind.ToString().ToLowerInvariant();
        Invariant.Check(index.Length > 0);
        Append(text, $"{keyword} {index}{(key.IsPrefix ? "=" : "==")}{Condition.Quote(operand)}");
    }

    private static void Append(StringBuilder text, string clause) =>
        text.Append(text.Length > 0 && clause.Length > 0 ? " " : "").Append(clause);
}
