using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Client;
using Wetware.Crawler;
using Wetware.Crawler.Fetch;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>
/// Counts everything that a crawl has skipped, truncated or refused, by reason. With each reason, it names the option that controls it.
/// </summary>
internal sealed class CrawlGaps
{
    /// <summary>
    /// The most results that the summary reads in addition to those already counted. Reading this many takes some seconds. The rest are
    /// reported as unread.
    /// </summary>
    private const int ResultsMax = 1_000_000;

    /// <summary>
    /// The most distinct reasons that are counted separately, because some reasons contain text from sites or extraction programs, and so
    /// can vary without limit. Further reasons share one line.
    /// </summary>
    private const int ReasonsMax = 50;

    private static readonly Dictionary<string, string> s_options = new(StringComparer.Ordinal)
    {
        [PageReport.Explain(FetchProblem.RobotsDisallow)] = "--ignore-robots",
        [PageReport.Explain(FetchProblem.RobotsUnreachable)] = "--ignore-robots",
        [PageReport.Explain(FetchProblem.OutOfScope)] = "--host, --include",
        [PageReport.Explain(FetchProblem.ContentTypeUnwanted)] = "--type",
        [PageReport.Explain(FetchProblem.Timeout)] = "--fetch-timeout",
        [PageReport.Explain(FetchProblem.AddressForbidden)] = "--allow-network",
        [PageReport.Explain(FetchProblem.ProxyFailed)] = "--proxy",
        [PageReport.Explain(FetchProblem.SignIn)] = "--cookie, --cookie-file",
        [PageReport.Explain(FetchProblem.HostDown)] = "--host-wait",
        [PageReport.Explain(FetchProblem.Challenge)] = "--delay, --host-wait",
        ["status 401"] = "--user, --bearer, --cookie",
        ["status 403"] = "--cookie, --header, --user-agent",
        ["status 429"] = "--delay",
        ["language not wanted"] = "--language",
        ["trap: nearly the same as another page"] = "--skip-similar",
        [PageReport.NoIndex] = "--ignore-robots",
        [SelectorProcessor.BodyCut] = "--max-body",
    };

    private readonly Dictionary<(string Reason, string Option), ulong> _counts = [];

    /// <summary>The number of rows, and for each field the number of rows that have a value in it.</summary>
    public FieldCounts Fields { get; } = new();

    public ulong Results { get; private set; }

    /// <summary>The counts, the largest first.</summary>
    public IEnumerable<(ulong Count, string Reason, string Option)> All =>
        from one in _counts
        orderby one.Value descending, one.Key.Reason
        select (one.Value, one.Key.Reason, one.Key.Option);

    public IEnumerable<string> Lines =>
        All.Select(static one => $"{one.Count, 9}  {Printable.Of(one.Reason)}{(one.Option.Length > 0 ? $" ({one.Option})" : "")}")
            .Concat(Fields.Lines);

    /// <summary>Reads and counts the results that were not counted yet, and adds the counts that only the crawl's status has.</summary>
    public async Task CompleteAsync(CrawlClient crawls, CrawlStatus status, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (Results < status.Results)
        {
            var rest = RequestTimeout.WithinAsync(timeout, stop => crawls.ResultsAsync(status.Id, Results, stop), cancellationToken);
            await foreach (var (_, item) in rest.Take(ResultsMax).ConfigureAwait(false))
            {
                Take(item);
            }
        }

        Add(status.Results - Math.Min(Results, status.Results), "further results that this summary has not read", "");
        Add(status.OverBudget, "links over the limit of pages", "--pages, --host-pages");
        Add(status.Fields.Count > 0 && Fields.Rows == 0 ? status.Pages : 0, "pages, and none has an item", "--each, --extract-on");
        foreach (var name in status.Fields.Where(name => Fields.Values.GetValueOrDefault(name) == 0))
        {
            Add(Fields.Rows, $"items, and none has a value for '{name}'", "--extract, --with");
        }
    }

    /// <summary>Counts one result, and everything that it reports as skipped, truncated or refused.</summary>
    public void Take(PageItem item)
    {
        Results++;
        Fields.Take(item);
        Add(item.Error.Length > 0 ? 1u : 0, item.Outcome == PageOutcome.Failed ? "URLs failed" : "URLs refused", item.Error, item);
        Add(item.ExtractError.Length > 0 ? 1u : 0, "pages with an item error", item.ExtractError, item);
        Add(item.NoFollow ? 1u : 0, "pages say nofollow, so their links were not followed", "--ignore-robots");
        Add(item is { NoIndex: true, ExtractError: "" } ? 1u : 0, "pages say noindex, so they have no title", "--ignore-robots");
        Add(item.NoArchive ? 1u : 0, "pages say noarchive, so no archive or mirror has them", "--ignore-robots");
        Add(item.IsBodyCut ? 1u : 0, "bodies were cut", "--max-body");
        Add(item.LinksCut, "links over the limit of their page", "--max-links");
        Add(item.Skipped.OutOfScope, "links to other hosts", "--host, --subdomains");
        Add(item.Skipped.Filtered, "links ruled out by a filter", "--include, --exclude, --scheme");
        Add(item.Skipped.TooDeep, "links beyond the depth", "--depth");
        Add(item.Skipped.NoFollow, "links with rel=nofollow", "--ignore-robots");
        Add(item.Skipped.SignOut, "sign-out links, which would end the login", "");
        Add(item.Skipped.Invalid, "links that are no valid URLs, or too long", "");
        Add(item.Skipped.Sitemaps, "sitemaps beyond the limits of their number and nesting", "");
    }

    public void Add(ulong count, string reason, string option)
    {
        if (count > 0)
        {
            _counts[(reason, option)] = _counts.GetValueOrDefault((reason, option)) + count;
        }
    }

    private void Add(ulong count, string what, string error, PageItem item)
    {
        if (count > 0)
        {
            error = error.StartsWith("trap: nearly", StringComparison.Ordinal) ? "trap: nearly the same as another page" : error;
            var option = s_options.GetValueOrDefault(
                error,
                item.Error.StartsWith("trap:", StringComparison.Ordinal)
                    ? "--allow-traps"
                    : s_options.GetValueOrDefault(PageReport.Explain(PageReport.ProblemOf(item)), "")
            );
            var hasRoom = _counts.Count < ReasonsMax || _counts.ContainsKey(($"{what}: {error}", option));
            Add(count, $"{what}: {(hasRoom ? error : "other reasons")}", hasRoom ? option : "");
        }
    }
}
