using Wetware.Protocol.Crawls;

namespace Wetware.Crawler.Fetch;

/// <summary>The response to one request. Redirects are not followed.</summary>
internal sealed record FetchResponse
{
    /// <summary>Why there is no response or no body.</summary>
    public FetchProblem Problem { get; init; }

    /// <summary>The status; 0 if there was no response.</summary>
    public int Status { get; init; }

    /// <summary>The Location header.</summary>
    public string? Location { get; init; }

    /// <summary>The Content-Type header; for a compressed sitemap, the type of its content.</summary>
    public string? ContentType { get; init; }

    /// <summary>The headers of the response.</summary>
    public ResponseHeaders Headers { get; init; } = ResponseHeaders.None;

    /// <summary>Whether the body is incomplete: it exceeded a limit, or the server seems to have sent only a part of it.</summary>
    public bool IsCut { get; init; }

    /// <summary>What has caused the problem, if more is known than its kind.</summary>
    internal string Cause { get; init; } = "";

    /// <summary>Whether the response set cookies. A URL that was requested before may then answer differently.</summary>
    internal bool ChangedCookies { get; init; }

    /// <summary>
    /// Whether the response set a cookie with a new name. Many sites only renew their existing cookies with each response.
    /// </summary>
    internal bool HasNewCookie { get; init; }

    /// <summary>The Retry-After header in milliseconds; 0 if there is none.</summary>
    public ulong RetryAfterMilliseconds { get; init; }

    /// <summary>The decompressed body.</summary>
    public ReadOnlyMemory<byte> Body { get; init; }

    /// <summary>Whether the response is a redirect.</summary>
    public bool IsRedirect => Problem == FetchProblem.None && Status is 301 or 302 or 303 or 307 or 308;

    /// <summary>The request and the response, if the crawl keeps an archive and has read the body.</summary>
    internal Exchange? Exchange { get; init; }

    /// <summary>
    /// Interprets this response as the answer to a request for robots.txt, and returns the site's rules (RFC 9309, section 2.3.1).
    /// </summary>
    public RobotsRules AsRobots(FetchSettings settings) =>
        this switch
        {
            // These problems affect the whole site. Report them as they are, because they tell the user more than "robots.txt is
            // unreachable".
            { Problem: FetchProblem.AddressForbidden or FetchProblem.TlsFailed or FetchProblem.ProxyFailed } => new RobotsRules(Problem),
            { Problem: FetchProblem.NameUnknown or FetchProblem.ConnectFailed } => new RobotsRules(Problem),
            { Problem: not FetchProblem.None } => RobotsRules.DisallowAll,
            { Status: >= 200 and < 300 } => RobotsParser.Parse(Body.Span, settings.ProductToken, settings.RobotsDialect),
            { Status: >= 300 and < 500 and not 429 } => RobotsRules.AllowAll,
            _ => RobotsRules.DisallowAll,
        };
}
