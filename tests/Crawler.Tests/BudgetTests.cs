using Wetware.Protocol.Crawls;
using static Wetware.Crawler.Tests.RawServer;

namespace Wetware.Crawler.Tests;

/// <summary>The limits of depth and pages take what they should, and no more.</summary>
public class BudgetTests
{
    private const string Html = "Content-Type: text/html";

    [Fact]
    public async Task A_page_that_answers_late_costs_no_page_within_the_depth()
    {
        var tries = 0;
        using var server = new RawServer(request =>
            request.Split(' ')[1] switch
            {
                "/" => Links("slow", "a"),
                "/slow" => Interlocked.Increment(ref tries) == 1 ? Response(Html, status: 500) : Links("x"),
                "/a" => Links("b"),
                "/b" => Links("x"),
                "/x" => Links("y"),
                _ => Links("z"),
            }
        );
        await using var crawl = new Crawl(server.Url(), depthMax: 3, retry: new(PauseMilliseconds: 400));
        crawl.AddWorker();
        Assert.Equal("/0 /a1 /b2 /slow1 /x2 /y3", Depths(await crawl.FinishAsync()));
    }

    [Fact]
    public async Task A_redirect_to_a_known_URL_of_a_greater_depth_costs_no_page()
    {
        using var server = new RawServer(request =>
            request.Split(' ')[1] switch
            {
                "/" => Links("a", "moved"),
                "/a" => Links("x"),
                "/moved" => Response("Location: /x", status: 301),
                _ => Links("y"),
            }
        );
        await using var crawl = new Crawl(server.Url(), depthMax: 2, rules: new([]) { HostRequestsMax = 1 });
        crawl.AddWorker();
        var results = await crawl.FinishAsync();
        Assert.Equal(("/0 /a1 /moved1 /x2 /y2", PageOutcome.Refused), (Depths(results), results["/moved"].Outcome));
    }

    [Theory]
    [InlineData(60, 0)]
    [InlineData(0, 60)]
    public async Task A_trap_that_branches_ends_at_a_budget_and_the_counts_say_so(ulong pages, ulong hostPages)
    {
        // No path segment repeats, so only the page budget refuses links, in whatever order the pages arrive.
        var last = 0;
        using var server = new RawServer(_ => Links([.. Enumerable.Range(0, 4).Select(_ => $"p{Interlocked.Increment(ref last)}/")]));
        await using var crawl = new Crawl(server.Url(), pagesMax: pages, rules: new([]) { HostPagesMax = hostPages });
        crawl.AddWorker();
        Assert.Equal((60, (60UL * 4) - 59), ((await crawl.FinishAsync()).Count, crawl.Queue.Status(crawl.Plan).OverBudget));
    }

    private static string Links(params string[] links) => Response(Html, string.Concat(links.Select(link => $"<a href='{link}'>")));

    private static string Depths(Dictionary<string, PageItem> results) =>
        string.Join(' ', results.OrderBy(one => one.Key, StringComparer.Ordinal).Select(one => $"{one.Key}{one.Value.Depth}"));
}
