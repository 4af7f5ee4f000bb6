using Wetware.Core;
using Wetware.Crawler.Urls;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler;

/// <summary>
/// One Allow or Disallow line (RFC 9309, section 2.2.2). The pattern is a prefix; <c>*</c> matches anything, and a final <c>$</c> matches
/// the end.
/// </summary>
internal readonly struct RobotsRule
{
    private readonly string[] _parts;
    private readonly bool _anchored;

    public RobotsRule(string pattern, bool allows, RobotsDialect dialect)
    {
        Invariant.Check(pattern.Length > 0);
        Allows = allows;
        _anchored = pattern.EndsWith('$');
        var parts = (_anchored ? pattern[..^1] : pattern).Split('*');
        _parts = Array.ConvertAll(parts, part => dialect == RobotsDialect.Google ? WithUpperEscapes(part) : Spell(part));
        Length = _parts.Sum(part => part.Length + 1) - (_anchored ? 0 : 1);
    }

    public bool Allows { get; }

    /// <summary>The length of the pattern in octets. The longest matching rule decides.</summary>
    public int Length { get; }

    /// <summary>
    /// Normalizes the escapes of a path to the form in which the RFC compares paths. "%2A" and "%24" match a literal "*" and "$" (section
    /// 2.2.3).
    /// </summary>
    public static string Spell(ReadOnlySpan<char> text) =>
        Percent.Normalize(text).Replace("%2A", "*", StringComparison.Ordinal).Replace("%24", "$", StringComparison.Ordinal);

    /// <summary>
    /// Whether a path matches the pattern. Adds the number of characters that wildcards scan to <c>searched</c>, so that the caller can
    /// bound the work.
    /// </summary>
    public bool Matches(ReadOnlySpan<char> path, ref int searched)
    {
        if (!path.StartsWith(_parts[0], StringComparison.Ordinal))
        {
            return false;
        }

        var rest = path[_parts[0].Length..];
        searched += _parts.Length > 1 ? rest.Length : 0;
        for (var i = 1; i < _parts.Length; i++)
        {
            var part = _parts[i].AsSpan();
            if (_anchored && i == _parts.Length - 1)
            {
                return rest.EndsWith(part, StringComparison.Ordinal);
            }

            // The earliest match leaves the most text for the remaining parts.
            var at = rest.IndexOf(part, StringComparison.Ordinal);
            if (at < 0)
            {
                return false;
            }

            rest = rest[(at + part.Length)..];
        }

        return !_anchored || rest.IsEmpty;
    }

    private static string WithUpperEscapes(string text) =>
        string.Join(
            '%',
            text.Split('%')
                .Select((part, at) => at > 0 && Percent.StartsWithEscape("%" + part) ? part[..2].ToUpperInvariant() + part[2..] : part)
        );
}
