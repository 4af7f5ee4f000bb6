using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler.Fetch;

/// <summary>Checks and interprets the fetch settings of a crawl.</summary>
internal static class FetchRules
{
    /// <summary>Returns why settings are invalid, in one line; null if they are valid.</summary>
    public static string? Reject(FetchSettings settings) =>
        settings switch
        {
            { BodyBytesMax: < 1 or > Limits.BodyBytesMax } => $"the limit of a body must be 1 byte to {Limits.BodyBytesMax >> 20}MiB",
            { LinksMax: < 1 or > Limits.LinksMax } => $"the limit of a page's links must be 1 to {Limits.LinksMax}",
            { Timeout.TotalMilliseconds: < 1 or > Limits.FetchMillisecondsMax } =>
                $"the time for a fetch must be 1ms to {Limits.FetchMillisecondsMax / 1000}s",
            { UserAgent: var agent }
                when agent.Length is 0 or > Limits.TextCharactersMax || agent.AsSpan().ContainsAnyExceptInRange(' ', '~') =>
                $"the user agent must be 1 to {Limits.TextCharactersMax} printable ASCII characters",
            { ProductToken: var token } when token.Length == 0 || FetchSettings.TokenOf(token) != token =>
                $"the crawler's name for robots.txt must be letters, hyphens and underscores, not '{token}'",
            { Proxy: not "" } when ProxyOf(settings) is null => "the proxy must be an http, https or socks5 URL, such as http://proxy:3128",
            { TrustedRoots: not "" } when RootsOf(settings).Count == 0 => "the trusted roots must be certificates in PEM format",
            _ when settings.MediaTypes.FirstOrDefault(one => one != "*/*" && ContentType.MediaTypeOf(one).Length == 0) is { } type =>
                $"'{type}' is not a media type; write it like text/html or image/*",
            _ when settings.AllowedNetworks.FirstOrDefault(one => !AddressGuard.IsRule(one)) is { } rule =>
                $"'{rule}' is not a network; write loopback, private, 10.1.0.0/16, 10.1.2.3 or 10.1.2.3:8080",
            _ => SiteAccess.Reject(settings),
        };

    /// <summary>
    /// Returns the settings with loopback access added for each URL whose host is a loopback address or localhost, limited to that address
    /// and port. Pass only URLs that the operator wrote, never URLs from pages or other untrusted sources.
    /// </summary>
    public static FetchSettings AllowingLoopbackOf(this FetchSettings settings, IEnumerable<string> urls)
    {
        var named =
            from text in urls
            let url = CanonicalUrl.TryParse(text, out var parsed) ? parsed : null
            where url is not null
            from address in AddressGuard.AddressesIn(url.Host) ?? []
            where System.Net.IPAddress.IsLoopback(address)
            select new System.Net.IPEndPoint(address, url.Port).ToString();
        return settings with { AllowedNetworks = [.. settings.AllowedNetworks.Union(named)] };
    }

    /// <summary>
    /// The URL of the robots.txt for the site of each start URL, from which the crawl finds sitemaps; empty if the settings do not ask for
    /// sitemaps.
    /// </summary>
    public static IEnumerable<string> SitemapSources(this FetchSettings settings, IEnumerable<string> seeds) =>
        seeds
            .Select(seed => settings.Sitemaps && CanonicalUrl.TryParse(seed, out var url) ? url.Origin + "/robots.txt" : null)
            .OfType<string>()
            .Distinct();

    /// <summary>
    /// Returns the settings with a Basic authentication header added for each URL that contains a user and password. The header goes only
    /// to that URL's site.
    /// </summary>
    public static FetchSettings WithCredentialsOf(this FetchSettings settings, IEnumerable<string> urls) =>
        settings with
        {
            Headers = [.. settings.Headers.Union(urls.Select(SiteAccess.CredentialsIn).OfType<SiteHeader>())],
        };

    internal static bool Wants(this FetchSettings settings, string type) =>
        settings.MediaTypes.Count > 0
            ? settings.MediaTypes.Any(wanted => System.IO.Enumeration.FileSystemName.MatchesSimpleExpression(wanted, type))
            : settings.Follow.HasFlag(LinkKinds.Assets)
                || type.StartsWith("text/", StringComparison.Ordinal)
                || type == "application/json"
                || (type.StartsWith("application/", StringComparison.Ordinal) && ContentType.IsXml(type));

    internal static Uri? ProxyOf(FetchSettings settings) =>
        Uri.TryCreate(settings.Proxy, UriKind.Absolute, out var proxy) && proxy is { Scheme: "http" or "https" or "socks5", Port: > 0 }
            ? proxy
            : null;

    internal static X509Certificate2Collection RootsOf(FetchSettings settings)
    {
        try
        {
            var roots = new X509Certificate2Collection();
            roots.ImportFromPem(settings.TrustedRoots);
            return roots;
        }
        catch (CryptographicException)
        {
            return [];
        }
    }
}
