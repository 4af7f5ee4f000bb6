using System.Diagnostics.CodeAnalysis;
using Wetware.Core.Text;

namespace Wetware.Protocol.Routing;

/// <summary>
/// Parses the text of a query:
/// <code>[WHERE condition | FROM key [TO key] | TO key] [AND condition]... [LIMIT n] [REVERSE]</code>
/// A <see cref="Condition"/> is a name, a <see cref="Relation"/> and a value: <c>region=us-east-1</c>, <c>cores&gt;=8</c>. A key is a
/// condition with <c>=</c> or <c>==</c>. A range includes its ends, and covers only the values of one name, even if an end is left out. Put
/// a value with spaces in quotes. Keywords are not case-sensitive.
/// </summary>
public static class QueryParser
{
    /// <summary>Parses a query. Returns false and the error if the text is malformed.</summary>
    public static bool TryParse(string text, [NotNullWhen(true)] out Query? query, [NotNullWhen(false)] out QueryError? error)
    {
        query = null;
        if (text.Length > QueryLimits.TextCharsMax)
        {
            error = new QueryError(text[..64], 64, $"a query has at most {QueryLimits.TextCharsMax} characters");
            return false;
        }

        var scanner = new QueryScanner(text);
        var clauses = new Clauses(scanner);
        while (!scanner.IsDone)
        {
            clauses.ReadNext();
        }

        error = scanner.Error;
        query = error is null ? clauses.Plan() : null;
        return error is null;
    }

    private sealed class Clauses(QueryScanner scanner)
    {
        private readonly HashSet<string> _seen = [with(StringComparer.Ordinal)];
        private readonly List<Condition> _conditions = [];
        private Condition? _from;
        private Condition? _to;
        private long _limit = long.MaxValue;

        private bool IsRange => _from is not null || _to is not null;

        private bool IsReverse => _seen.Contains("REVERSE");

        public void ReadNext()
        {
            var at = scanner.SkipSpace();
            var word = scanner.ReadWord();
            var keyword = word.ToUpperInvariant();
            if (Refuse(keyword, word) is { } refusal)
            {
                scanner.Fail(at, refusal);
                return;
            }

            _seen.Add(keyword);
            at = scanner.SkipSpace();
            switch (keyword)
            {
                case "LIMIT":
                    ReadLimit(at);
                    break;
                case "FROM":
                    _from = ReadBound(keyword, at);
                    break;
                case "TO":
                    _to = ReadBound(keyword, at);
                    break;
                case "WHERE" or "AND" when scanner.ReadCondition(keyword) is { } condition:
                    _conditions.Add(condition);
                    break;
            }
        }

        /// <summary>Chooses the part of an index to scan. Conditions that this range does not enforce are kept as filters.</summary>
        public Query Plan()
        {
            var query =
                IsRange ? PlanRange()
                : _conditions.Count > 0 ? PlanFirst(_conditions[0])
                : Query.All;
            query = _conditions.Skip(IsRange ? 0 : 1).Aggregate(query, static (all, condition) => all.Where(condition)).Take(_limit);
            return IsReverse ? query.Reversed() : query;
        }

        private static Query PlanFirst(Condition first) =>
            first switch
            {
                { IsNodeName: true } or { Relation: Relation.NotEqual } => Query.All.Where(first),
                { Relation: Relation.Equal } or { Relation: Relation.Like, Number: null } => Query.Match(first.Key),
                _ => Query.Match(first.Scope).Where(first),
            };

        private Query PlanRange()
        {
            var scope = (_from ?? _to)!.Scope;
            if (_from is not { Number: null } && _to is not { Number: null })
            {
                // The index is in byte order, with 10 before 2, so a range of numbers is not contiguous in it.
                var (low, high) = IsReverse ? (_to, _from) : (_from, _to);
                var all = Query.Match(scope);
                all = low is null ? all : all.Where(new Condition(low.Name, Relation.AtLeast, low.Value));
                return high is null ? all : all.Where(new Condition(high.Name, Relation.AtMost, high.Value));
            }

            var query = _from is null && scope.Kind == IndexKind.Peer ? Query.All : Query.From(_from?.Key ?? scope);
            return _to is null && scope.Bytes.IsEmpty ? query : query.To(_to?.Key ?? scope);
        }

        private string? Refuse(string keyword, string word) =>
            keyword switch
            {
                "AND" when !IsRange && _conditions.Count == 0 => "AND follows WHERE, FROM or TO",
                // A range can become two conditions.
                "AND" => _conditions.Count + (IsRange ? 2 : 0) < QueryLimits.ConditionsMax ? null : "the query has too many conditions",
                _ when _seen.Contains(keyword) => $"{keyword} was given before",
                "WHERE" when IsRange => "after FROM or TO, add a condition with AND",
                "FROM" or "TO" when _seen.Contains("WHERE") => "after WHERE, add a bound with AND, for example AND cores>=8",
                "FROM" when _to is not null => "FROM comes before TO",
                "WHERE" or "FROM" or "TO" or "LIMIT" or "REVERSE" => null,
                _ => $"expected WHERE, FROM, TO, AND, LIMIT or REVERSE, not '{word}'",
            };

        private void ReadLimit(int at)
        {
            var word = scanner.ReadWord();
            string advice;
            try
            {
                (_limit, advice) = (NumberText.Whole<long>(word), "");
            }
            catch (ValueException failure)
            {
                (_limit, advice) = (0, failure.Advice);
            }

            if (_limit <= 0)
            {
                scanner.Fail(at, word.Length == 0 ? "LIMIT needs a number" : $"LIMIT needs a number above zero, not '{word}'{advice}");
            }
        }

        private Condition? ReadBound(string keyword, int at)
        {
            var bound = scanner.ReadCondition(keyword);
            if (bound is not { Relation: Relation.Like or Relation.Equal })
            {
                scanner.Fail(at, $"{keyword} needs = or ==; use WHERE for other comparisons");
            }
            else if (bound.IsNodeName)
            {
                scanner.Fail(at, "nodes are not sorted by name; compare it after WHERE");
            }
            else if (_from is not null && (_from.Scope.Kind != bound.Scope.Kind || !_from.Scope.Bytes.SequenceEqual(bound.Scope.Bytes)))
            {
                scanner.Fail(at, $"TO must have the same key as FROM, which is {_from.Name}");
            }

            return bound;
        }
    }
}
