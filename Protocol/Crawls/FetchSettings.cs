namespace Wetware.Protocol.Crawls;

/// <summary>How a crawl fetches and reads each page. See docs/reference/crawler.md.</summary>
public sealed record FetchSettings
{
    /// <summary>The defaults.</summary>
    public static FetchSettings Default { get; } = new();

    /// <summary>The User-Agent header. It should tell a site's owner how to reach you.</summary>
    public string UserAgent { get; init; } = "wetware/" + typeof(FetchSettings).Assembly.GetName().Version!.ToString(3);

    /// <summary>The crawler's name in robots.txt, X-Robots-Tag and meta elements; empty for the name in the user agent.</summary>
    public string RobotsName { get; init; } = "";

    /// <summary>
    /// The crawler's effective name for robots rules. "mybot/1.0" and "Mozilla/5.0 (compatible; mybot/1.0)" both give "mybot".
    /// </summary>
    public string ProductToken => RobotsName.Length > 0 ? RobotsName : TokenOf(UserAgent.Split("compatible;")[^1].TrimStart());

    /// <summary>How robots.txt is read.</summary>
    public RobotsDialect RobotsDialect { get; init; }

    /// <summary>
    /// The maximum size of a response body in bytes, both before and after decompression. A longer body is truncated, and its result says
    /// so.
    /// </summary>
    public int BodyBytesMax { get; init; } = 16 << 20;

    /// <summary>
    /// The most distinct links of a page; by default as many as a full sitemap has. Further links are dropped, and the result counts them.
    /// </summary>
    public int LinksMax { get; init; } = 50_000;

    /// <summary>The timeout of one request, from the DNS lookup to the last byte of the body.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The media types to read, such as "application/pdf", "image/*" or "*/*". Empty for text, XML, feeds and JSON, or for all types if
    /// the crawl follows assets.
    /// </summary>
    public IReadOnlyList<string> MediaTypes { get; init; } = [];

    /// <summary>The links to follow.</summary>
    public LinkKinds Follow { get; init; } = LinkKinds.Pages | LinkKinds.Alternates;

    /// <summary>The differences between URLs to ignore.</summary>
    public UrlNormalization Normalize { get; init; }

    /// <summary>Whether to read the sitemaps in the robots.txt of each start page's site, or its /sitemap.xml if there are none.</summary>
    public bool Sitemaps { get; init; }

    /// <summary>Whether the cluster keeps requests and responses as WARC records, until the crawl is deleted.</summary>
    public bool Archive { get; init; }

    /// <summary>Whether a node sends a host's cookies back to it.</summary>
    public bool Cookies { get; init; } = true;

    /// <summary>Whether HTTP/2 is offered to https servers.</summary>
    public bool Http2 { get; init; } = true;

    /// <summary>The URL of an http, https or socks5 proxy, with user and password if it needs them; empty for no proxy.</summary>
    public string Proxy { get; init; } = "";

    /// <summary>
    /// Addresses that are not public and may be fetched: "loopback", "private", a network such as "10.1.0.0/16", an address, or an address
    /// with a port. All other non-public addresses are refused, even those of start pages.
    /// </summary>
    public IReadOnlyList<string> AllowedNetworks { get; init; } = [];

    /// <summary>Root certificates in PEM, which are trusted instead of the operating system's; empty for the system's.</summary>
    public string TrustedRoots { get; init; } = "";

    /// <summary>
    /// Headers and credentials, each for one site. The cluster keeps them until the crawl ends.
    /// </summary>
    public IReadOnlyList<SiteHeader> Headers { get; init; } = [];

    /// <summary>The cookies with which the crawl begins. The cluster keeps them until the crawl ends.</summary>
    public IReadOnlyList<SiteCookie> GivenCookies { get; init; } = [];

    /// <summary>Hosts whose certificates are not checked. Use it for your own sites only.</summary>
    public IReadOnlyList<string> UnverifiedHosts { get; init; } = [];

    /// <summary>Whether to ignore nofollow, noindex and noarchive. Use it for your own sites only.</summary>
    public bool IgnoreRobotsTags { get; init; }

    internal bool HasSecrets => Headers.Count + GivenCookies.Count > 0;

    /// <summary>The letters, hyphens and underscores at the start of a name (RFC 9309, section 2.2.1).</summary>
    internal static string TokenOf(string agent) => string.Concat(agent.TakeWhile(one => char.IsAsciiLetter(one) || one is '-' or '_'));
}
