using Wetware.Crawler;
using Wetware.Crawler.Fetch;
using Wetware.Crawler.Pages;
using Wetware.Crawler.Scraping;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>
/// Classifies why a URL is missing from the output or is incomplete in it, from its result alone. Invariant: only the harmless reasons are
/// listed here. Any other reason, including one that a later release adds, loses the URL.
/// </summary>
internal sealed class MissingRows(CrawlRequest request)
{
    private readonly CrawlScope _scope = new(request, []);
    private readonly bool _hasFields = request.Extract.Names.Count > 0;

    /// <summary>A result does not say that its URL is a sitemap, so the file extension decides.</summary>
    public static bool IsSitemap(string url) =>
        url.Split('?')[0] is var path
        && (path.EndsWith(".xml", StringComparison.Ordinal) || path.EndsWith(".xml.gz", StringComparison.Ordinal));

    /// <summary>Returns the URL's entry for the list of missing URLs; null if it needs none.</summary>
    public MissingUrl? Judge(PageItem item) =>
        item.Outcome is PageOutcome.Failed or PageOutcome.Refused ? JudgeError(item) : JudgeGaps(item) ?? JudgeItems(item);

    /// <summary>Whether the user wants rows of a URL: it matches <c>--extract-on</c>, or that option is not given.</summary>
    public bool Extracts(string url) => !CanonicalUrl.TryParse(url, out var parsed) || _scope.Extracts(parsed);

    /// <summary>Whether the user has given <c>--extract-on</c> patterns, and the URL matches one.</summary>
    public bool IsNamed(string url) => request.Extract.Pages.Count > 0 && Extracts(url);

    private MissingUrl? JudgeError(PageItem item)
    {
        var entry = new MissingUrl(item, KindOf(item), item.FinalUrl == item.Url ? item.Error : $"{item.Error}, at {item.FinalUrl}");
        return _hasFields || item.Outcome == PageOutcome.Failed || entry.IsLost ? entry : null;
    }

    private MissingKind KindOf(PageItem item) =>
        PageReport.ProblemOf(item) switch
        {
            FetchProblem.SignIn => MissingKind.Login,
            FetchProblem.RedirectKnown or FetchProblem.OutOfScope when IsDiverted(item) || IsDivertedSitemap(item) => MissingKind.Failed,
            FetchProblem.RedirectKnown => MissingKind.Skipped,
            FetchProblem.OutOfScope
            or FetchProblem.RobotsDisallow
            or FetchProblem.Duplicate
            or FetchProblem.SignOut
            or FetchProblem.ContentTypeUnwanted => MissingKind.Answered,
            FetchProblem.None when item.Outcome == PageOutcome.Refused && IsNamed(item.Url) && IsTrap(item) => MissingKind.Failed,
            // Refused as a crawler trap, or because the page is in another language.
            FetchProblem.None when item.Outcome == PageOutcome.Refused => MissingKind.Answered,
            _ when request.AcceptedStatuses.Contains((ushort)item.Status) => MissingKind.Answered,
            FetchProblem.None when item.Status is 404 or 410 => MissingKind.Answered,
            FetchProblem.None when item.Status == 401 && Login.IsGiven(request.Fetch) => MissingKind.Login,
            // No node has completed a fetch of the URL.
            FetchProblem.None when item.Status == 0 => MissingKind.Outage,
            var problem when RetryPolicy.MayPass(problem, item.Status) => MissingKind.Outage,
            // The crawler has only guessed this URL, such as /sitemap.xml, so its failure is not a loss. Many sites answer with 403 or
            // their home page for a file that they do not have.
            _ when item.IsGuess => MissingKind.Answered,
            _ => MissingKind.Failed,
        };

    /// <summary>
    /// Whether the crawler's heuristics have refused a URL as a trap. Near-duplicate pages do not count, because they are skipped only if
    /// the user asks for it.
    /// </summary>
    private static bool IsTrap(PageItem item) =>
        item.Error.StartsWith("trap:", StringComparison.Ordinal) && !item.Error.StartsWith("trap: nearly", StringComparison.Ordinal);

    /// <summary>
    /// Whether a temporary redirect leads from a URL that the user has asked for to one that gives no row, such as a waiting room.
    /// </summary>
    private bool IsDiverted(PageItem item) =>
        item is { IsRedirectTemporary: true, IsGuess: false }
        && (
            (PageReport.ProblemOf(item) == FetchProblem.OutOfScope && (item.Depth == 0 || IsNamed(item.Url)))
            || (IsNamed(item.Url) && !Extracts(item.FinalUrl))
        );

    /// <summary>Whether a temporary redirect leads from a sitemap to something else.</summary>
    private static bool IsDivertedSitemap(PageItem item) =>
        item is { IsRedirectTemporary: true, IsGuess: false } && IsSitemap(item.Url) && !IsSitemap(item.FinalUrl);

    /// <summary>
    /// Checks a page for content that was cut off or skipped. What exceeds a limit that the user has set counts as excluded on purpose.
    /// What exceeds a default limit counts as lost.
    /// </summary>
    private MissingUrl? JudgeGaps(PageItem item)
    {
        var (fetch, usual) = (request.Fetch, FetchSettings.Default);
        return item.IsBodyCut && item.Length < (ulong)fetch.BodyBytesMax
                ? new(item, MissingKind.Outage, "the body breaks off, or unpacks to too much")
            : item.IsBodyCut && (fetch.BodyBytesMax == usual.BodyBytesMax || item.ExtractError == SelectorProcessor.BodyCut)
                ? new(item, MissingKind.Failed, "the body is larger than --max-body")
            : item.LinksCut > 0 && fetch.LinksMax >= usual.LinksMax && item.Depth < request.DepthMax
                ? new(item, MissingKind.Failed, "the page has more links than --max-links, or too long ones")
            : item.Skipped.Sitemaps > 0 ? new(item, MissingKind.Failed, "its sitemaps are beyond the limits of their number and nesting")
            : IsDiverted(item) ? new(item, MissingKind.Failed, $"redirected for now to {item.FinalUrl}, which does not match --extract-on")
            : null;
    }

    private MissingUrl? JudgeItems(PageItem item)
    {
        var error = item.ExtractError;
        if (item.Items.Count > 0 || item.Extracted.Length > 0)
        {
            return null;
        }

        // A linked JSON file that lacks the list that --each selects is not an error, because a page can link to unrelated JSON, such as
        // its manifest.
        var isOtherJson = error == Scraper.NoList && item.Depth > 0 && !IsNamed(item.Url);
        if (error is not ("" or PageReport.NoIndex) && !isOtherJson)
        {
            return new(item, error == SelectorProcessor.NoBody ? MissingKind.Outage : MissingKind.Failed, error);
        }

        // A response in JSON or plain text may be an error message in place of the page, such as "try again" from an API gateway.
        var isMessage = item.ContentType is "text/plain" or "application/json" && request.Extract.Each.Length == 0;
        return !_hasFields ? null
            : !Extracts(item.FinalUrl) ? new(item, MissingKind.Skipped, "it does not match --extract-on")
            : error.Length > 0 ? new(item, MissingKind.Answered, error)
            : request.Extract.Each.Length > 0 ? new(item, MissingKind.Answered, "nothing matches --each")
            : ContentType.IsHtml(item.ContentType) ? new(item, MissingKind.Answered, "it is a sitemap")
            : new(item, isMessage && IsNamed(item.Url) ? MissingKind.Failed : MissingKind.Answered, $"it is {item.ContentType}, not HTML");
    }
}
