using System.CommandLine;
using System.CommandLine.Parsing;
using Wetware.Cli.ConsoleIO;
using Wetware.Cli.Parsing;
using Wetware.Cli.Programs;
using Wetware.Core;
using Wetware.Core.Files;
using Wetware.Core.Text;
using Wetware.Crawler;
using Wetware.Host.Services.Crawling;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>The options of a crawl on the command line: its start, its limits and its speed.</summary>
internal sealed class CrawlOptions(LossFlags losses)
{
    /// <summary>The most URLs of a crawl if the command line sets no limit.</summary>
    public const ulong PagesByDefault = 1_000_000;

    /// <summary>
    /// The maximum size of the file of <c>--item-schema</c>, in bytes. It is twice the cluster's limit for a schema, because the file may
    /// be in UTF-16.
    /// </summary>
    private const int SchemaBytesMax = 512 << 10;

    private readonly Argument<string[]> _urls = new("url")
    {
        Description = "Start pages. Only pages of the same hosts are fetched.",
        Arity = ArgumentArity.ZeroOrMore,
    };

    private readonly ListOption _hosts = new("--host")
    {
        Description = "Further host in scope, such as example.org:8080, or * for all. Repeat for several.",
        HelpName = "host",
    };

    private readonly Option<bool> _subdomains = new("--subdomains") { Description = "Follow links to subdomains of the hosts." };

    private readonly Option<ushort[]> _ports = new("--port")
    {
        Description = "Further port at which the hosts are in scope.",
        HelpName = "number",
    };

    private readonly ListOption _schemes = new("--scheme") { Description = "Follow only links with this scheme.", HelpName = "http|https" };

    private readonly Option<string[]> _include = new("--include")
    {
        Description = "Follow only links that match one of these: '/docs/', '*.html' or 're:EXPRESSION'.",
        HelpName = "pattern",
    };

    private readonly Option<string[]> _exclude = new("--exclude")
    {
        Description = "Do not follow links that match one of these.",
        HelpName = "pattern",
    };

    private readonly Option<string[]> _scores = new("--score")
    {
        Description = "Fetch URLs with higher scores first; others have 3. [default: breadth-first]",
        HelpName = "pattern=0..7",
    };

    private readonly ListOption _languages = new("--language")
    {
        Description = "Refuse pages that declare another language than these, such as en.",
        HelpName = "tag",
    };

    private readonly Option<uint?> _depth = new("--depth")
    {
        Description = "Largest number of links between a start page and a page. [default: no limit]",
        HelpName = "links",
    };

    private readonly Option<ulong> _pages = new("--pages")
    {
        Description = "Largest number of distinct URLs; 0 for as many as fit.",
        HelpName = "count",
        DefaultValueFactory = _ => PagesByDefault,
    };

    private readonly Option<ulong> _hostPages = new("--host-pages")
    {
        Description = "Largest number of distinct URLs of one host. [default: no limit]",
        HelpName = "count",
    };

    private readonly Option<bool> _allowTraps = new("--allow-traps")
    {
        Description = "Fetch URLs that look like traps: repeating paths, endless calendars, session ids.",
    };

    private readonly Option<bool> _skipSimilar = new("--skip-similar")
    {
        Description = "Refuse pages with nearly the text of an earlier one, and ignore their links.",
    };

    private readonly Option<uint?> _workers = new("--workers")
    {
        Description = "Pages that each node works on at a time. More can wait for their hosts. [default: 32]",
        HelpName = "count",
    };

    private readonly Option<uint?> _hostRequests = new("--host-requests")
    {
        Description = "Requests of the whole cluster to one host at a time. [default: 16, or a higher --workers]",
        HelpName = "count",
    };

    private readonly Option<string?> _delay = new("--delay")
    {
        Description = "Time between a host's response and the next request, unless robots.txt asks for more. A number is milliseconds.",
        HelpName = "time",
    };

    private readonly Option<double> _delayFactor = new("--delay-factor")
    {
        Description = "Wait at least this many times as long as the host's last response took.",
        HelpName = "factor",
    };

    private readonly Option<string?> _hostWait = new("--host-wait")
    {
        Description =
            "The longest wait for a host that is down or sends Retry-After. [default: 5m if it has answered before; 1h for Retry-After]",
        HelpName = "time",
    };

    private readonly Option<bool> _byDomain = new("--by-domain")
    {
        Description = "Give all hosts of a registrable domain one pace and one budget, and one request at a time.",
    };

    private readonly Option<uint?> _partitions = new("--partitions")
    {
        Description = "Divide the domains over so many placement groups; see 'ww group grow'. [default: 1]",
        HelpName = "count",
    };

    private readonly Option<FileInfo[]> _roms = new("--rom")
    {
        Description = "A WebAssembly program that makes an item of each page. Further ones get the item of the one before.",
        HelpName = "extract.wasm",
    };

    private readonly Option<string?> _schema = new("--item-schema")
    {
        Description = "A JSON Schema that items must satisfy.",
        HelpName = "file",
    };

    private readonly FetchFlags _fetch = new();
    private readonly ExtractFlags _extract = new();
    private readonly AccessFlags _access = new();

    public void AddTo(Command command)
    {
        _urls.Validators.Add(RejectUrls);
        command.Add(_urls);
        _extract.AddTo(command);
        SharedOptions.RefuseBad(_delay, static text => DelayOf(text));
        SharedOptions.RefuseBad(_hostWait, static text => WaitOf(text));
        Option[] rules = [_hosts, _subdomains, _ports, _schemes, _include, _exclude, _scores, _languages, _depth, _pages, _hostPages];
        Option[] others =
        [
            _allowTraps,
            _skipSimilar,
            _workers,
            _hostRequests,
            _delay,
            _delayFactor,
            _hostWait,
            losses.Statuses,
            _byDomain,
            _partitions,
            _roms,
            _schema,
        ];
        Array.ForEach([.. rules, .. others], command.Options.Add);
        _fetch.AddTo(command);
        _access.AddTo(command);
    }

    /// <summary>Reads the options, and the files that they name.</summary>
    /// <param name="parsed">The command line.</param>
    /// <param name="hasList">Whether <c>--urls</c> or <c>--recrawl</c> supplies start URLs besides the arguments.</param>
    /// <exception cref="WetwareOptionsException">An option is invalid.</exception>
    public CrawlRequest Read(ParseResult parsed, bool hasList)
    {
        var roms = new List<ReadOnlyMemory<byte>>();
        foreach (var file in parsed.GetValue(_roms) ?? [])
        {
            roms.Add(RomOptions.Load(file));
        }

        var usual = new CrawlRequest(parsed.GetValue(_urls) ?? []);
        var request = usual with
        {
            Hosts = parsed.GetValue(_hosts) ?? [],
            Subdomains = parsed.GetValue(_subdomains),
            Ports = parsed.GetValue(_ports) ?? [],
            Schemes = parsed.GetValue(_schemes) ?? [],
            Include = parsed.GetValue(_include) ?? [],
            Exclude = parsed.GetValue(_exclude) ?? [],
            Scores = parsed.GetValue(_scores) ?? [],
            Languages = parsed.GetValue(_languages) ?? [],
            PagesMax = parsed.GetValue(_pages),
            HostPagesMax = parsed.GetValue(_hostPages),
            AllowTraps = parsed.GetValue(_allowTraps),
            Partitions = parsed.GetValue(_partitions) ?? 1,
            ByDomain = parsed.GetValue(_byDomain),
            SkipSimilar = parsed.GetValue(_skipSimilar),
            DelayFactor = parsed.GetValue(_delayFactor),
            Fetch = _fetch.Read(parsed, usual.Seeds, parsed.GetValue(_hosts) ?? []),
            DepthMax = parsed.GetValue(_depth) ?? uint.MaxValue,
            WorkersPerNode = parsed.GetValue(_workers) ?? usual.WorkersPerNode,
            HostRequestsMax = parsed.GetValue(_hostRequests) ?? Math.Max(usual.HostRequestsMax, parsed.GetValue(_workers) ?? 0),
            Delay = DelayOf(parsed.GetValue(_delay) ?? "0"),
            HostWait = parsed.GetValue(_hostWait) is { } wait ? WaitOf(wait) : null,
            AcceptedStatuses = losses.ReadStatuses(parsed),
            Rom = roms.FirstOrDefault(),
            ItemFilters = [.. roms.Skip(1)],
            ItemSchema = parsed.GetValue(_schema) is { } path ? ReadSchema(path) : "",
            Extract = _extract.Read(parsed),
        };
        if (request.Extract is { Pages.Count: > 0, Names.Count: 0 } && roms.Count == 0)
        {
            throw new WetwareOptionsException("--extract-on needs --extract, --with or --rom");
        }

        request = _access.Apply(parsed, request, hasList);
        return CrawlRequests.Reject(request) is { } reason ? throw new WetwareOptionsException(reason) : request;
    }

    private static TimeSpan DelayOf(string text)
    {
        try
        {
            return
                DurationText.Parse(text, TimeSpan.FromMilliseconds(1)) is { Ticks: >= 0 } delay
                && delay.Ticks % TimeSpan.TicksPerMillisecond == 0
                ? delay
                : throw new WetwareOptionsException($"must be whole milliseconds, or a time with its unit such as 0.5s, not '{text}'");
        }
        catch (FormatException failure)
        {
            throw new WetwareOptionsException(failure.Message);
        }
    }

    private static TimeSpan WaitOf(string text)
    {
        try
        {
            return DurationText.Parse(text, TimeSpan.FromSeconds(1)) is { Ticks: >= 0 } wait
                ? wait
                : throw new WetwareOptionsException($"must be a time such as 10m, not '{text}'");
        }
        catch (FormatException failure)
        {
            throw new WetwareOptionsException(failure.Message);
        }
    }

    private static string ReadSchema(string path)
    {
        var text = path == "-" ? TextFile.Read(StandardInput.Open(), "the input", SchemaBytesMax) : TextFile.Read(path, SchemaBytesMax);
        return string.IsNullOrWhiteSpace(text)
            ? throw new WetwareOptionsException($"--item-schema {path} is empty; a schema that accepts all is {{}}")
            : text;
    }

    private static void RejectUrls(ArgumentResult result)
    {
        foreach (var token in result.Tokens)
        {
            if (!CanonicalUrl.TryParse(token.Value, out _))
            {
                // A mistyped subcommand, such as "ww crawl sho 1", arrives here as the first URL.
                var hint =
                    token == result.Tokens[0] && token.Value.All(char.IsAsciiLetter) && result.Parent is CommandResult parent
                        ? $", nor a command{Suggestions.AdviceOnCommand(token.Value, parent.Command)}"
                        : $"{UrlList.Hint(token.Value)}.";
                result.AddError($"'{UrlList.WithoutPasswords(token.Value)}' is not an http or https URL{hint}");
            }
        }
    }
}
