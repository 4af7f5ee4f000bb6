using System.Security.Cryptography;
using System.Text;
using Wetware.Crawler;
using Wetware.Protocol.Crawls;

namespace Wetware.Host.Services.Crawling;

/// <summary>
/// New options with which a crawl that runs on a single node is resumed. They apply from the first HTTP request after the resumption, and
/// are not stored. The caller ensures that they differ from the stored ones only in how pages are requested.
/// </summary>
internal sealed record CrawlRenewal(ulong Id, CrawlRequest Request)
{
    public CrawlPlan Apply(CrawlPlan plan) =>
        plan with
        {
            Request = plan.Request with
            {
                Delay = Request.Delay,
                DelayFactor = Request.DelayFactor,
                WorkersPerNode = Request.WorkersPerNode,
                HostRequestsMax = Request.HostRequestsMax,
                HostWait = Request.HostWait,
                Fetch = Request.Fetch,
            },
            // New credentials get a new cookie jar. Cookies from the old login would otherwise override the given ones.
            CookieJar = LoginOf(Request) == LoginOf(plan.Request) ? "" : LoginOf(Request),
        };

    private static string LoginOf(CrawlRequest request)
    {
        var secrets = request
            .Fetch.Headers.Select(static one => $"{one.Name}:{one.Value}")
            .Concat(request.Fetch.GivenCookies.Select(static one => $"{one.Name}={one.Value}"));
        return Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', secrets))), 0, 8);
    }
}
