using System.Text.RegularExpressions;
using Wetware.Core;

namespace Wetware.Crawler;

/// <summary>
/// A pattern for URLs. "re:" starts a regular expression, which is searched in the whole URL in linear time. Other patterns describe the
/// path and query if they start with a slash, and otherwise the whole URL. A star matches any text. A pattern without one is a prefix.
/// </summary>
internal sealed class UrlPattern
{
    public const string RegexPrefix = "re:";
    private readonly Regex? _regex;
    private readonly string[] _parts = [];

    /// <exception cref="FormatException">The pattern is invalid.</exception>
    public UrlPattern(string text)
    {
        if (text.Length > CrawlLimits.PatternCharactersMax)
        {
            throw new FormatException($"a pattern has at most {CrawlLimits.PatternCharactersMax} characters");
        }

        if (text.StartsWith(RegexPrefix, StringComparison.Ordinal))
        {
            _regex = Compile(text[RegexPrefix.Length..]);
        }
        else if (text is ['/' or '*', ..] || text.StartsWith("http", StringComparison.Ordinal))
        {
            var escaped = string.Concat(
                text.EnumerateRunes()
                    .Select(static rune => rune.Value is > ' ' and < 127 ? rune.ToString() : Uri.EscapeDataString(rune.ToString()))
            );
            _parts = (text.Contains('*', StringComparison.Ordinal) ? escaped : escaped + "*").Split('*');
        }
        else
        {
            throw new FormatException($"the pattern '{text}' matches no URL; start it with '/', '*', 'http' or '{RegexPrefix}'");
        }
    }

    public bool Matches(CanonicalUrl url)
    {
        if (_regex is not null)
        {
            return _regex.IsMatch(url.Text);
        }

        Invariant.Check(_parts.Length >= 2);
        var rest = _parts[0].StartsWith('/') ? url.PathAndQuery : url.Text;
        for (var i = 0; i < _parts.Length - 1; i++)
        {
            var at = rest.IndexOf(_parts[i], StringComparison.Ordinal);
            if (at < 0 || (i == 0 && at > 0))
            {
                return false;
            }

            rest = rest[(at + _parts[i].Length)..];
        }

        return rest.EndsWith(_parts[^1], StringComparison.Ordinal);
    }

    private static Regex Compile(string expression)
    {
        // The cost of an automaton grows with the square of its distinct characters.
        if (
            !System.Text.Ascii.IsValid(expression)
            || expression.Split('\\').Skip(1).Any(static rest => rest is ['u' or 'x' or 'p' or 'P' or (>= '0' and <= '9'), ..])
        )
        {
            throw new FormatException("URLs are ASCII; in an expression, write characters as in a URL, such as %C3%A9");
        }

        try
        {
            return new Regex(expression, RegexOptions.NonBacktracking | RegexOptions.CultureInvariant);
        }
        catch (ArgumentException failure)
        {
            throw new FormatException(failure.Message, failure);
        }
        catch (NotSupportedException failure)
        {
            throw new FormatException(
                $"'{expression}' cannot run in linear time; avoid lookarounds, backreferences and large counts",
                failure
            );
        }
    }
}
