using System.Text.RegularExpressions;
using Wetware.Crawler;

namespace Wetware.Cli.Crawling;

/// <summary>Groups pages of the same kind by the pattern of their URLs.</summary>
internal static partial class UrlShape
{
    [GeneratedRegex(
        @"(page|paged|seite|pagina|offset|start|skip|[?&/]p)[-_=/]?\d|[?&](cursor|after)=|^/?\d+/?$",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant,
        Timeout.Infinite
    )]
    private static partial Regex PageNumber { get; }

    /// <summary>
    /// Returns a key that is equal for pages of the same kind: for "/p/red" and "/p/blue", or "/page-1" and "/page-2", but not for "/about"
    /// and "/contact".
    /// </summary>
    public static string Of(CanonicalUrl url)
    {
        var segments = url.Path.ToString().Split('/', StringSplitOptions.RemoveEmptyEntries);
        var shapes = segments.Select((one, i) => one.Any(char.IsAsciiDigit) || (i > 0 && i == segments.Length - 1) ? "*" : one);
        return $"{url.Authority}/{string.Join('/', shapes)}";
    }

    public static string Of(string url) => CanonicalUrl.TryParse(url, out var parsed) ? Of(parsed) : url;

    /// <summary>
    /// A narrower key than <see cref="Of(string)"/>. It also tells "/shop/12" from "/shop/staff", "/shop/12.pdf" and "/shop/12?buy=1".
    /// </summary>
    public static string Narrow(string url)
    {
        var parts = url.Split('?', 2);
        var parameters = parts.Skip(1).SelectMany(static query => query.Split('&')).Select(static one => one.Split('=')[0]);
        var extension = Path.GetExtension(NameOf(url));
        return $"{Of(url)} {IsNumbered(url)} {(extension.Any(char.IsAsciiDigit) ? "" : extension)} {string.Join('&', parameters.Order(StringComparer.Ordinal))}";
    }

    /// <summary>Whether the last part of the path has a digit.</summary>
    public static bool IsNumbered(string url) => NameOf(url).Any(char.IsAsciiDigit);

    /// <summary>Whether a link looks like a further page of a list, as "/jobs?page=2" and "/jobs/2" do on "/jobs".</summary>
    public static bool IsPageOf(string url, string list) =>
        PageNumber.IsMatch(url.StartsWith(list, StringComparison.Ordinal) ? url.AsSpan(list.Length) : url);

    /// <summary>Whether two URLs differ only in their digits, or the first adds to the second, which is not the root.</summary>
    public static bool IsSameList(string url, string list) =>
        url.Where(char.IsLetter).SequenceEqual(list.Where(char.IsLetter)) || (IsBelow(url, list) && NameOf(list).Length > 0);

    /// <summary>Whether a URL adds to another one, as "/p/1/review" and "/p/1?buy" do to "/p/1".</summary>
    public static bool IsBelow(string url, string page) =>
        page.TrimEnd('/') is [_, ..] stem
        && url.StartsWith(stem, StringComparison.Ordinal)
        && url.AsSpan(stem.Length) is ['/' or '?' or '&', _, ..];

    private static string NameOf(string url) =>
        CanonicalUrl.TryParse(url, out var parsed) ? parsed.Path.TrimEnd('/').ToString().Split('/')[^1] : "";
}
