using System.CommandLine;
using System.Runtime.CompilerServices;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Client;
using Wetware.Core;
using Wetware.Crawler;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>
/// The start URLs of <c>ww crawl</c> besides its arguments: those of a list (<c>--urls</c>), and those of an earlier crawl
/// (<c>--recrawl</c>).
/// </summary>
internal sealed class CrawlSources
{
    private readonly Option<string?> _list = new("--urls")
    {
        Description = "A file of start URLs, one a line or in a column of a CSV or TSV file; - for standard input.",
        HelpName = "file",
    };
    private readonly Option<string?> _column = new("--url-column")
    {
        Description = "The column of --urls by its name or number, or 'line' for whole lines. [default: the one with URLs]",
        HelpName = "column",
    };
    private readonly Option<bool> _skip = new("--skip-bad-lines") { Description = "Report and skip the lines of --urls that have no URL." };

    public Option<ulong?> Recrawl { get; } =
        new("--recrawl")
        {
            Description =
                "Also visit every URL of this earlier crawl, and fetch only the pages that have changed. Rows and mirrors are fetched in full.",
            HelpName = "crawl",
        };

    public Option[] Options => [_list, _column, _skip, Recrawl];

    public ulong LinesSkipped { get; private set; }

    public bool HasMore(ParseResult parsed) => parsed.GetValue(_list) is not null || parsed.GetValue(Recrawl) is not null;

    /// <exception cref="WetwareOptionsException">The options do not fit together.</exception>
    public void Check(ParseResult parsed, CrawlRequest request)
    {
        if (request.Seeds.Count == 0 && !HasMore(parsed))
        {
            throw new WetwareOptionsException("a crawl needs a start URL or --urls. Try 'ww crawl --help'.");
        }

        if (parsed.GetValue(_list) is null && (parsed.GetValue(_column) is not null || parsed.GetValue(_skip)))
        {
            throw new WetwareOptionsException("--url-column and --skip-bad-lines need --urls.");
        }
    }

    /// <summary>The URLs of the list; none if there is no list.</summary>
    public async IAsyncEnumerable<CrawlSeed> ReadListAsync(ParseResult parsed, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (parsed.GetValue(_list) is not { } path)
        {
            yield break;
        }

        await using var input = StandardInput.Open(path);
        var list = new UrlList(path is "-" ? "the input" : path, static line => Console.Error.WriteLine($"ww: {line}"))
        {
            Column = parsed.GetValue(_column),
            SkipsBadLines = parsed.GetValue(_skip),
        };
        await foreach (var seed in list.ReadAsync(input, cancellationToken).ConfigureAwait(false))
        {
            yield return seed;
        }

        LinesSkipped = list.Skipped;
    }

    /// <summary>
    /// Starts the crawl, and returns its number. If the output needs the body of each page, a recrawl also fetches the unchanged ones.
    /// </summary>
    public async Task<ulong> StartAsync(
        ParseResult parsed,
        CrawlRequest request,
        IAsyncEnumerable<CrawlSeed> listed,
        bool needsBodies,
        CrawlClient crawls,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        if (!HasMore(parsed))
        {
            return await RequestTimeout
                .WithinAsync(timeout, stop => crawls.StartAsync(request, stop), cancellationToken)
                .ConfigureAwait(false);
        }

        var seeds = request.Seeds.Select(static url => new CrawlSeed(url)).ToAsyncEnumerable().Concat(listed);
        if (parsed.GetValue(Recrawl) is { } earlier)
        {
            // The earlier crawl must be complete. An unchanged page yields no links in a recrawl, so the pages that it links to are known
            // only from the earlier results.
            if (
                await RequestTimeout.WithinAsync(timeout, stop => crawls.StatusAsync(earlier, stop), cancellationToken)
                is not { State: CrawlState.Done }
            )
            {
                throw new CommandException($"crawl {earlier} is not done, so a recrawl would miss pages; crawl without --recrawl");
            }

            // A crawl that needs the bodies fetches every page in full, and so finds all links again. It takes only the start URLs of the
            // earlier crawl, or none if the command names its own. So a page to which nothing links any more is left out.
            var hasOwnStart = request.Seeds.Count > 0 || parsed.GetValue(_list) is not null;

            // The earlier crawl's URLs come first, because only the first occurrence of a URL is used. Crawler traps are left out.
            seeds = RequestTimeout
                .WithinAsync(timeout, stop => crawls.ResultsAsync(earlier, 0, stop), cancellationToken)
                .Where(static result =>
                    CanonicalUrl.TryParse(result.Item.Url, out _) && !result.Item.Error.StartsWith("trap:", StringComparison.Ordinal)
                )
                .Where(static result => result.Item.Error != PageReport.Explain(FetchProblem.Duplicate))
                .Select(static result =>
                    result.Item.Targets.Count == 0
                        ? result.Item.ToSeed()
                        : throw new CommandException("a link check has the URLs of other sites, so it cannot be recrawled")
                )
                .Where(seed => !needsBodies || (!hasOwnStart && seed.Referrer.Length == 0))
                .Select(seed => needsBodies ? seed with { Validators = "" } : seed)
                .Concat(seeds);
        }

        return await crawls.StartWithAsync(request with { Seeds = [] }, seeds, cancellationToken).ConfigureAwait(false);
    }
}
