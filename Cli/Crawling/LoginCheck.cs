using Wetware.Crawler;
using Wetware.Crawler.Pages;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>
/// Decides whether denied requests mean forbidden pages or an expired login, which many sites answer with the same status. The number of
/// denials does not tell: a login may expire just before the last page, and a whole section may be forbidden. So the check probes the site:
/// it requests some pages again that the crawl has fetched successfully. If one of them is denied, or none gives a page, the login has
/// expired.
/// </summary>
internal sealed class LoginCheck(CrawlRequest request)
{
    /// <summary>The maximum number of fetched pages that are remembered as candidates for probes. Later pages are only counted.</summary>
    private const int CandidatesMax = 100_000;

    /// <summary>
    /// The size of each of two samples: one of the fetched pages, and one of the denied URLs. The sampled pages are probed. So are, for
    /// each sampled denied URL, the two fetched pages with the most similar URLs. One probe is not enough, because that page may be public.
    /// </summary>
    private const int SampleMax = 4;

    private readonly bool _hasLogin = Login.IsGiven(request.Fetch);
    private readonly List<string> _candidates = [];
    private readonly List<PageItem> _denied = [];
    private long _pages;

    /// <summary>
    /// The results of the denied requests. The check decides whether they are forbidden pages or were caused by an expired login.
    /// </summary>
    public IReadOnlyList<PageItem> Denied => _denied;

    /// <summary>Whether a result may show a lost login. Laravel answers an expired session with 419, and IIS with 440.</summary>
    public bool IsDenied(PageItem item) =>
        _hasLogin
        && item is { Outcome: PageOutcome.Failed, Status: 403 or 419 or 440 }
        && PageReport.ProblemOf(item) == FetchProblem.None
        && !request.AcceptedStatuses.Contains((ushort)item.Status);

    /// <summary>Records a final result. Returns true if it is a denial, whose classification is deferred until the check has run.</summary>
    public bool Holds(PageItem item)
    {
        if (IsDenied(item))
        {
            _denied.Add(item);
            return true;
        }

        if (_hasLogin && item.Outcome is PageOutcome.Page or PageOutcome.Unchanged && ++_pages <= CandidatesMax)
        {
            _candidates.Add(item.FinalUrl);
        }

        return false;
    }

    public async Task<bool> IsLostAsync(CrawlWatch watch, CancellationToken stop)
    {
        if (_denied.Count == 0)
        {
            return false;
        }

        // More denials than pages suggest a login that never worked. Probes would miss that, because they would all be public pages.
        if (_denied.Count > _pages)
        {
            return true;
        }

        var results = await ProbeAsync(watch, stop).ConfigureAwait(false);
        return !results.Exists(static one => one.Outcome == PageOutcome.Page)
            || results.Exists(one => IsDenied(one) || one.Status == 401 || PageReport.ProblemOf(one) == FetchProblem.SignIn);
    }

    /// <summary>The first item, the last, and some at equal distances between them.</summary>
    private static IEnumerable<T> Sample<T>(List<T> all) =>
        Enumerable.Range(0, SampleMax).Select(i => all[(int)(i * (all.Count - 1L) / (SampleMax - 1))]);

    private async Task<List<PageItem>> ProbeAsync(CrawlWatch watch, CancellationToken stop)
    {
        var probes = Sample(_denied)
            .SelectMany(denied => _candidates.OrderBy(url => url.AsSpan().CommonPrefixLength(denied.FinalUrl)).TakeLast(2))
            .Concat(Sample(_candidates));
        var plain = request with
        {
            Seeds = [.. probes.Distinct(StringComparer.Ordinal)],
            DepthMax = 0,
            Extract = new(),
            Rom = default,
            ItemFilters = [],
            ItemSchema = "",
            Fetch = request.Fetch with { Archive = false, Sitemaps = false, Follow = LinkKinds.Pages },
        };
        await Console
            .Error.WriteLineAsync($"pages to request again, to check the login: {plain.Seeds.Count}", CancellationToken.None)
            .ConfigureAwait(false);
        var results = new List<PageItem>();
        var id = await watch.Crawls.StartAsync(plain, stop).ConfigureAwait(false);
        await watch.FollowAsync(id, results.Add, stop).ConfigureAwait(false);
        await watch.Crawls.DeleteAsync(id, stop).ConfigureAwait(false);
        return results;
    }
}
