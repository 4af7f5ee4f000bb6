using System.Text.RegularExpressions;
using Wetware.Core;
using Wetware.Crawler.Urls;

namespace Wetware.Crawler;

/// <summary>
/// A pattern for URLs. "re:" starts a regular expression, which is searched in the whole URL in linear time. Other patterns describe the
/// path and query if they start with a slash, and otherwise the whole URL. A star matches any text. A pattern without a star is a prefix.
/// Except in a regular expression, equivalent spellings of a host or of percent-escapes match each other.
/// </summary>
internal sealed partial class UrlPattern
{
    public const string RegexPrefix = "re:";
    private readonly Regex? _regex;
    private readonly string[] _parts = [];
    private readonly string[] _spelled = [];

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
        else if (text is ['/' or '*', ..] || text.StartsWith("http", StringComparison.OrdinalIgnoreCase))
        {
            var escaped = string.Concat(
                Origin()
                    .Replace(text, Canonical)
                    .EnumerateRunes()
                    .Select(static rune => rune.Value is > ' ' and < 127 ? rune.ToString() : Uri.EscapeDataString(rune.ToString()))
            );
            _parts = (text.Contains('*', StringComparison.Ordinal) ? escaped : escaped + "*").Split('*');
            var spelled = Array.ConvertAll(_parts, static part => Percent.Normalize(part));
            _spelled = spelled.SequenceEqual(_parts, StringComparer.Ordinal) ? _parts : spelled;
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

        var start = _parts[0].StartsWith('/') ? url.Text.Length - url.PathAndQuery.Length : 0;
        return Matches(_parts, url.Text.AsSpan(start))
            || ((_spelled != _parts || url.Spelled != url.Text) && Matches(_spelled, url.Spelled.AsSpan(start)));
    }

    /// <summary>
    /// Normalizes the scheme and host of a pattern. A host that ends the pattern with a number can be the prefix of an IP address, so it is
    /// left unchanged.
    /// </summary>
    private static string Canonical(Match origin) =>
        CanonicalUrl.TryParse($"{origin.Groups["scheme"]}://{origin.Groups["host"]}", out var url)
        && (origin.Groups["path"].Success || !char.IsAsciiDigit(url.Host.TrimEnd('.').LastOrDefault()))
            ? $"{url.Scheme}://{origin.Groups["any"]}{url.Authority}{origin.Groups["path"]}"
            : origin.Value;

    [GeneratedRegex(
        @"^(?<scheme>https?)://(?<any>\*\.)?(?<host>[^/*?#]+)((?<path>/)|$)",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant,
        matchTimeoutMilliseconds: -1
    )]
    private static partial Regex Origin();

    private static bool Matches(string[] parts, ReadOnlySpan<char> rest)
    {
        Invariant.Check(parts.Length >= 2);
        for (var i = 0; i < parts.Length - 1; i++)
        {
            var at = rest.IndexOf(parts[i], StringComparison.Ordinal);
            if (at < 0 || (i == 0 && at > 0))
            {
                return false;
            }

            rest = rest[(at + parts[i].Length)..];
        }

        return rest.EndsWith(parts[^1], StringComparison.Ordinal);
    }

    private static Regex Compile(string expression)
    {
        // Allow only ASCII, because the cost of the regex automaton grows with the square of its distinct characters.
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
