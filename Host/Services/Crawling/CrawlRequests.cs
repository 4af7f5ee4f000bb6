using Wetware.Crawler;
using Wetware.Crawler.Fetch;
using Wetware.Protocol.Crawls;

namespace Wetware.Host.Services.Crawling;

/// <summary>Checks requests for crawls.</summary>
internal static class CrawlRequests
{
    /// <summary>Its start pages, canonical.</summary>
    /// <exception cref="ArgumentException">A URL cannot be crawled.</exception>
    public static IReadOnlyList<CanonicalUrl> Seeds(CrawlRequest request) =>
        [
            .. request
                .Seeds.Concat(request.Fetch.SitemapSources(request.Seeds))
                .Select(seed =>
                    CanonicalUrl.TryParse(seed, out var url)
                        ? url
                        : throw new ArgumentException($"'{seed}' is not an http or https URL", nameof(request))
                ),
        ];

    /// <summary>Returns why a request is invalid; null if it is valid.</summary>
    public static string? Reject(CrawlRequest request)
    {
        try
        {
            _ = new CrawlScope(Seeds(request), request.Hosts, request.DepthMax);
        }
        catch (ArgumentException failure)
        {
            return failure.Message.Split(" (Parameter")[0];
        }

        return request.Seeds.Count is 0 or > Limits.CrawlSeedsMax ? $"a crawl has 1 to {Limits.CrawlSeedsMax} start pages"
            : request.WorkersPerNode is 0 or > Limits.CrawlWorkersMax ? $"a node fetches 1 to {Limits.CrawlWorkersMax} pages at a time"
            : FetchRules.Reject(request.Fetch);
    }
}
