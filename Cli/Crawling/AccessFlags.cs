using System.CommandLine;
using Wetware.Cli.Parsing;
using Wetware.Core;
using Wetware.Core.Files;
using Wetware.Crawler;
using Wetware.Crawler.Fetch;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>
/// The options of <c>ww crawl</c> for sites with a login, and those that switch off robots rules or certificate checks for the user's own
/// site. Error messages never contain a secret.
/// </summary>
internal sealed class AccessFlags
{
    private readonly Option<string[]> _headers = new("--header")
    {
        Description = "A request header for the start site, such as 'X-Api-Key: 123'. Repeat for several.",
        HelpName = "name: value",
    };
    private readonly Option<string[]> _cookies = new("--cookie")
    {
        Description = "Cookies for the start site, such as 'a=1; b=2'.",
        HelpName = "name=value",
    };
    private readonly Option<string?> _file = new("--cookie-file")
    {
        Description = "A cookies.txt, whose cookies go to the hosts in scope that they belong to.",
        HelpName = "file",
    };
    private readonly Option<string?> _user = new("--user")
    {
        Description = "Basic authentication at the start site.",
        HelpName = "name:password",
    };
    private readonly Option<string?> _bearer = new("--bearer") { Description = "A bearer token for the start site.", HelpName = "token" };
    private readonly ListOption _sites = new("--credentials-for")
    {
        Description = "The sites that get --header, --cookie, --user and --bearer, such as https://example.org. [default: the start site]",
        HelpName = "site",
    };
    private readonly ListOption _unverified = new("--no-verify")
    {
        Description = "Do not check the certificate of this host. For your own sites.",
        HelpName = "host",
    };
    private readonly Option<bool> _ignoreRobots = new("--ignore-robots")
    {
        Description = "Ignore robots.txt, nofollow, noindex and noarchive. For your own sites.",
    };

    public void AddTo(Command command)
    {
        Array.ForEach<Option>([_headers, _cookies, _file, _user, _bearer, _sites, _unverified, _ignoreRobots], command.Options.Add);
        Conflicts.Refuse(command, _user, _bearer);
    }

    /// <summary>Adds the options to a request, and moves the credentials out of its start URLs.</summary>
    /// <param name="parsed">The command line.</param>
    /// <param name="request">The request.</param>
    /// <param name="hasList">Whether <c>--urls</c> or <c>--recrawl</c> supplies more start URLs than the request has.</param>
    /// <exception cref="WetwareOptionsException">An option is invalid.</exception>
    public CrawlRequest Apply(ParseResult parsed, CrawlRequest request, bool hasList)
    {
        var seeds = request.Seeds.Select(UrlOf).ToArray();
        var headers = ReadHeaders(parsed);
        string[] named = [.. (parsed.GetValue(_sites) ?? []).SelectMany(OriginsOf)];
        var sites = named.Length > 0 ? named : [.. seeds.Select(static url => url.Origin).Distinct(StringComparer.Ordinal)];
        if (
            headers.Count > 0
                ? named.Length == 0 && seeds.DistinctBy(static url => url.Authority, StringComparer.Ordinal).Count() != 1
                : named.Length > 0
        )
        {
            throw new WetwareOptionsException(
                headers.Count > 0
                    ? "headers, cookies and credentials go to one site; with several start sites or --urls, name it with --credentials-for"
                    : "--credentials-for needs --header, --cookie, --user or --bearer"
            );
        }

        // Drop an https site that is also listed with http. Headers for the http origin are sent over https too, so the site would get each
        // header twice.
        sites =
        [
            .. sites.Where(site =>
                !(
                    site.StartsWith("https:", StringComparison.Ordinal)
                    && UrlOf(site).Port == 443
                    && sites.Contains("http://" + UrlOf(site).Host, StringComparer.Ordinal)
                )
            ),
        ];
        var fetch = request.Fetch with
        {
            Headers = [.. from site in sites from header in headers select header with { Site = site }],
            GivenCookies = parsed.GetValue(_file) is { } path ? ReadCookies(path, request, hasList) : [],
            UnverifiedHosts =
            [
                .. (parsed.GetValue(_unverified) ?? []).Select(static host =>
                    CanonicalUrl.TryParse(UrlListLayout.HasScheme(host) ? host : "https://" + host, out var url) ? url.Host : host
                ),
            ],
            IgnoreRobotsTags = parsed.GetValue(_ignoreRobots),
        };
        return request with
        {
            Seeds = [.. seeds.Select(static url => url.Text)],
            Fetch = fetch.WithCredentialsOf(request.Seeds),
            IgnoreRobots = parsed.GetValue(_ignoreRobots),
        };
    }

    private static CanonicalUrl UrlOf(string text) =>
        CanonicalUrl.TryParse(text, out var url)
            ? url
            : throw new WetwareOptionsException($"'{UrlList.WithoutPasswords(text)}' is not a site, such as https://example.org");

    /// <summary>
    /// The origins that get the credentials for a site. Without a scheme, that is https alone, so that no secret is sent in the clear. If a
    /// site without a scheme names a port other than 443, both its http and its https origin get them.
    /// </summary>
    private static string[] OriginsOf(string site) =>
        UrlListLayout.HasScheme(site) ? [UrlOf(site).Origin]
        : UrlOf("https://" + site) is { Port: 443 } secure ? [secure.Origin]
        : [UrlOf("http://" + site).Origin, UrlOf("https://" + site).Origin];

    /// <summary>
    /// Reads a cookie file, and keeps only the cookies that the crawl can need. A browser's file has the logins of all its sites, which
    /// must not be sent to the cluster.
    /// </summary>
    private static SiteCookie[] ReadCookies(string path, CrawlRequest request, bool hasList)
    {
        var hosts = request
            .Seeds.Concat(request.Hosts.Select(static host => "http://" + host))
            .Select(static text => CanonicalUrl.TryParse(text, out var url) ? url.Host : "")
            .ToArray();
        var takesAll = hasList || request.Hosts.Contains("*", StringComparer.Ordinal);
        SiteCookie[] cookies =
        [
            .. CookieFile
                .Read(TextFile.Read(path, CookieFile.BytesMax), path, TimeProvider.System.GetUtcNow())
                .Where(cookie => takesAll || Array.Exists(hosts, host => IsWithin(host, cookie.Domain) || IsWithin(cookie.Domain, host))),
        ];
        return cookies.Length > 0
            ? cookies
            : throw new WetwareOptionsException($"{path} has no cookie for the hosts of this crawl, or all have expired");

        static bool IsWithin(string host, string domain) => ("." + host).EndsWith("." + domain, StringComparison.OrdinalIgnoreCase);
    }

    private List<SiteHeader> ReadHeaders(ParseResult parsed) =>
        [
            .. (parsed.GetValue(_headers) ?? []).Select(static text =>
                text.IndexOfAny([':', '=']) is > 0 and var at
                    ? new SiteHeader("", text[..at].Trim(), text[(at + 1)..].Trim())
                    : throw new WetwareOptionsException("--header must have the form 'Name: value'")
            ),
            .. (parsed.GetValue(_cookies) ?? []).Select(static text =>
                text.IndexOf('=', StringComparison.Ordinal) > 0
                    ? new SiteHeader("", "Cookie", text.Trim())
                    : throw new WetwareOptionsException("--cookie must have the form 'name=value'; for a cookies.txt, give --cookie-file")
            ),
            .. parsed.GetValue(_user)?.Split(':', 2) switch
            {
                null => [],
                [var name, var password] => new[] { SiteHeader.Basic("", name, password) },
                _ => throw new WetwareOptionsException("--user must have the form name:password"),
            },
            .. parsed.GetValue(_bearer)?.Trim() switch
            {
                null => [],
                "" => throw new WetwareOptionsException("--bearer is empty"),
                var token => new[]
                {
                    SiteHeader.Bearer("", token.StartsWith("Bearer ", StringComparison.Ordinal) ? token["Bearer ".Length..] : token),
                },
            },
        ];
}
