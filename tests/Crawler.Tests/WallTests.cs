using Wetware.Protocol.Crawls;
using static Wetware.Crawler.Tests.RawServer;

namespace Wetware.Crawler.Tests;

/// <summary>Sites that show their pages only to a client with a cookie.</summary>
public class WallTests
{
    private const string Html = "Content-Type: text/html";
    private const string Cookie = "\nSet-Cookie: ok=1";

    [Theory]
    [InlineData(Cookie, "<meta http-equiv=refresh content=0><meta name=robots content=none>")]
    [InlineData(Cookie, "<meta http-equiv=refresh content='1;url=/'><a href=privacy>")]
    [InlineData(Cookie + "\nRefresh: 0", "")]
    [InlineData(Cookie, "<meta http-equiv=refresh content='0;url=/check'>")]
    [InlineData("", "<meta http-equiv=refresh content='0;url=/set'>")]
    public async Task A_wall_that_refreshes_opens(string headers, string wall)
    {
        const string Back = "<meta http-equiv=refresh content='0;url=/'>";
        using var server = new RawServer(request =>
            request.Split(' ')[1] switch
            {
                "/" => HasCookie(request) ? Response(Html, "<a href=inside>") : Response(Html + headers, wall),
                "/check" => Response(Html, Back),
                "/set" => Response(Html + Cookie, Back),
                _ => Response(Html),
            }
        );
        Assert.Contains("/inside", await CrawlAsync(server));
    }

    [Theory]
    [InlineData("<meta http-equiv=refresh content=300>")]
    [InlineData("<noscript><meta http-equiv=refresh content='0;url=/plain'></noscript><a href=a>")]
    public async Task An_ordinary_page_with_a_cookie_and_a_refresh_stays_a_page(string page)
    {
        using var server = new RawServer(_ => Response(Html + Cookie, page));
        Assert.True((await CrawlAsync(server))["/"] is { Outcome: PageOutcome.Page, Redirects: 0 });
    }

    [Fact]
    public async Task A_wall_that_never_opens_ends()
    {
        using var server = new RawServer(_ => Response($"{Html}\nSet-Cookie: c{Guid.NewGuid():N}=1\nRefresh: 0"));
        Assert.Equal((10, 11), ((await CrawlAsync(server))["/"].Redirects, server.Requests.Count));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task A_wall_at_a_known_URL_opens(int delay)
    {
        using var server = new RawServer(request =>
            request.Split(' ')[1] switch
            {
                "/" => Response(Html, "<a href=a><a href=consent>"),
                "/a" => HasCookie(request) ? Response(Html, "<title>inside</title>") : Response("Location: /consent", status: 302),
                _ => Response("Location: /a" + Cookie, status: 302),
            }
        );
        Assert.Equal("inside", (await CrawlAsync(server, delay))["/a"].Title);
    }

    [Theory]
    [InlineData(301, 0, 1)]
    [InlineData(302, 0, 2)]
    [InlineData(302, 1, 2)]
    public async Task A_known_target_that_is_no_wall_has_one_page_and_one_more_request_at_most(int status, int delay, int requests)
    {
        using var server = new RawServer(request =>
            request.Split(' ')[1] is "/a" or "/b"
                ? Response("Location: /c", status: status)
                : Response(Html, "<a href=a><a href=b><a href=c>")
        );
        var results = await CrawlAsync(server, delay);
        Assert.All("ab", name =>
            Assert.Equal(("redirected to a known URL", server.Url("/c").Text), (results[$"/{name}"].Error, results[$"/{name}"].FinalUrl))
        );
        Assert.Equal(requests, server.Requests.Count(request => request.StartsWith("GET /c ", StringComparison.Ordinal)));
    }

    private static bool HasCookie(string request) => request.Contains("Cookie: ok=1", StringComparison.Ordinal);

    private static async Task<Dictionary<string, PageItem>> CrawlAsync(RawServer server, int delay = 0)
    {
        var rules = new CrawlRequest([])
        {
            IgnoreRobots = true,
            HostRequestsMax = 1,
            Delay = TimeSpan.FromMilliseconds(delay),
        };
        await using var crawl = new Crawl(server.Url(), rules: rules);
        crawl.AddWorker(parallelism: 1);
        return await crawl.FinishAsync();
    }
}
