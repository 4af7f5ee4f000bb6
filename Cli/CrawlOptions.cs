using System.CommandLine;
using System.CommandLine.Parsing;
using Wetware.Crawler;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli;

/// <summary>The options of a crawl on the command line: its start, its limits and its speed.</summary>
internal sealed class CrawlOptions
{
    private readonly Argument<string[]> _urls = new("url")
    {
        Description = "Start pages. Only pages of the same hosts are fetched.",
        Arity = ArgumentArity.OneOrMore,
    };

    private readonly Option<string[]> _hosts = new("--host")
    {
        Description = "Further host in scope, such as example.org:8080. Repeat for several.",
        HelpName = "host",
        DefaultValueFactory = _ => [],
    };

    private readonly Option<uint?> _depth = new("--depth")
    {
        Description = "Largest number of links between a start page and a page. [default: no limit]",
        HelpName = "links",
    };

    private readonly Option<ulong> _pages = new("--pages")
    {
        Description = "Largest number of distinct URLs.",
        HelpName = "count",
        DefaultValueFactory = _ => 1_000_000,
    };

    private readonly Option<uint> _workers = new("--workers")
    {
        Description = "Number of pages that each node fetches at the same time.",
        HelpName = "count",
        DefaultValueFactory = _ => 8,
    };

    private readonly Option<uint> _delay = new("--delay")
    {
        Description = "Milliseconds between two requests of one node to one host, unless robots.txt asks for more.",
        HelpName = "ms",
        DefaultValueFactory = _ => 0,
    };

    private readonly Option<FileInfo?> _rom = new("--rom")
    {
        Description =
            "A WebAssembly program that creates an item from each page. Its standard input is the page after a few "
            + "header lines. Its output is the item.",
        HelpName = "extract.wasm",
    };

    private readonly FetchFlags _fetch = new();

    public void AddTo(Command command)
    {
        _urls.Validators.Add(RejectUrls);
        command.Add(_urls);
        foreach (var option in (Option[])[_hosts, _depth, _pages, _workers, _delay, _rom])
        {
            command.Add(option);
        }

        _fetch.AddTo(command);
    }

    /// <summary>Reads the options, and the program for items if there is one.</summary>
    public async Task<CrawlRequest> ReadAsync(ParseResult parsed, CancellationToken cancellationToken) =>
        new(parsed.GetValue(_urls)!)
        {
            Rom = parsed.GetValue(_rom) is { } file ? await RomOptions.LoadAsync(file, cancellationToken).ConfigureAwait(false) : default,
            Hosts = parsed.GetValue(_hosts)!,
            Fetch = _fetch.Read(parsed, parsed.GetValue(_urls)!, parsed.GetValue(_hosts)!),
            DepthMax = parsed.GetValue(_depth) ?? uint.MaxValue,
            PagesMax = parsed.GetValue(_pages),
            WorkersPerNode = parsed.GetValue(_workers),
            Delay = TimeSpan.FromMilliseconds(parsed.GetValue(_delay)),
        };

    private static void RejectUrls(ArgumentResult result)
    {
        foreach (var token in result.Tokens)
        {
            if (!CanonicalUrl.TryParse(token.Value, out _))
            {
                result.AddError($"'{token.Value}' is not an http or https URL.");
            }
        }
    }
}
