using Wetware.Core;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler;

/// <summary>The rules of a crawl: which URLs it fetches, and which first. Safe for concurrent use.</summary>
internal sealed class CrawlScope
{
    /// <summary>
    /// The score of a URL that matches no score rule. A score is a priority from 0 to 7, and higher scores are fetched first.
    /// </summary>
    public const byte ScoreDefault = 3;

    private readonly CrawlRequest _request;
    private readonly HashSet<string> _authorities;
    private readonly HashSet<string> _names;
    private readonly bool _isEveryHost;
    private readonly UrlPattern[] _include;
    private readonly UrlPattern[] _exclude;
    private readonly UrlPattern[] _extract;
    private readonly (UrlPattern Pattern, byte Score)[] _scores;

    /// <param name="request">The rules.</param>
    /// <param name="authorities">The hosts and ports of the start URLs.</param>
    /// <exception cref="FormatException">A rule is invalid.</exception>
    public CrawlScope(CrawlRequest request, IEnumerable<string> authorities)
    {
        if (request.Include.Count + request.Exclude.Count + request.Scores.Count + request.Extract.Pages.Count > CrawlLimits.PatternsMax)
        {
            throw new FormatException($"a crawl has at most {CrawlLimits.PatternsMax} patterns");
        }

        var patterns = request.Include.Concat(request.Exclude).Concat(request.Scores).Concat(request.Extract.Pages);
        if (patterns.Count(static text => text.StartsWith(UrlPattern.RegexPrefix, StringComparison.Ordinal)) > CrawlLimits.ExpressionsMax)
        {
            throw new FormatException($"a crawl has at most {CrawlLimits.ExpressionsMax} regular expressions; join some with |");
        }

        if (request.Schemes.FirstOrDefault(static scheme => scheme is not ("http" or "https")) is { } unknown)
        {
            throw new FormatException($"the scheme '{unknown}' is neither http nor https");
        }

        if (
            request.Languages.FirstOrDefault(static tag =>
                tag.Length == 0 || !tag.All(static one => char.IsAsciiLetterOrDigit(one) || one == '-')
            ) is
            { } odd
        )
        {
            throw new FormatException($"'{odd}' is not one language tag, such as en or de-CH");
        }

        _request = request;
        _isEveryHost = request.Hosts.Contains("*", StringComparer.Ordinal);
        _authorities = new(
            authorities.Concat(request.Hosts.Where(static host => host != "*").SelectMany(ReadHost)),
            StringComparer.Ordinal
        );
        _names = new(request.Ports.Count == 0 ? [] : _authorities.Select(WithoutPort), StringComparer.Ordinal);
        _include = [.. request.Include.Select(static text => new UrlPattern(text))];
        _exclude = [.. request.Exclude.Select(static text => new UrlPattern(text))];
        _extract = [.. request.Extract.Pages.Select(static text => new UrlPattern(text))];
        _scores = [.. request.Scores.Select(ReadScore)];
    }

    /// <summary>Whether to follow a link or a redirect. The redirects of a start URL need not match an include pattern.</summary>
    /// <param name="url">Its target.</param>
    /// <param name="depth">The depth that the target would have.</param>
    /// <param name="site">
    /// A host and port that the crawl has reached, such as that of the linking page. A target on this host is also in scope if the host
    /// differs from one in the scope only by "www.".
    /// </param>
    public LinkVerdict Judge(CanonicalUrl url, uint depth, string site = "") =>
        !HasHostOf(url) && !(url.Authority == site && IsTwin(site)) ? LinkVerdict.OutOfScope
        : IsFiltered(url, depth) ? LinkVerdict.Filtered
        : depth > _request.DepthMax ? LinkVerdict.TooDeep
        : LinkVerdict.Follow;

    /// <summary>
    /// Whether to fetch an asset that a page needs. The asset is judged like a start URL: the allowed hosts and the exclusions apply, but
    /// not the include patterns or the depth limit.
    /// </summary>
    public LinkVerdict JudgeRequisite(CanonicalUrl url, string site) => Judge(url, depth: 0, site);

    /// <summary>Whether a URL passes the depth limit and the filters. Its host is not checked.</summary>
    public bool Permits(CanonicalUrl url, uint depth) => depth <= _request.DepthMax && !IsFiltered(url, depth);

    public bool Excludes(CanonicalUrl url) =>
        (_request.Schemes.Count > 0 && !_request.Schemes.Contains(url.Scheme, StringComparer.Ordinal)) || Matches(_exclude, url);

    /// <summary>Whether items are to be extracted from the page at a URL.</summary>
    public bool Extracts(CanonicalUrl url) => _extract.Length == 0 || Matches(_extract, url);

    public byte ScoreOf(CanonicalUrl url)
    {
        foreach (var (pattern, score) in _scores)
        {
            if (pattern.Matches(url))
            {
                Invariant.Check(score <= Protocol.Queues.QueueLimits.PriorityMax);
                return score;
            }
        }

        return ScoreDefault;
    }

    /// <summary>
    /// Whether one of a page's languages is wanted (basic filtering of RFC 4647). A page that declares no language is wanted.
    /// </summary>
    public bool Wants(string languages) =>
        _request.Languages.Count == 0
        || languages.Length == 0
        || languages
            .Replace('_', '-')
            .Split(',', StringSplitOptions.TrimEntries)
            .Any(tag => _request.Languages.Any(wanted => (tag + "-").StartsWith(wanted + "-", StringComparison.OrdinalIgnoreCase)));

    private static bool Matches(UrlPattern[] patterns, CanonicalUrl url)
    {
        foreach (var pattern in patterns)
        {
            if (pattern.Matches(url))
            {
                return true;
            }
        }

        return false;
    }

    // Parses a host, and returns its authority for http and for https. The two can differ, because an authority omits its scheme's default
    // port.
    private static string[] ReadHost(string host) =>
        !host.AsSpan().ContainsAny('*', ',')
        && CanonicalUrl.TryParse("http://" + host, out var plain)
        && CanonicalUrl.TryParse("https://" + host, out var secure)
        && plain.PathAndQuery.Length == 1
            ? [plain.Authority, secure.Authority]
            : throw new FormatException($"'{host}' is not a host, such as example.org or example.org:8080");

    private static (UrlPattern, byte) ReadScore(string rule) =>
        rule is [.. var pattern, '=', >= '0' and <= '7' and var digit]
            ? (new UrlPattern(pattern), (byte)(digit - '0'))
            : throw new FormatException($"'{rule}' is not a pattern with a score from 0 to 7, such as '/news/*=7'");

    private static string WithoutPort(string authority) =>
        authority.LastIndexOf(':') is var colon && colon > authority.LastIndexOf(']') ? authority[..colon] : authority;

    private bool IsFiltered(CanonicalUrl url, uint depth) => Excludes(url) || (_include.Length > 0 && depth > 0 && !Matches(_include, url));

    private bool HasHostOf(CanonicalUrl url) =>
        _isEveryHost || Covers(_authorities, url.Authority) || (_request.Ports.Contains((ushort)url.Port) && Covers(_names, url.Host));

    private bool IsTwin(string authority) =>
        _authorities.Contains(authority.StartsWith("www.", StringComparison.Ordinal) ? authority["www.".Length..] : "www." + authority);

    private bool Covers(HashSet<string> hosts, ReadOnlySpan<char> host)
    {
        var lookup = hosts.GetAlternateLookup<ReadOnlySpan<char>>();
        while (!lookup.Contains(host))
        {
            var dot = _request.Subdomains ? host.IndexOf('.') : -1;
            if (dot < 0)
            {
                return false;
            }

            host = host[(dot + 1)..];
        }

        return true;
    }
}
