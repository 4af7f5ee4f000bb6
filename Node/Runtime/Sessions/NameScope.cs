using System.Collections.Immutable;
using Wetware.Core;

namespace Wetware.Host.Sessions;

/// <summary>
/// What a session can do with which names of one service, for example publish to some queues. A pattern is a whole name, or a prefix
/// followed by a star. For hosts, it can be a star followed by a suffix. Names are compared ordinally, without Unicode normalization.
/// Immutable.
/// </summary>
internal sealed class NameScope
{
    private const char Star = '*';
    private readonly ImmutableSortedDictionary<string, ImmutableSortedSet<string>> _patterns;

    private NameScope(ImmutableSortedDictionary<string, ImmutableSortedSet<string>> patterns) => _patterns = patterns;

    /// <summary>Allows some actions with the names that match a pattern.</summary>
    public NameScope(IEnumerable<string> actions, string pattern)
        : this(
            actions.ToImmutableSortedDictionary(
                static action => action,
                _ => ImmutableSortedSet.Create(StringComparer.Ordinal, pattern),
                StringComparer.Ordinal
            )
        ) => Invariant.Check(pattern.Length > 0 && _patterns.Count > 0);

    /// <summary>Whether an action is allowed on the resource with this name.</summary>
    public bool Allows(string action, string name) =>
        _patterns.TryGetValue(action, out var patterns) && patterns.Any(pattern => Matches(pattern, name));

    /// <summary>Whether an action is allowed with a path, or with one below it.</summary>
    public bool LeadsTo(string action, string path) =>
        _patterns.TryGetValue(action, out var patterns)
        && patterns.Any(pattern => Matches(pattern, path) || pattern.StartsWith(path + "/", StringComparison.Ordinal));

    /// <summary>The patterns for an action, without those that another one includes.</summary>
    public IReadOnlyList<string> PatternsOf(string action) =>
        _patterns.TryGetValue(action, out var all) ? [.. all.Where(one => !all.Any(other => other != one && Includes(other, one)))] : [];

    /// <summary>Allows what either of two scopes allows.</summary>
    public NameScope Or(NameScope other)
    {
        var all = _patterns;
        foreach (var (action, patterns) in other._patterns)
        {
            all = all.SetItem(action, all.TryGetValue(action, out var own) ? own.Union(patterns) : patterns);
        }

        Invariant.Check(all.Count >= _patterns.Count);
        return new NameScope(all);
    }

    /// <summary>The patterns as in policies, for people: <c>publish=orders/*</c>.</summary>
    public IEnumerable<string> Describe() =>
        _patterns.SelectMany(static one => one.Value.Select(pattern => pattern == "*" ? one.Key : $"{one.Key}={pattern}"));

    private static bool Includes(string pattern, string other) =>
        pattern[^1] == Star && Matches(pattern, other[^1] == Star ? other[..^1] : other);

    private static bool Matches(string pattern, string name) =>
        pattern[^1] == Star ? name.AsSpan().StartsWith(pattern.AsSpan()[..^1], StringComparison.Ordinal)
        : pattern[0] == Star ? name.AsSpan().EndsWith(pattern.AsSpan(1), StringComparison.Ordinal)
        : name == pattern;
}
