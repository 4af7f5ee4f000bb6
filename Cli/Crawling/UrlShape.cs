using Wetware.Crawler;

namespace Wetware.Cli.Crawling;

/// <summary>Groups pages of the same kind by the pattern of their URLs.</summary>
internal static class UrlShape
{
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
}
