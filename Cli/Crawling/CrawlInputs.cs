using System.CommandLine;
using System.Security.Cryptography;
using System.Text;
using Wetware.Crawler.Pages;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>
/// A digest of each input that decides the result of a crawl, to check that a resume or retry continues the same crawl. Digests are
/// computed from parsed values, so another spelling or file name changes nothing. Credentials, request rates and connection settings are
/// left out.
/// </summary>
internal sealed class CrawlInputs
{
    /// <summary>The inputs that a retry may change, because their earlier values can be the reason why pages are missing.</summary>
    private static readonly string[] s_remedies =
    [
        "--retry",
        "login",
        "--max-body",
        "--max-links",
        "--type",
        "--allow-network",
        "--user-agent",
        "--accept-status",
        "--ignore-robots",
        "--allow-traps",
    ];

    private readonly Dictionary<string, string> _digests = [with(StringComparer.Ordinal)];

    /// <summary>
    /// One digest of the whole command line, for comparison with files from releases up to 0.3.3, which stored only this digest.
    /// </summary>
    private readonly string _commandLine;

    /// <param name="parsed">The command line.</param>
    /// <param name="incidental">The command's options that do not change what is crawled, such as the connection options.</param>
    /// <param name="request">The crawl.</param>
    /// <param name="list">The digest of the start URLs from <c>--urls</c>.</param>
    public CrawlInputs(ParseResult parsed, IEnumerable<Option> incidental, CrawlRequest request, string list)
    {
        var given =
            from option in parsed.CommandResult.Command.Options.Except(incidental)
            let result = parsed.GetResult(option)
            where result is { Implicit: false }
            select $"{option.Name}={string.Join('\n', result.Tokens.Select(static token => token.Value))}";
        _commandLine = Hash(string.Join('\0', request.Seeds.Concat(given).Append($"{request.Fetch.Archive} {request.Fetch.Follow}")));
        Add("--urls", list);
        Add("--recrawl", parsed.GetValue<ulong?>("--recrawl"));
        Add("--retry", parsed.GetValue<bool>("--retry"));
        Add("--user-agent", parsed.GetValue<string>("--user-agent"));
        AddScope(request);
        AddItems(request);
        AddReading(request.Fetch);
    }

    /// <summary>The digests as one string without spaces: <c>name=digest</c> pairs, separated by commas.</summary>
    public override string ToString() => string.Join(',', _digests.Select(static one => $"{one.Key}={one.Value}"));

    /// <summary>Names the inputs that differ from those of an earlier run; null if there are none.</summary>
    public string? ChangesFrom(string earlier, bool isRetry)
    {
        if (!earlier.Contains('=', StringComparison.Ordinal))
        {
            return earlier == _commandLine ? null : "the command line";
        }

        var changed = earlier
            .Split(',')
            .Select(static one => one.Split('='))
            .Where(pair => _digests.GetValueOrDefault(pair[0]) != pair[^1] && !(isRetry && s_remedies.Contains(pair[0])))
            .Select(static pair =>
                pair[0] switch
                {
                    "url" => "the start URLs",
                    "login" => "whether it has a login or other headers",
                    var option => option,
                }
            );
        return string.Join(", ", changed) is { Length: > 0 } names ? names : null;
    }

    private static string Hash(string text) => Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    private void Add(string name, object? value) => _digests[name] = Hash(FormattableString.Invariant($"{value}"))[..16];

    private void AddSet<T>(string name, IEnumerable<T> values) =>
        Add(name, string.Join('\0', values.Select(static one => $"{one}").Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)));

    private void AddScope(CrawlRequest request)
    {
        AddSet("url", request.Seeds);
        AddSet("--host", request.Hosts);
        AddSet("--port", request.Ports);
        AddSet("--scheme", request.Schemes);
        AddSet("--include", request.Include);
        AddSet("--exclude", request.Exclude);
        AddSet("--language", request.Languages);
        AddSet("--accept-status", request.AcceptedStatuses);
        Add("--score", string.Join('\0', request.Scores));
        Add("--subdomains", request.Subdomains);
        Add("--depth", request.DepthMax);
        Add("--pages", request.PagesMax);
        Add("--host-pages", request.HostPagesMax);
        Add("--allow-traps", request.AllowTraps);
        Add("--skip-similar", request.SkipSimilar);
        Add("--by-domain", request.ByDomain);
        Add("--partitions", request.Partitions);
        Add("--ignore-robots", request.IgnoreRobots);
        Add("--check-links", request.CheckLinks);
        Add("--check-fragments", request.CheckFragments);
    }

    private void AddItems(CrawlRequest request)
    {
        AddSet("--extract", request.Extract.Fields.Select(static one => $"{one.Name} {one.IsList} {one.Selector.Trim()}"));
        AddSet("--extract-on", request.Extract.Pages);
        Add("--each", request.Extract.Each);
        Add("--with", request.Extract.Parts);
        Add("--favor", request.Extract.Favor);
        Add("--utf8-body", request.Extract.Utf8Body);
        Add(
            "--rom",
            string.Concat(request.ItemFilters.Prepend(request.Rom).Select(static rom => Convert.ToHexString(SHA256.HashData(rom.Span))))
        );
        Add("--item-schema", request.ItemSchema);
    }

    private void AddReading(FetchSettings fetch)
    {
        AddSet("--header", fetch.Headers.Where(Login.ChoosesContent).Select(static one => $"{one.Name.ToLowerInvariant()}:{one.Value}"));

        // Every header counts as a login, except those for content negotiation. This rule must not change, because stored digests depend on
        // it.
        Add("login", fetch.GivenCookies.Count > 0 || !fetch.Headers.All(Login.ChoosesContent));
        AddSet("--type", fetch.MediaTypes);
        AddSet("--allow-network", fetch.AllowedNetworks);
        Add("--follow", fetch.Follow);
        Add("--sitemaps", fetch.Sitemaps);
        Add("--normalize", fetch.Normalize);
        Add("--archive", fetch.Archive);
        Add("--max-body", fetch.BodyBytesMax);
        Add("--max-links", fetch.LinksMax);
        Add("--robots-name", fetch.RobotsName);
        Add("--robots-dialect", fetch.RobotsDialect);
        Add("--no-cookies", fetch.Cookies);
    }
}
