using FsCheck;
using FsCheck.Fluent;
using Wetware.Crawler.Tests.Programs;
using Wetware.Protocol.Crawls;
using static Wetware.Crawler.Tests.RawServer;

namespace Wetware.Crawler.Tests;

/// <summary>Each final URL yields one page, however it is reached.</summary>
public class RedirectTests
{
    private const string Html = "Content-Type: text/html";

    private static readonly Gen<(RedirectPage[] Site, int Seed)> s_case =
        from count in Gen.Choose(2, 9)
        from site in (
            from status in Gen.Elements(200, 200, 301, 301, 302)
            from target in Gen.Choose(0, count - 1)
            from links in Gen.Choose(0, count - 1).ArrayOf(3)
            select new RedirectPage(status, target, links)
        ).ArrayOf(count)
        from seed in Gen.Choose(0, int.MaxValue)
        select (site, seed);

    [Fact]
    public void Each_page_has_one_result_and_each_loop_fails_in_any_order_and_despite_deaths() =>
        Testing.Property.Check(s_case, one => Check(one.Site, one.Seed, forgetsUrls: false), cases: 500);

    [Fact]
    public void Each_page_has_one_result_although_visits_outlive_their_leases() =>
        Testing.Property.Check(s_case, one => Check(one.Site, one.Seed, forgetsUrls: false, pauses: true), cases: 500);

    /// <summary>URL 1 redirects to URL 3 while page 2 links to it. URL 3 is a page, or redirects to one.</summary>
    [Theory]
    [InlineData(301, false)]
    [InlineData(301, true)]
    [InlineData(200, true)]
    [Long]
    public void A_link_to_a_hop_of_an_interrupted_visit_loses_no_page(int status, bool pauses)
    {
        RedirectPage[] site = [new(200, 0, [1, 2]), new(301, 3, []), new(200, 0, [3]), new(status, 4, []), new(200, 0, [])];
        for (var seed = 0; seed < 3000; seed++)
        {
            Check(site, seed, forgetsUrls: false, pauses);
        }
    }

    /// <summary>URL 1 redirects to page 3 once, and then answers something else. Page 2 links to the pages 3 and 4.</summary>
    [Theory]
    [InlineData(302, 0)]
    [InlineData(404, 0)]
    [InlineData(503, 0)]
    [InlineData(200, 0)]
    [InlineData(302, 100)]
    [Long]
    public void A_redirect_that_changes_after_an_interrupted_visit_loses_no_page(int status, uint delay)
    {
        var changing = new RedirectPage(302, 3, []) { Later = new(status, 4, []) };
        RedirectPage[] site = [new(200, 0, [1, 2]), changing, new(200, 0, [3, 4]), new(200, 0, []), new(200, 0, [])];
        for (var seed = 0; seed < 1000; seed++)
        {
            var results = Run(site, seed, forgetsUrls: false, pauses: seed % 4 > 0, delay);
            Assert.Equal([0, 2, 3, 4], PagesOf(results).Where(page => page != 1));
            Assert.Equal([0, 1, 2, 3, 4], results.Select(item => Site.Page(item.Url)).Order());
        }
    }

    /// <summary>The URLs 1 and 2 each redirect to page 4 once. Page 3 links to it.</summary>
    [Fact]
    [Long]
    public void A_visit_that_confirms_the_tentative_claim_of_another_loses_no_page()
    {
        var changing = new RedirectPage(302, 4, []) { Later = new(404, 0, []) };
        RedirectPage[] site = [new(200, 0, [1, 2, 3]), changing, changing, new(200, 0, [4]), new(200, 0, [])];
        for (var seed = 0; seed < 2000; seed++)
        {
            Assert.Equal([0, 3, 4], PagesOf(Run(site, seed, forgetsUrls: false, pauses: true)));
        }
    }

    /// <summary>URL 1 redirects to page 2 once. Page 2 answers once, and then redirects to URL 1, which is then the page.</summary>
    [Theory]
    [InlineData(301, 0)]
    [InlineData(302, 0)]
    [InlineData(302, 100)]
    [Long]
    public void A_redirect_that_is_reversed_during_a_crawl_gives_a_page_or_a_failure(int status, uint delay)
    {
        var page = new RedirectPage(200, 0, []);
        RedirectPage[] site = [new(200, 0, [1, 2]), new(status, 2, []) { Later = page }, page with { Later = new(status, 1, []) }];
        for (var seed = 0; seed < 500; seed++)
        {
            var results = Run(site, seed, forgetsUrls: false, pauses: seed % 2 > 0, delay);
            Assert.Contains(results, item => Site.Page(item.Url) > 0 && item.Outcome is PageOutcome.Page or PageOutcome.Failed);
        }
    }

    /// <summary>URL 3 redirects to page 2, and URL 1 does so once. Page 2 answers once, and then redirects to URL 1, the new page.</summary>
    [Fact]
    [Long]
    public void A_reversed_redirect_gives_a_page_or_a_failure_although_a_third_URL_has_reached_its_target()
    {
        var page = new RedirectPage(200, 0, []);
        var moved = page with { Later = new(302, 1, []) };
        RedirectPage[] site = [new(200, 0, [3, 1, 2]), new(302, 2, []) { Later = page }, moved, new(302, 2, [])];
        for (var seed = 0; seed < 1000; seed++)
        {
            var results = Run(site, seed, forgetsUrls: false, pauses: seed % 2 > 0);
            Assert.Contains(results, item => Site.Page(item.Url) > 0 && item.Outcome is PageOutcome.Page or PageOutcome.Failed);
        }
    }

    [Fact]
    public void A_visitor_that_does_not_ask_the_frontier_is_found() =>
        Assert.ThrowsAny<Exception>(() =>
        {
            for (var seed = 0; seed < 20; seed++)
            {
                Check([new(200, 0, [1, 2]), new(200, 0, []), new(301, 1, [])], seed, forgetsUrls: true);
            }
        });

    [Fact]
    public async Task A_page_behind_a_redirect_is_not_fetched_again_for_a_link()
    {
        using var server = new RawServer(request =>
            request.Split(' ')[1] switch
            {
                "/" => Response(Html, "<a href=/post>"),
                "/post" => Response("Location: /post/", status: 301),
                "/post/" => Response(Html, "<link rel=canonical href=/post/><a href=/next>"),
                _ => Response(Html, "<a href=/post/>"),
            }
        );
        await using var crawl = new Crawl(server.Url());
        crawl.AddWorker();
        var results = await crawl.FinishAsync();
        Assert.Equal((PageOutcome.Page, "already fetched through a redirect"), (results["/post"].Outcome, results["/post/"].Error));
        Assert.Single(server.Requests, request => request.StartsWith("GET /post/ ", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("site.test", "www.site.test")]
    [InlineData("www.site.test", "site.test")]
    public async Task A_site_may_move_between_its_bare_name_and_www(string start, string home)
    {
        using var proxy = new RawServer(request =>
            Samples.Url(request.Split(' ')[1]) is var url && url.Host == start
                ? Response($"Location: http://{home}{url.Path}", status: 301)
                : Response(Html, $"<a href=/a><a href=http://{start}/b><a href=http://shop.site.test/c>")
        );
        var options = new Fetch.FetcherOptions { Settings = new() { Proxy = proxy.Url().Origin } };
        await using var crawl = new Crawl(Samples.Url($"http://{start}/"), options);
        crawl.AddWorker();
        var results = await crawl.ListAsync();
        Assert.Equal(
            [$"http://{home}/", $"http://{home}/a", $"http://{home}/b"],
            results.Select(item => item.FinalUrl).Order(StringComparer.Ordinal)
        );
        Assert.All(results, item => Assert.Equal((PageOutcome.Page, 1u), (item.Outcome, item.Skipped.OutOfScope)));
    }

    private static void Check(RedirectPage[] site, int seed, bool forgetsUrls, bool pauses = false)
    {
        var (linked, pages, hasLoop) = (new List<int> { 0 }, new SortedSet<int>(), false);
        for (var i = 0; i < linked.Count; i++)
        {
            var last = Enumerable.Range(0, site.Length).Aggregate(linked[i], (at, _) => site[at].Status == 200 ? at : site[at].Target);
            hasLoop |= site[last].Status != 200;
            linked.AddRange(site[last].Status == 200 && pages.Add(last) ? site[last].Links : []);
        }

        var results = Run(site, seed, forgetsUrls, pauses);
        Assert.Equal(pages, PagesOf(results));
        Assert.Equal(hasLoop, results.Exists(item => item is { Outcome: PageOutcome.Failed, Error: "redirects in a circle" }));
        Assert.Distinct(results.Select(item => item.Url));
    }

    private static IEnumerable<int> PagesOf(List<PageItem> results) =>
        results.Where(item => item.Outcome == PageOutcome.Page).Select(item => Site.Page(item.FinalUrl)).Order();

    private static List<PageItem> Run(RedirectPage[] site, int seed, bool forgetsUrls, bool pauses, uint delay = 0)
    {
        // Without a synchronization context, each step runs within the call that releases it.
        var context = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        using var run = new RedirectRun(site, delay) { ForgetsUrls = forgetsUrls, Pauses = pauses };
        var results = run.Run((ulong)seed);
        SynchronizationContext.SetSynchronizationContext(context);
        return results;
    }

    [Fact]
    public async Task An_archived_redirect_is_followed_although_its_body_breaks_off()
    {
        using var server = new RawServer(static request =>
            request.Split(' ')[1] == "/"
                ? "HTTP/1.1 301 X\r\nLocation: /new\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nshort\r\nnonsense\r\n"
                : null
        );
        using var fetcher = LoopbackNetwork.Fetcher(
            new()
            {
                Settings = new() { Archive = true, AllowedNetworks = ["loopback"] },
            }
        );

        var response = await fetcher.FetchAsync(new(server.Url()), TestContext.Current.CancellationToken);

        Assert.True(response is { IsRedirect: true, Location: "/new", Exchange.IsCut: true });
    }
}
