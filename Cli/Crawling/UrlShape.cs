using Wetware.Crawler;

namespace Wetware.Cli.Crawling;

/// <summary>Tells from their URLs which pages are of one kind.</summary>
internal static class UrlShape
{
    /// <summary>Equal for siblings: "/p/red" and "/p/blue", or "/page-1" and "/page-2", but not "/about" and "/contact".</summary>
    public static string Of(CanonicalUrl url)
    {
        var segments = url.Path.ToString().Split('/', StringSplitOptions.RemoveEmptyEntries);
        var shapes = segments.Select((one, i) => one.Any(char.IsAsciiDigit) || (i > 0 && i == segments.Length - 1) ? "*" : one);
        return $"{url.Authority}/{string.Join('/', shapes)}";
    }

    public static string Of(string url) => CanonicalUrl.TryParse(url, out var parsed) ? Of(parsed) : url;
}
