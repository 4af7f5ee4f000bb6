namespace Wetware.Crawler;

/// <summary>
/// Why the fetch of a URL returned no page. An HTTP error status alone is not one of these problems: the value is then <c>None</c>, and the
/// status gives the reason.
/// </summary>
public enum FetchProblem
{
    /// <summary>No problem.</summary>
    None = 0,

    /// <summary>The robots.txt forbids the URL.</summary>
    RobotsDisallow = 1,

    /// <summary>The server failed to deliver the robots.txt. Until it does, the whole site is forbidden.</summary>
    RobotsUnreachable = 2,

    /// <summary>A redirect leads out of the crawl's scope.</summary>
    OutOfScope = 3,

    /// <summary>A redirect leads back to where it came from.</summary>
    RedirectLoop = 4,

    /// <summary>More redirects than the crawl follows.</summary>
    RedirectsTooMany = 5,

    /// <summary>A redirect without a valid target.</summary>
    RedirectBroken = 6,

    /// <summary>The crawl does not read this content type.</summary>
    ContentTypeUnwanted = 7,

    /// <summary>The headers exceed their limits.</summary>
    TooLarge = 8,

    /// <summary>The response was not complete in time.</summary>
    Timeout = 9,

    /// <summary>The connection was refused or failed.</summary>
    ConnectFailed = 10,

    /// <summary>The host name could not be resolved.</summary>
    NameUnknown = 11,

    /// <summary>The TLS handshake failed.</summary>
    TlsFailed = 12,

    /// <summary>The connection broke, or the response was not valid HTTP.</summary>
    ProtocolBroken = 13,

    /// <summary>A message in the crawl's URL queue cannot be decoded.</summary>
    TaskBroken = 14,

    /// <summary>The host's address is not public, and the crawl does not allow it.</summary>
    AddressForbidden = 15,

    /// <summary>The body cannot be decoded as its Content-Encoding says.</summary>
    CodingBroken = 16,

    /// <summary>The proxy is unreachable, or refused the request.</summary>
    ProxyFailed = 17,

    /// <summary>A redirect leads to a page for which the crawl stores another result, so the page is not fetched again.</summary>
    RedirectKnown = 18,

    /// <summary>A redirect from another URL reached this page earlier, and that URL's result reports it.</summary>
    Duplicate = 19,

    /// <summary>The host was unavailable for longer than the crawl waits.</summary>
    HostDown = 20,

    /// <summary>A crawl with a login was redirected to a sign-in page.</summary>
    SignIn = 21,

    /// <summary>A redirect leads to a sign-out URL. It is not followed, because that would end the crawl's login.</summary>
    SignOut = 22,

    /// <summary>The response declares that it is a bot challenge, such as a CAPTCHA, instead of the page.</summary>
    Challenge = 23,

    /// <summary>The server has accepted the request with status 202, and has not sent the page.</summary>
    NotReady = 24,
}
