using Wetware.Protocol.Crawls;

namespace Wetware.AspNetCore.Dashboard;

/// <summary>Crawls with their progress and their latest results.</summary>
internal static class CrawlRoutes
{
    private const int LatestResults = 25;
    private const uint HostsShown = 20;

    public static void Map(HttpApi api)
    {
        api.View("/api/crawls", async (call, stop) =>
            Rows.Of((await call.Session.Crawls.ListAsync(stop)).OrderByDescending(static crawl => crawl.Id).Select(Describe))
        );
        api.View("/api/crawls/{id}", async (call, stop) =>
        {
            var crawl = await call.Session.Crawls.ShowAsync(call.Number<ulong>("id"), HostsShown, stop);
            var from = crawl.Results - Math.Min(crawl.Results, LatestResults);
            var latest = await call.Session.Crawls.ResultsAsync(crawl.Id, from, stop).Take(LatestResults + 1).ToListAsync(stop);
            return new
            {
                crawl = Describe(crawl),
                hosts = Rows.Of(crawl.Hosts.Select(Describe)),
                results = Rows.Of(latest.Select(static result => Describe(result.Item)).Reverse()),
            };
        });
        api.Action("/api/crawls/{id}/pause", async (call, stop) =>
        {
            await call.Session.Crawls.PauseAsync(call.Number<ulong>("id"), stop);
            return $"crawl {call.Text("id")} is paused";
        });
        api.Action("/api/crawls/{id}/resume", async (call, stop) =>
        {
            await call.Session.Crawls.ResumeAsync(call.Number<ulong>("id"), stop);
            return $"crawl {call.Text("id")} is resumed";
        });
        api.Action("/api/crawls/{id}/cancel", async (call, stop) =>
        {
            await call.Session.Crawls.CancelAsync(call.Number<ulong>("id"), stop);
            return $"crawl {call.Text("id")} is cancelled";
        });
    }

    private static object Describe(CrawlHost host) =>
        new
        {
            host.Name,
            host.Waiting,
            host.Leased,
            host.Pages,
            host.Failed,
            delayMilliseconds = host.Delay.TotalMilliseconds,
        };

    private static object Describe(CrawlStatus crawl) =>
        new
        {
            crawl.Id,
            seeds = crawl.Seeds.Take(3),
            state = crawl.State.ToString().ToLowerInvariant(),
            crawl.Reason,
            crawl.Found,
            crawl.Results,
            crawl.Waiting,
            crawl.Leased,
            crawl.Retries,
        };

    private static object Describe(PageItem page) =>
        new
        {
            page.Url,
            page.Status,
            page.Title,
            page.Length,
            page.ElapsedMilliseconds,
            page.Error,
        };
}
