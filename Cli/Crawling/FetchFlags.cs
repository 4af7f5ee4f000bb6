using System.CommandLine;
using Wetware.Core;
using Wetware.Core.Files;
using Wetware.Core.Text;
using Wetware.Crawler.Fetch;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>The options of <c>ww crawl</c> that say how each page is fetched and read.</summary>
internal sealed class FetchFlags
{
    /// <summary>
    /// The largest file of root certificates, in bytes. It is twice the cluster's limit for them, because the file may be in UTF-16.
    /// </summary>
    private const int RootsBytesMax = 512 << 10;

    private readonly List<(Option Option, Func<FetchSettings, ParseResult, FetchSettings> Apply)> _flags = [];

    public FetchFlags()
    {
        AddPages();
        AddIdentity();
        AddConnections();
    }

    public void AddTo(Command command) => _flags.ForEach(flag => command.Add(flag.Option));

    /// <summary>Reads the options.</summary>
    /// <param name="parsed">The command line.</param>
    /// <param name="urls">
    /// The start URLs on the command line. The crawl is allowed to reach those on loopback, which it otherwise refuses.
    /// </param>
    /// <param name="hosts">The hosts of <c>--host</c>. The crawl is allowed to reach those on loopback too.</param>
    public FetchSettings Read(ParseResult parsed, IEnumerable<string> urls, IEnumerable<string> hosts)
    {
        var settings = _flags
            .Where(flag => parsed.GetResult(flag.Option) is { Implicit: false })
            .Aggregate(FetchSettings.Default, (before, flag) => flag.Apply(before, parsed));
        return FetchRules.Reject(settings) is { } reason
            ? throw new WetwareOptionsException(reason)
            : settings.AllowingLoopbackOf(urls.Concat(hosts.Select(host => "http://" + host)));
    }

    private static string[] Split(string[] lists) => [.. lists.SelectMany(list => list.Split(',', StringSplitOptions.TrimEntries))];

    private static T Names<T>(string[] lists)
        where T : struct, Enum =>
        Array.Find(Split(lists), name => !Enum.GetNames<T>().Contains(name, StringComparer.OrdinalIgnoreCase)) is { } unknown
            ? throw new FormatException($"'{unknown}' is not one of {string.Join(", ", Enum.GetNames<T>()).ToLowerInvariant()}")
            : Enum.Parse<T>(string.Join(',', lists), ignoreCase: true);

    private void AddPages()
    {
        Add<string[]>(
            "--follow",
            "kinds",
            "Links to follow: pages, alternates (translations, feeds), assets (images, srcset, scripts, styles), forms, or none. "
                + "[default: pages,alternates]",
            (all, value) => all with { Follow = Names<LinkKinds>(value) }
        );
        Add<bool>(
            "--sitemaps",
            null,
            "Also read the sitemaps in robots.txt, or /sitemap.xml. A sitemap or feed can also be a start page.",
            (all, value) => all with { Sitemaps = value }
        );
        Add<string[]>(
            "--type",
            "types",
            "Media types to read, such as text/html,image/*. [default: text, XML and JSON; all with --follow assets]",
            (all, value) => all with { MediaTypes = Split(value) }
        );
        Add<string[]>(
            "--normalize",
            "rules",
            "Differences of URLs to ignore: escapes, query (its order), tracking (utm_*), slash (at the end), sessions. [default: none]",
            (all, value) => all with { Normalize = Names<UrlNormalization>(value) }
        );
        Add<bool>("--archive", null, "Keep requests and responses in the cluster, for 'ww results --format warc'.", (all, value) =>
            all with
            {
                Archive = value,
            }
        );
        Add<string>("--max-body", "size", "Cut a body at this size. The result says so. [default: 16MiB]", (all, value) =>
            all with
            {
                BodyBytesMax = SizeText.Parse<int>(value),
            }
        );
        Add<string>(
            "--max-links",
            "count",
            "Take this many links of a page. The result counts the others. [default: 50000]",
            (all, value) => all with { LinksMax = NumberText.Whole<int>(value) }
        );
    }

    private void AddIdentity()
    {
        Add<string>("--user-agent", "text", $"The User-Agent header. [default: {FetchSettings.Default.UserAgent}]", (all, value) =>
            all with
            {
                UserAgent = value,
            }
        );
        Add<string>(
            "--contact",
            "address",
            "Your URL or e-mail address for the owners of sites. It is added to the user agent.",
            (all, value) => all with { UserAgent = $"{all.UserAgent} (+{value})" }
        );
        Add<string>(
            "--robots-name",
            "token",
            "The crawler's name in robots.txt and X-Robots-Tag. [default: the name in the user agent]",
            (all, value) => all with { RobotsName = value }
        );
        Add<string>(
            "--robots-dialect",
            "rfc9309|google",
            "How robots.txt is read. Google also accepts misspelt lines. [default: rfc9309]",
            (all, value) => all with { RobotsDialect = Names<RobotsDialect>([value]) }
        );
        Add<bool>("--no-cookies", null, "Do not send a host's cookies back to it.", (all, value) => all with { Cookies = !value });
    }

    private void AddConnections()
    {
        Add<string[]>(
            "--allow-network",
            "networks",
            "Allow addresses that are not public: loopback, private, 10.1.0.0/16 or 10.1.2.3:8080. "
                + "[default: only the start pages and hosts that you name on loopback]",
            (all, value) => all with { AllowedNetworks = Split(value) }
        );
        Add<string>("--proxy", "url", "Fetch through this http, https or socks5 proxy.", (all, value) => all with { Proxy = value });
        Add<string>(
            "--site-ca",
            "roots.pem",
            "Trust these root certificates for sites, instead of those of the nodes' machines.",
            (all, value) => all with { TrustedRoots = TextFile.Read(value, RootsBytesMax) + "\n" }
        );
        Add<bool>("--http1", null, "Do not offer HTTP/2.", (all, value) => all with { Http2 = !value });
        Add<string>("--fetch-timeout", "time", "The time for one request with its whole body. [default: 30s]", (all, value) =>
            all with
            {
                Timeout = DurationText.Parse(value, TimeSpan.FromSeconds(1)),
            }
        );
    }

    private void Add<T>(string name, string? helpName, string description, Func<FetchSettings, T, FetchSettings> apply)
    {
        var option = new Option<T>(name) { Description = description, HelpName = helpName };
        option.Validators.Add(result =>
        {
            try
            {
                if (
                    result.Tokens.Count > 0
                    && FetchRules.Reject(apply(FetchSettings.Default with { RobotsName = "any" }, result.GetValueOrDefault<T>()))
                        is { } reason
                )
                {
                    result.AddError($"{name}: {reason}.");
                }
            }
            catch (Exception failure)
                when (failure
                        is FormatException
                            or IOException
                            or UnauthorizedAccessException
                            or ArgumentException
                            or InvalidOperationException
                )
            {
                result.AddError($"{name}: {failure.Message.TrimEnd('.')}.");
            }
        });
        option.Arity = typeof(T).IsArray ? ArgumentArity.OneOrMore : option.Arity;
        _flags.Add((option, (settings, parsed) => apply(settings, parsed.GetValue(option)!)));
    }
}
