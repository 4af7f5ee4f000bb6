using System.IO.Compression;
using System.Text;
using Wetware.Crawler.Fetch;
using Wetware.Protocol.Crawls;
using static Wetware.Crawler.Tests.RawServer;

namespace Wetware.Crawler.Tests;

/// <summary>Servers that mean no harm, but do ordinary things in unusual ways.</summary>
public class OddServerTests
{
    private const string Html = "Content-Type: text/html";

    [Theory]
    [InlineData(0, "")]
    [InlineData(1, "")]
    [InlineData(0, "redirects in a circle")]
    public async Task A_cookie_wall_of_several_steps_opens(int delay, string error)
    {
        using var server = new RawServer(request =>
            request.Split(' ')[1] switch
            {
                "/" when error.Length > 0 || !request.Contains("Cookie: ok=1", StringComparison.Ordinal) => To("/set"),
                "/set" => To(request.Contains("Cookie", StringComparison.Ordinal) ? "/check" : "/check\nSet-Cookie: ok=1"),
                "/check" => To("/"),
                _ => Response(Html),
            }
        );
        Assert.Equal(error, (await CrawlAsync(server.Url(), new(), new([]) { Delay = TimeSpan.FromMilliseconds(delay) }))["/"].Error);
    }

    [Fact]
    public async Task A_site_that_renews_its_cookie_gets_one_request_for_the_target_of_redirects()
    {
        const string Cookies = "\nSet-Cookie: s=1\nSet-Cookie: old=; Max-Age=0";
        using var server = new RawServer(request =>
            request.Split(' ')[1] is "/a" or "/b"
                ? Response("Location: /c" + Cookies, status: 301)
                : Response(Html + Cookies, "<a href=a><a href=b><a href=c>")
        );
        await CrawlAsync(server.Url(), new());
        Assert.Single(server.Requests, request => request.StartsWith("GET /c ", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("\r\n\nHTTP/1.1 200 OK")]
    [InlineData(" http/1.0 200")]
    [InlineData("HTTP/1.1  200  OK")]
    [InlineData("HTTP/2 103\r\n\r\nHTTP/2 200")]
    public async Task A_status_line_is_read_as_browsers_do(string start) =>
        Assert.Equal(200, (await FetchAsync(start + "\r\nContent-Length: 0\r\n\r\n")).Status);

    [Theory]
    [InlineData("", "<html><head></head><body><p>Half of", true)]
    [InlineData("", "<a href=/1>1</a><a hre", true)]
    [InlineData("", "<html><head></HEAD><body><p>All</BODY>\n<!-- 3 ms -->", false)]
    [InlineData("", "<title>t</title><p>1 < 2", false)]
    [InlineData("Content-Length: 13\r\n", "<head></head>", false)]
    public async Task A_page_that_ends_with_its_connection_is_cut_if_its_markup_shows_that(string header, string page, bool isCut) =>
        Assert.Equal(isCut, (await FetchAsync($"HTTP/1.1 200 OK\r\n{Html}\r\n{header}Connection: close\r\n\r\n{page}")).IsCut);

    [Fact]
    public async Task A_rest_is_heard_among_too_many_headers()
    {
        var response = await FetchAsync(Response(string.Concat(Enumerable.Repeat("A: b\n", 300)) + "Retry-After: 7", status: 429));
        Assert.Equal((FetchProblem.None, 7000UL), (response.Problem, response.RetryAfterMilliseconds));
    }

    [Fact]
    public async Task A_transfer_coding_is_undone()
    {
        var body = Gzip("<p>text");
        var response = await FetchAsync(
            $"HTTP/1.1 200 OK\r\nTransfer-Encoding: gzip, chunked\r\n\r\n{body.Length:x}\r\n{body}\r\n0\r\n\r\n"
        );
        Assert.Equal("<p>text"u8.ToArray(), response.Body.ToArray());
    }

    [Theory]
    [InlineData(3, false)]
    [InlineData(9, true)]
    public async Task A_part_of_a_page_is_cut(int length, bool isCut) =>
        Assert.Equal(isCut, (await FetchAsync(Response($"Content-Range: bytes 0-2/{length}", "<p>", 206))).IsCut);

    [Fact]
    public async Task A_pause_that_is_named_twice_counts() =>
        Assert.Equal(4000UL, (await FetchAsync(Response("Retry-After: 4, 4", status: 429))).RetryAfterMilliseconds);

    [Theory]
    [InlineData("application/x-gzip", true)]
    [InlineData("binary/octet-stream", false)]
    [InlineData("application/rss+xml", false)]
    public async Task A_listed_sitemap_is_read_with_any_name_and_type(string type, bool isPacked)
    {
        const string Feed = "<rss><item><link>/lonely</link></item></rss>";
        using var server = new RawServer(request =>
            request.Split(' ')[1] switch
            {
                "/robots.txt" => To("/en/robots"),
                "/en/robots" => Response("Content-Type: text/plain", "Sitemap: /get?id=7"),
                "/get?id=7" => Response("Content-Type: " + type, isPacked ? Gzip(Feed) : Feed),
                _ => Response(Html),
            }
        );
        Assert.Contains("/lonely", await CrawlAsync(server.Url("/robots.txt"), new() { Sitemaps = true, MediaTypes = ["text/html"] }));
    }

    [Theory]
    [InlineData(304, 0)]
    [InlineData(404, 1)]
    public void An_unchanged_robots_file_adds_no_sitemap(int status, int links)
    {
        var visit = new Visit { FinalUrl = Samples.Url("http://a.example/robots.txt"), Status = status };
        Assert.Equal(links, PageReader.Read(visit, new() { Sitemaps = true }).Links.Count);
    }

    private static string To(string location) => Response("Location: " + location, status: 302);

    private static async Task<Dictionary<string, PageItem>> CrawlAsync(
        CanonicalUrl seed,
        FetchSettings settings,
        CrawlRequest? rules = null
    )
    {
        await using var crawl = new Crawl(seed, new FetcherOptions { Settings = settings }, rules: rules);
        crawl.AddWorker();
        return await crawl.FinishAsync();
    }

    private static async Task<FetchResponse> FetchAsync(string bytes)
    {
        using var server = new RawServer(_ => bytes);
        using var fetcher = LoopbackNetwork.Fetcher(
            new FetcherOptions
            {
                Settings = new() { AllowedNetworks = ["loopback"] },
                ConnectTimeout = TimeSpan.FromSeconds(30),
            }
        );
        return await fetcher.FetchAsync(new(server.Url()), default);
    }

    private static string Gzip(string text)
    {
        using var packed = new MemoryStream();
        using (var packer = new GZipStream(packed, CompressionLevel.Optimal, leaveOpen: true))
        {
            packer.Write(Encoding.Latin1.GetBytes(text));
        }

        return Encoding.Latin1.GetString(packed.ToArray());
    }
}
