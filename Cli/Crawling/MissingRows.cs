using Wetware.Crawler;
using Wetware.Crawler.Fetch;
using Wetware.Crawler.Pages;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>Says why a URL is not in the output of its crawl.</summary>
internal sealed class MissingRows(CrawlRequest request)
{
    private readonly CrawlScope _scope = new(request, []);
    private readonly bool _hasFields = request.Extract.Names.Count > 0;

    public enum Kind
    {
        /// <summary>It needs no row: it only leads to other pages.</summary>
        Skipped,

        /// <summary>The site or a rule has given a final answer, such as 404.</summary>
        Answered,

        /// <summary>It is lost to a failure that may be temporary.</summary>
        Outage,

        /// <summary>It is lost, because the site did not accept the login.</summary>
        Login,
    }

    /// <summary>Returns null if the URL has its rows.</summary>
    public Entry? Judge(PageItem item)
    {
        if (item.Outcome is PageOutcome.Failed or PageOutcome.Refused)
        {
            var reason = item.FinalUrl == item.Url ? item.Error : $"{item.Error}, at {item.FinalUrl}";
            return _hasFields || item.Outcome == PageOutcome.Failed ? new(KindOf(item), reason) : null;
        }

        return !_hasFields || item.Items.Count > 0 ? null
            : CanonicalUrl.TryParse(item.FinalUrl, out var url) && !_scope.Extracts(url)
                ? new(Kind.Skipped, "it does not match --extract-on")
            : item.ExtractError.StartsWith(SelectorProcessor.TooSlow, StringComparison.Ordinal)
            || item.ExtractError == SelectorProcessor.OutOfMemory
                ? new(Kind.Outage, item.ExtractError)
            : item.ExtractError.Length > 0 ? new(Kind.Answered, item.ExtractError)
            : !ContentType.IsHtml(item.ContentType) ? new(Kind.Answered, $"it is {item.ContentType}, not HTML")
            : new(Kind.Answered, request.Extract.Each.Length > 0 ? "no element matches --each" : "it is a sitemap");
    }

    private Kind KindOf(PageItem item) =>
        PageReport.ProblemOf(item) switch
        {
            FetchProblem.RedirectKnown => Kind.Skipped,
            FetchProblem.SignIn => Kind.Login,
            _ when item.Outcome == PageOutcome.Refused || request.AcceptedStatuses.Contains((ushort)item.Status) => Kind.Answered,
            FetchProblem.None when item.Status == 401 && Login.IsGiven(request.Fetch) => Kind.Login,
            // No node has finished it.
            FetchProblem.None when item.Status == 0 => Kind.Outage,
            var problem => RetryPolicy.MayPass(problem, item.Status) ? Kind.Outage : Kind.Answered,
        };

    internal sealed record Entry(Kind Kind, string Reason)
    {
        public bool IsLost => Kind is Kind.Outage or Kind.Login;
    }
}
