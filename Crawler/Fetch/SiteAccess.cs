using Wetware.Crawler.Pages;
using Wetware.Crawler.Urls;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// The headers and cookies that the owner of a crawl has given. Each request chooses them by its own URL, so no redirect carries them to
/// another site. No error message contains a header's or cookie's value. Safe for concurrent use.
/// </summary>
internal sealed class SiteAccess(FetchSettings settings)
{
    /// <summary>The headers that a user may not set: the HTTP client sets them itself, or sends them only with a request body.</summary>
    private static readonly string[] s_reserved =
    [
        .. "Host Connection Keep-Alive Transfer-Encoding TE Upgrade Expect Accept-Encoding Proxy-Authorization".Split(' '),
        .. "Allow Expires Last-Modified".Split(' '),
    ];

    private readonly ILookup<string, SiteHeader> _headers = (
        from header in settings.Headers
        let site = SiteOf(header.Site)
        from origin in site is { Scheme: "http", Port: 80 } ? [site.Origin, "https://" + site.Host] : new[] { site.Origin }
        select (origin, header)
    ).ToLookup(static one => one.origin, static one => one.header, StringComparer.Ordinal);

    private readonly (string Host, SiteCookie Cookie)[] _cookies =
    [
        .. settings.GivenCookies.OrderByDescending(static one => one.Path.Length).Select(static one => (HostOf(one.Domain)!, one)),
    ];

    /// <summary>Returns why the headers, cookies or unverified hosts of some settings are invalid; null if they are valid.</summary>
    public static string? Reject(FetchSettings settings) =>
        settings
            .Headers.Select(Reject)
            .Concat(settings.GivenCookies.Select(Reject))
            .Concat(
                settings
                    .Headers.Where(static one => one.Name.Equals("Authorization", StringComparison.OrdinalIgnoreCase))
                    .CountBy(static one => SiteOf(one.Site)?.Origin ?? "", StringComparer.Ordinal)
                    .Select(static site =>
                        site.Value > 1 ? $"{site.Key} can get only one of a password, a token and an Authorization header" : null
                    )
            )
            .Concat(settings.UnverifiedHosts.Select(static host => HostOf(host) is null ? $"'{host}' is not a host without a port" : null))
            .FirstOrDefault(static reason => reason is not null);

    /// <summary>A host name or an address in canonical form; null if the text is something else.</summary>
    public static string? HostOf(string text) =>
        !text.AsSpan().ContainsAny("*@/") && text.LastIndexOf(':') <= text.LastIndexOf(']') ? SiteOf("http://" + text)?.Host : null;

    /// <summary>The Basic authentication header for the user and password in a URL; null if it has none.</summary>
    public static SiteHeader? CredentialsIn(string text) =>
        text.Contains('@', StringComparison.Ordinal)
        && CanonicalUrl.TryParse(text, out var url)
        && UrlParser.Parse(text, null)?.UserInfo?.Split(':', 2) is [var user, .. var password]
            ? SiteHeader.Basic(url.Origin, Uri.UnescapeDataString(user), Uri.UnescapeDataString(string.Concat(password)))
            : null;

    public IEnumerable<SiteHeader> HeadersFor(CanonicalUrl url) => _headers[url.Origin].Where(static one => !IsCookie(one.Name));

    /// <summary>
    /// The Cookie header for a URL: the cookies that sites have set (<c>learned</c>), and those of the crawl's owner that no site has
    /// replaced or deleted.
    /// </summary>
    public string CookiesFor(CanonicalUrl url, string learned, CookieJar? jar = null)
    {
        if (!settings.HasSecrets)
        {
            return learned;
        }

        var pairs = Pairs(learned);
        var names = pairs.Select(NameOf).ToHashSet(StringComparer.Ordinal);
        var stored = _cookies
            .Where(one => Applies(one.Host, one.Cookie, url) && !(jar?.Replaces(one.Cookie) ?? names.Contains(one.Cookie.Name)))
            .Select(static one => $"{one.Cookie.Name}={one.Cookie.Value}");
        var plain = _headers[url.Origin].Where(static one => IsCookie(one.Name)).SelectMany(static one => Pairs(one.Value));
        return string.Join("; ", pairs.Concat(stored).Concat(plain.Where(pair => !names.Contains(NameOf(pair)))));

        static string[] Pairs(string header) => header.Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

        static string NameOf(string pair) => pair.Split('=', 2)[0];
    }

    /// <summary>
    /// Whether a header must be left out of the archive. In a crawl with a login, that includes cookies, which give the same access as the
    /// password.
    /// </summary>
    public bool IsSecret(string name) =>
        name == "Proxy-Authorization"
        || (settings.HasSecrets && name is "Cookie" or "Set-Cookie")
        || settings.Headers.Any(one => one.Name.Equals(name, StringComparison.OrdinalIgnoreCase));

    private static bool IsCookie(string name) => name.Equals("Cookie", StringComparison.OrdinalIgnoreCase);

    private static bool Applies(string host, SiteCookie cookie, CanonicalUrl url) =>
        (url.Host == host || (cookie.IncludesSubdomains && CookieJar.DomainsOf(url).Contains(host, StringComparer.Ordinal)))
        && (!cookie.IsSecure || url.Scheme == "https")
        && CookieJar.IsBelow(url, cookie.Path);

    private static CanonicalUrl? SiteOf(string text) => CanonicalUrl.TryParse(text, out var url) && url.PathAndQuery is "/" ? url : null;

    private static bool IsText(string value) => !value.Any(static one => one is (< ' ' and not '\t') or > '~');

    private static string? Reject(SiteHeader header) =>
        !HeaderText.IsToken(header.Name) ? "the name of a header must be letters, digits and hyphens, such as X-Api-Key"
        : SiteOf(header.Site) is null ? $"the site of the header {header.Name} must be an origin, such as https://example.org"
        : s_reserved.Contains(header.Name, StringComparer.OrdinalIgnoreCase)
        || header.Name.StartsWith("Content-", StringComparison.OrdinalIgnoreCase)
            ? $"a crawl cannot set the header {header.Name}"
        : header.Value.Length == 0 || !IsText(header.Value) ? $"the value of the header {header.Name} must be printable ASCII"
        : null;

    private static string? Reject(SiteCookie cookie) =>
        cookie.Name.Length == 0 || !IsText(cookie.Name) || cookie.Name.AsSpan().ContainsAny("=;") ? "a cookie needs a name without = and ;"
        : HostOf(cookie.Domain) is null ? $"the domain of the cookie {cookie.Name} must be a host, such as example.org"
        : cookie.Path is not ['/', ..] ? $"the path of the cookie {cookie.Name} must start with a slash"
        : !IsText(cookie.Value) || cookie.Value.Contains(';', StringComparison.Ordinal)
            ? $"the value of the cookie {cookie.Name} must be printable ASCII without a semicolon"
        : null;
}
