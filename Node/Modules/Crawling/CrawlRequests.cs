using Wetware.Core;
using Wetware.Crawler;
using Wetware.Crawler.Fetch;
using Wetware.Crawler.Scraping;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Crawling;

/// <summary>Checks requests for crawls.</summary>
internal static class CrawlRequests
{
    /// <exception cref="WetwareException">The URL cannot be crawled.</exception>
    public static UrlTask TaskOf(CrawlSeed seed) =>
        Math.Max(seed.Url.Length, seed.Referrer.Length) > Crawler.Limits.UrlCharactersMax
        || seed.Validators.Length > Limits.ValidatorCharactersMax
            ? throw new WetwareException(FailureReason.Invalid, "a start URL or its validators are too long")
        : CanonicalUrl.TryParse(seed.Url, out var url)
            ? new UrlTask(url, seed.Depth, seed.Referrer) { Validators = seed.Validators, IsDone = seed.IsDone }
        : throw new WetwareException(FailureReason.Invalid, $"'{seed.Url}' is not an http or https URL");

    public static bool HasSelectors(CrawlRequest request) => request.Extract is not { Fields.Count: 0, Each: "", Parts: PageParts.None };

    /// <summary>Returns why the options of a request are invalid; null if they are valid.</summary>
    public static string? Reject(CrawlRequest request)
    {
        if (CrawlSpecCodec.Encode(request with { Seeds = [] }).Length > Limits.CrawlValueBytesMax)
        {
            return $"the options of a crawl have at most {Limits.CrawlValueBytesMax} bytes";
        }

        try
        {
            _ = new CrawlScope(request, []);
            _ = request.ItemSchema.Length > 0 ? new ItemSchema(request.ItemSchema) : null;
            _ = HasSelectors(request) ? new Scraper(request.Extract) : null;
        }
        catch (FormatException failure)
        {
            return failure.Message;
        }

        return request.WorkersPerNode is 0 or > Limits.CrawlWorkersMax ? $"a node fetches 1 to {Limits.CrawlWorkersMax} pages at a time"
            : request.Partitions is 0 or > CrawlLimits.PartitionsMax ? $"a crawl has 1 to {CrawlLimits.PartitionsMax} partitions"
            : request.Partitions > request.WorkersPerNode || (request.PagesMax > 0 && request.Partitions > request.PagesMax)
                ? "each partition needs at least one of the workers, and one of the pages"
            // Without rounds, a URL keeps the depth at which it is first found. Up to depth 1 that is its distance in any order.
            : request.DepthMax is > 1 and < uint.MaxValue && (request.Scores.Count > 0 || request.Partitions > 1)
                ? "a depth above 1 would miss pages in a crawl with scores or partitions; leave those out, or limit the pages instead"
            : request.HostRequestsMax is 0 or > QueueLimits.LeaseCountMax
                ? $"a host gets 1 to {QueueLimits.LeaseCountMax} requests at a time"
            : request.Delay.TotalMilliseconds > QueueLimits.DelayMillisecondsMax ? "the delay is at most one day"
            : request.HostWait > TimeSpan.FromDays(1) ? "the wait for a host is at most one day"
            : request.AcceptedStatuses.Any(static status => status is < 400 or > 999) ? "an accepted status is between 400 and 999"
            : request is { CheckFragments: true, CheckLinks: false } ? "a check of fragments needs a link check"
            : request.DelayFactor is not (>= 0 and <= 1000) ? "the factor of the delay is between 0 and 1000"
            : HasSelectors(request) && request.Extract.Handler.Length > 0 ? "a crawl has selectors or a page handler, not both"
            : FetchRules.Reject(request.Fetch);
    }
}
