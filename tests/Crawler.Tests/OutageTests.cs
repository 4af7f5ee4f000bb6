using System.Net;
using System.Net.Sockets;
using Wetware.Crawler.Fetch;
using Wetware.Protocol;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler.Tests;

/// <summary>A crawl waits for a host that is down, and not for pages that are broken.</summary>
public class OutageTests
{
    private const int Pages = 12;
    private static readonly CrawlRequest s_rules = new([]) { Level = ClusterLevel.Fourth, HostWait = TimeSpan.FromDays(1) };

    [Fact]
    public async Task A_connection_that_closes_during_the_TLS_handshake_may_work_later()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var url = Samples.Url($"https://{listener.LocalEndpoint}/");
        using var fetcher = LoopbackNetwork.Fetcher(new() { Settings = FetchSettings.Default.AllowingLoopbackOf([url.Text]) });
        var response = fetcher.FetchAsync(new(url), TestContext.Current.CancellationToken).AsTask();
        (await listener.AcceptSocketAsync(TestContext.Current.CancellationToken)).Dispose();
        Assert.Equal(FetchProblem.ProtocolBroken, (await response).Problem);
    }

    [Fact]
    public async Task No_page_is_lost_wherever_an_outage_begins()
    {
        for (var start = 1; start < Pages + 3; start += 2)
        {
            var (requests, first) = (0, start);
            var results = await CrawlAsync(s_rules, _ => Interlocked.Increment(ref requests) - first is >= 0 and < 10 ? Error(502) : null);
            Assert.Equal(Pages + 1, results.Count(static one => one.Outcome == PageOutcome.Page));
        }
    }

    [Fact]
    public async Task Broken_pages_of_a_working_host_use_up_their_attempts()
    {
        var results = await CrawlAsync(s_rules, static path => path is "/" or "/robots.txt" ? null : Error(500));
        Assert.Equal(Pages, results.Count(static one => one is { Error: "status 500", Attempts: 4 }));
    }

    [Fact]
    public async Task After_the_wait_each_URL_fails_with_the_cause()
    {
        var requests = 0;
        var results = await CrawlAsync(s_rules with { HostWait = TimeSpan.FromSeconds(20) }, _ =>
            Interlocked.Increment(ref requests) > 2 ? Error(503) : null
        );
        Assert.Equal(Pages, results.Count(static one => one.Error.EndsWith("status 503", StringComparison.Ordinal)));
        Assert.Contains(results, static one => PageReport.ProblemOf(one) == FetchProblem.HostDown);
    }

    [Theory]
    [InlineData(true, Pages)]
    [InlineData(false, 1)]
    public async Task A_Retry_After_that_is_accepted_or_too_long_causes_no_wait(bool isAccepted, int requested)
    {
        var rules = isAccepted ? s_rules with { AcceptedStatuses = [429] } : s_rules with { HostWait = TimeSpan.FromMinutes(1) };
        var results = await CrawlAsync(rules, static path =>
            path is "/" or "/robots.txt" ? null : RawServer.Response("Retry-After: 3600", status: 429)
        );
        Assert.Equal(Pages, results.Count(static one => one is { Outcome: PageOutcome.Failed, Attempts: 1 }));
        Assert.Equal(requested, results.Count(static one => one.Status == 429));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void By_default_only_a_host_that_has_answered_is_awaited(bool hasAnswered)
    {
        var refused = new Visit { FinalUrl = Samples.Url("http://site.example/"), Problem = FetchProblem.ConnectFailed };
        Assert.Equal(
            hasAnswered,
            new HostCircuit(wait: null).OnFailure(refused, 0, isProbe: false, hasAnswered, referrer: null) is not null
        );
    }

    private static string Error(int status) => RawServer.Response("Server: proxy", status: status);

    /// <summary>Each command moves the clock by a second, so the crawl's pauses for a host that is down pass quickly.</summary>
    private static async Task<List<PageItem>> CrawlAsync(CrawlRequest rules, Func<string, string?> trouble)
    {
        var (links, now) = (string.Concat(Enumerable.Range(0, Pages).Select(static i => $"<a href=/{i}>x</a>")), 0UL);
        using var server = new RawServer(request => trouble(request.Split(' ')[1]) ?? RawServer.Response("Content-Type: text/html", links));
        await using var crawl = new Crawl(server.Url(), rules: rules with { HostRequestsMax = 1 }, now: () =>
            Interlocked.Add(ref now, 1000)
        );
        crawl.AddWorker(parallelism: 1, visibility: TimeSpan.FromHours(6));
        return await crawl.ListAsync();
    }
}
