using System.Collections.Concurrent;
using System.Diagnostics;
using Wetware.Crawler.Fetch;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler.Tests;

/// <summary>A server sees the workers of all nodes as one client.</summary>
public class PolitenessTests
{
    private static readonly FetcherOptions Loopback = new() { Settings = new() { AllowedNetworks = ["loopback"] } };

    [Fact]
    public async Task The_delay_holds_between_all_requests_also_for_redirects_from_other_hosts()
    {
        var times = new ConcurrentQueue<long>();
        await using var slow = await TestSite.StartAsync(
            (context, _) =>
            {
                times.Enqueue(Stopwatch.GetTimestamp());
                return context.Request.Path.Value switch
                {
                    "/robots.txt" => TestSite.Text(context, "User-agent: *\nCrawl-delay: 0.05\n"),
                    ['/', _] and var path => TestSite.Redirect(context, path + "/"),
                    _ => TestSite.Html(context),
                };
            }
        );
        await using var fast = await TestSite.StartAsync(
            (context, _) =>
                context.Request.Path.Value is ['/', _] path
                    ? TestSite.Redirect(context, slow.Origin + path)
                    : TestSite.Html(context, "a", "b", "c", "d")
        );
        await using var crawl = new Crawl(fast.Url("/"), Loopback, pagesMax: 5, rules: new([]) { Hosts = ["*"] });
        crawl.AddWorker();
        crawl.AddWorker();
        crawl.AddWorker();
        var results = await crawl.FinishAsync();
        Assert.Equal((PageOutcome.Page, slow.Origin + "/d/", 2), (results["/d"].Outcome, results["/d"].FinalUrl, results["/d"].Redirects));
        Assert.Equal(9, times.Count);
        Assert.All(times.Zip(times.Skip(1), Stopwatch.GetElapsedTime), gap => Assert.True(gap.TotalMilliseconds >= 50, $"{gap}"));
    }

    [Fact]
    public async Task A_host_that_asks_for_a_rest_gets_no_request_and_holds_no_worker()
    {
        await using var busy = await TestSite.StartAsync(
            (context, _) =>
            {
                context.Response.Headers.RetryAfter = "3000";
                return TestSite.Status(context, 429);
            }
        );
        var reached = new TaskCompletionSource();
        await using var other = await TestSite.StartAsync(
            (context, self) =>
                self.Requests.Count == 20 && reached.TrySetResult()
                    ? TestSite.Html(context)
                    : TestSite.Html(context, $"{self.Requests.Count}", $"{busy.Origin}/{self.Requests.Count}")
        );
        await using var crawl = new Crawl(other.Url("/"), Loopback, rules: new([]) { Hosts = ["*"], IgnoreRobots = true });
        crawl.AddWorker(parallelism: 1);
        await reached.Task.WaitAsync(TimeSpan.FromSeconds(60), TestContext.Current.CancellationToken);
        Assert.Equal(1, busy.Requests.Values.Sum());
        var host = crawl.Queue.Status(crawl.Plan).Hosts[0];
        Assert.Equal((busy.Url("/").Authority, 19UL, 0UL), (host.Name, host.Waiting, host.Leased));
    }

    [Fact]
    public async Task A_robots_file_that_fails_for_a_moment_costs_no_page()
    {
        await using var site = await TestSite.StartAsync(
            (context, self) => self.Requests["/robots.txt"] < 3 ? TestSite.Status(context, 503) : TestSite.Html(context, "a")
        );
        await using var crawl = new Crawl(site.Url("/"));
        crawl.AddWorker();
        Assert.Equal(2, (await crawl.FinishAsync()).Values.Count(item => item.Outcome == PageOutcome.Page));
    }
}
