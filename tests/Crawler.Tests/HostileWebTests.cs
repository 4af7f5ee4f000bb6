using System.IO.Compression;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;
using Wetware.Crawler.Fetch;
using Wetware.Protocol.Crawls;
using static Wetware.Crawler.Tests.RawServer;

namespace Wetware.Crawler.Tests;

/// <summary>Servers that are odd, broken or malicious, over real connections.</summary>
public class HostileWebTests
{
    private const string Html = "Content-Type: text/html";
    private static readonly FetchSettings Local = new() { AllowedNetworks = ["loopback"] };

    [Theory]
    [InlineData("x-gzip", "gzip")]
    [InlineData("deflate", "zlib")]
    [InlineData("deflate", "deflate")]
    [InlineData("GZIP, identity,br\nContent-Encoding: zstd", "gzip br zstd")]
    [InlineData("utf-8", "")]
    public async Task Content_codings_are_undone(string header, string codings)
    {
        var response = await FetchAsync(Response("Content-Encoding: " + header, Pack("<p>text", codings)));
        Assert.Equal("<p>text", Encoding.Latin1.GetString(response.Body.Span));
    }

    [Theory]
    [InlineData("gzip", "zstd")]
    [InlineData("br", "gzip")]
    [InlineData("zstd", "gzip")]
    [InlineData("compress", "gzip")]
    [InlineData("gzip,gzip,gzip,gzip,gzip,gzip", "gzip gzip gzip gzip gzip gzip")]
    public async Task A_body_that_cannot_be_decoded_is_no_page(string header, string codings) =>
        Assert.Equal(
            FetchProblem.CodingBroken,
            (await FetchAsync(Response("Content-Encoding: " + header, Pack("<p>text", codings)))).Problem
        );

    [Theory]
    [InlineData(23, true)]
    [InlineData(24, false)]
    public async Task The_window_of_zstd_is_limited(int bits, bool isDecoded)
    {
        using var packed = new MemoryStream();
        using (var packer = new ZstandardStream(packed, new ZstandardCompressionOptions { WindowLog2 = bits }, leaveOpen: true))
        {
            // After a flush, the encoder cannot shrink its window to the length of the content.
            packer.Write("<p>text"u8);
            packer.Flush();
        }

        Assert.Equal(isDecoded, await new Body(packed.ToArray(), IsCut: false).DecodeAsync("zstd", 100, null) is not null);
    }

    [Fact]
    public async Task A_part_of_zstd_is_decoded_only_if_the_body_is_known_to_be_cut()
    {
        var text = string.Join(' ', Enumerable.Range(0, 100_000));
        var half = Encoding.Latin1.GetBytes(Pack(text, "zstd"))[..^100];
        Assert.Null(await new Body(half, IsCut: false).DecodeAsync("zstd", 1 << 20, null));

        var part = (await new Body(half, IsCut: true).DecodeAsync("zstd", 1 << 20, null))!.Value;
        Assert.True(part is { IsCut: true, Bytes.Count: > 0 });
        Assert.StartsWith(Encoding.Latin1.GetString(part.Bytes), text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("gzip", 2 << 20)]
    [InlineData("gzip,gzip", Limits.DecompressedBytesMin)]
    [InlineData("zstd", Limits.DecompressedBytesMin)]
    public async Task A_bomb_is_cut(string codings, int length)
    {
        var response = await FetchAsync(
            Response("Content-Encoding: " + codings, Pack(new string('a', 4 << 20), codings)),
            Local with
            {
                BodyBytesMax = 2 << 20,
            }
        );
        Assert.Equal((length, true), (response.Body.Length, response.IsCut));
    }

    [Theory]
    [InlineData("")]
    [InlineData("HTTP/1.1 200 OK\r\nA: b")]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: 9999999999999\r\n\r\n<p>")]
    public async Task A_response_that_never_ends_times_out(string start) =>
        Assert.Equal(FetchProblem.Timeout, (await FetchAsync(start, Local with { Timeout = TimeSpan.FromMilliseconds(200) })).Problem);

    [Theory]
    [InlineData(1000, 1)]
    [InlineData(1, 100_000)]
    public async Task Headers_are_limited(int count, int length) =>
        Assert.Equal(
            FetchProblem.TooLarge,
            (await FetchAsync(Response(string.Join('\n', Enumerable.Repeat("A: " + new string('b', length), count))))).Problem
        );

    [Theory]
    [InlineData("SSH-2.0-OpenSSH\r\n\r\n")]
    [InlineData("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nFFFFFFFFFFFFFFFFFF\r\n")]
    public async Task Other_protocols_are_a_result(string bytes) =>
        Assert.Equal(FetchProblem.ProtocolBroken, (await FetchAsync(bytes)).Problem);

    [Fact]
    public async Task A_site_with_a_new_session_on_each_page_is_crawled_to_its_end()
    {
        using var server = new RawServer(request =>
            Response(
                Html,
                request.Split(' ', '?')[1] switch
                {
                    "/" => Link("a") + Link("a"),
                    "/a" => Link("b"),
                    _ => Link("a"),
                }
            )
        );
        var results = (await CrawlAsync(server.Url(), new())).Values;
        Assert.Equal(4, results.Count(item => item.Outcome == PageOutcome.Page));
        Assert.Equal(2, results.Count(item => item.Error.StartsWith("trap: a new session", StringComparison.Ordinal)));

        static string Link(string page) => $"<a href=/{page}?PHPSESSID={Guid.NewGuid():N}>";
    }

    [Fact]
    public async Task Robots_and_the_server_see_a_link_as_it_was_written()
    {
        using var server = new RawServer(request =>
            request.Split(' ')[1] switch
            {
                "/robots.txt" => Response(Html, "User-agent: mybot\nDisallow: /list?sort="),
                "/" => Response(Html, "<a href=/list?sort=a&page=2><a href=/%7e|%?b&a><a href=/%7e|%?a&b><a href=/moved>"),
                "/moved" => Response("Location: /\u00C3\u00A9\u00E9", status: 301),
                _ => Response(Html),
            }
        );
        await CrawlAsync(server.Url(), new() { Normalize = UrlNormalization.Query, UserAgent = "Mozilla/5.0 (compatible; mybot/1)" });
        Assert.Equal(
            ["/", "/%7e|%?b&a", "/%C3%A9%E9", "/moved", "/robots.txt"],
            server.Requests.Select(request => request.Split(' ')[1]).Order(StringComparer.Ordinal)
        );
        Assert.All(server.Requests, request => Assert.Contains("mybot/1", request, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(true, "")]
    [InlineData(false, "redirects in a circle")]
    public async Task A_cookie_wall_opens_for_its_cookie(bool cookies, string error)
    {
        using var server = new RawServer(request =>
            request.Contains("robots.txt", StringComparison.Ordinal) || request.Contains("Cookie: ok=1,2\n", StringComparison.Ordinal)
                ? Response(Html)
                : Response("Set-Cookie: ok=1,2; HttpOnly\nLocation: /", status: 302)
        );
        Assert.Equal(error, (await CrawlAsync(server.Url(), new() { Cookies = cookies }))["/"].Error);
    }

    [Fact]
    public async Task All_nodes_send_the_cookies_that_one_has_got()
    {
        using var server = new RawServer(request =>
            request.StartsWith("GET / ", StringComparison.Ordinal)
                ? Response(Html + "\nSet-Cookie: s=1", string.Concat(Enumerable.Range(0, 30).Select(i => $"<a href={i}>")))
                : Response(Html, status: request.Contains("Cookie: s=1", StringComparison.Ordinal) ? 200 : 403)
        );
        await using var crawl = new Crawl(server.Url());
        Array.ForEach([1, 1, 1], parallelism => crawl.AddWorker(parallelism));
        Assert.Equal(31, (await crawl.FinishAsync()).Values.Count(item => item.Status == 200));
    }

    [Theory]
    [InlineData("gzip")]
    [InlineData("deflate")]
    [InlineData("br")]
    public async Task A_coding_that_breaks_off_is_cut_and_no_robots_file(string coding)
    {
        var whole = Pack(string.Join(' ', Enumerable.Range(0, 5000)), coding);
        Assert.False((await FetchAsync(Response("Content-Encoding: " + coding, whole))).IsCut);
        using var server = new RawServer(_ => Response("Content-Encoding: " + coding, whole[..^900]));
        Assert.True((await FetchAsync(server.Url(), Local)).IsCut);
        Assert.Equal("robots.txt is unreachable", (await CrawlAsync(server.Url(), Local))["/"].Error);
    }

    [Fact]
    public async Task One_download_at_a_time_exceeds_the_budget()
    {
        var budget = new CrawlBudget();
        using BodyPermit first = new(budget, default),
            second = new(budget, default);
        await first.GrowAsync(Limits.DownloadBytesMax + 1, default);
        var waiting = second.GrowAsync(Limits.DownloadBytesMax + 1, default);
        Assert.False(waiting.IsCompleted);
        first.Dispose();
        await waiting;
    }

    [Fact]
    public async Task The_time_for_a_request_stands_still_while_it_waits_for_memory()
    {
        var time = new OneTimer();
        using var deadline = new FetchDeadline(TimeSpan.FromSeconds(30), time, default);
        var budget = new CrawlBudget();
        using BodyPermit slow = new(budget, default),
            other = new(budget, default) { Deadline = deadline };
        await slow.GrowAsync(Limits.DownloadBytesMax + 1, default);
        time.Now = TimeSpan.FromSeconds(10);
        var waiting = other.GrowAsync(Limits.DownloadBytesMax + 1, deadline.Token);
        Assert.Equal(Timeout.InfiniteTimeSpan, time.Due);
        time.Now = TimeSpan.FromHours(1);
        slow.Dispose();
        await waiting;
        Assert.Equal(TimeSpan.FromSeconds(20), time.Due);
    }

    [Fact]
    public void Only_some_servers_keep_their_connections()
    {
        var kept = new KeptOrigins();
        Assert.Equal(Limits.KeptOriginsMax, Enumerable.Range(0, 1000).Count(i => kept.TryKeep($"{i}", TimeSpan.Zero)));
        Assert.True(kept.TryKeep("0", TimeSpan.Zero) && kept.TryKeep("999", TimeSpan.FromMinutes(1)));
    }

    [Fact]
    public async Task Malformed_header_lines_are_skipped()
    {
        var head = "Bad Name: x\n folded\nno colon\nA: b\n c\nRetry-After: 99999999999";
        var response = await FetchAsync("HTTP/1.1 103 X\r\nbad\r\n\r\n" + Response(head, "a b\n\n"));
        Assert.Equal((200, 5, 99999999999000), (response.Status, response.Body.Length, (long)response.RetryAfterMilliseconds));
    }

    [Fact]
    public async Task A_host_with_a_delay_gets_one_request_for_each_attempt()
    {
        using var server = new RawServer(request =>
            request.Split(' ')[1] == "/" ? null : Response(Html, "User-agent: *\nCrawl-delay: 0.01")
        );
        Assert.Equal((4u, 5), ((await CrawlAsync(server.Url(), Local))["/"].Attempts, server.Requests.Count));
    }

    [Fact]
    public async Task A_large_robots_file_keeps_its_end_and_cannot_take_long()
    {
        var rules = Enumerable.Range(0, 4000).Select(_ => $"Disallow: /*{Convert.ToBase64String(RandomNumberGenerator.GetBytes(75))}\n");
        var (file, longest) = ($"User-agent: *\n{string.Concat(rules)}Disallow: /secret", "/" + new string('a', 4000));
        using var server = new RawServer(request =>
            Response(Html, request.Split(' ')[1] == "/" ? $"<a href=secret><a href={longest}>" : file)
        );
        Assert.Equal(2, (await CrawlAsync(server.Url(), Local)).Values.Count(item => item.Error == "robots.txt forbids it"));
    }

    [Fact]
    public async Task A_proxy_carries_a_whole_crawl()
    {
        using var proxy = new RawServer(_ => Response(Html, "<a href=/a>"));
        await CrawlAsync(Samples.Url("http://site.localhost:1/"), new() { Proxy = proxy.Url().Text });
        Assert.Equal(3, proxy.Requests.Count(request => request.StartsWith("GET http://site.localhost:1/", StringComparison.Ordinal)));
    }

    [Fact]
    public void Cookies_keep_to_their_path_scheme_time_and_room()
    {
        var jar = new CookieJar([], DateTimeOffset.UtcNow);
        Set(
            "a=0; Path=/",
            "a=1; Path=/; Domain=example",
            "b=2",
            "c=3; Secure",
            "d=4",
            "d=; Max-Age=0",
            "e=5; expires=Thu, 01-Jan-1970 00:00:01 GMT"
        );
        jar = new CookieJar(jar.Encode(), DateTimeOffset.UtcNow);
        Assert.Equal("b=2; a=1", jar.HeaderFor(Samples.Url("http://a.example/x/z")));
        Assert.Equal("a=1", jar.HeaderFor(Samples.Url("https://a.example/xy")));
        Set([.. Enumerable.Range(0, 200).Select(n => $"c{n}={new string('x', 500)}")]);
        Assert.InRange(jar.HeaderFor(Samples.Url("http://a.example/x")).Length, 4096, 8192);

        void Set(params string[] lines) =>
            jar.Take(Samples.Url("http://a.example/x/y"), new([.. lines.Select(line => ("Set-Cookie", line))]));
    }

    [Fact]
    public async Task Sitemaps_lead_from_robots_to_pages_without_links()
    {
        using var server = new RawServer(request =>
            request.Split(' ')[1] switch
            {
                "/robots.txt" => Response(Html, "Sitemap: /index"),
                "/index" => Response(
                    "Content-Type: application/xml",
                    "<sitemapindex><sitemap><loc>/1.xml.gz</loc></sitemap></sitemapindex>"
                ),
                "/1.xml.gz" => Response("Content-Type: application/gzip", Pack("<urlset><url><loc>/lonely</loc></url></urlset>", "gzip")),
                _ => Response(Html),
            }
        );
        var options = new FetcherOptions { Settings = new() { Sitemaps = true } };
        await using var crawl = new Crawl(server.Url("/robots.txt"), options, depthMax: 1, rules: new([]) { Include = ["/lone"] });
        crawl.AddWorker();
        Assert.Contains("/lonely", await crawl.FinishAsync());
    }

    [Theory]
    [InlineData("/listed")]
    [InlineData("/post-sitemap.xml")]
    public async Task A_link_of_the_start_page_gives_a_sitemap_no_greater_depth(string path)
    {
        using var server = new RawServer(request =>
            request.Split(' ')[1] switch
            {
                "/robots.txt" => Response(Html, "Sitemap: /listed"),
                "/" => Response(Html, $"<a href={path}>"),
                var asked when asked == path => Response("Content-Type: application/xml", "<urlset><url><loc>/lonely</loc></url></urlset>"),
                _ => Response(Html),
            }
        );
        await using var crawl = new Crawl(server.Url(), new FetcherOptions { Settings = new() { Sitemaps = true } }, depthMax: 1);
        crawl.AddWorker();
        Assert.Contains("/lonely", await crawl.FinishAsync());
    }

    [Fact]
    [Long]
    public async Task Tls_needs_a_trusted_root_and_brings_http2()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256).CreateSelfSigned(
            DateTimeOffset.UtcNow.AddDays(-1),
            DateTimeOffset.UtcNow.AddDays(1)
        );
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, port => port.UseHttps(certificate)));
        await using var app = builder.Build();
        app.Run(context => TestSite.Text(context, context.Request.Protocol));
        await app.StartAsync();
        var url = Samples.Url($"https://localhost:{Samples.Url(app.Urls.First()).Port}/");
        var trusting = Local with { TrustedRoots = certificate.ExportCertificatePem() };
        Assert.Equal(FetchProblem.TlsFailed, (await FetchAsync(url, Local)).AsRobots(Local).Refusal);
        Assert.Equal(FetchProblem.TlsFailed, (await FetchAsync(Samples.Url(app.Urls.First()), trusting)).Problem);
        Assert.Equal("HTTP/2"u8.ToArray(), (await FetchAsync(url, trusting)).Body.ToArray());
        using var wide = LoopbackNetwork.Fetcher(new FetcherOptions { Settings = trusting, ConnectTimeout = TimeSpan.FromSeconds(30) });
        for (var i = 0; i < Limits.KeptOriginsMax; i++)
        {
            await wide.FetchAsync(new(Samples.Url($"http://host{i}.localhost:1/")), default);
        }

        Assert.Equal("HTTP/2"u8.ToArray(), (await wide.FetchAsync(new(url), default)).Body.ToArray());
        Assert.Equal("HTTP/1.1"u8.ToArray(), (await FetchAsync(url, trusting with { Http2 = false })).Body.ToArray());
    }

    private static async Task<Dictionary<string, PageItem>> CrawlAsync(CanonicalUrl seed, FetchSettings settings)
    {
        await using var crawl = new Crawl(seed, new FetcherOptions { Settings = settings });
        crawl.AddWorker();
        return await crawl.FinishAsync();
    }

    private static async Task<FetchResponse> FetchAsync(string bytes, FetchSettings? settings = null)
    {
        using var server = new RawServer(_ => bytes);
        return await FetchAsync(server.Url(), settings ?? Local);
    }

    private static async Task<FetchResponse> FetchAsync(CanonicalUrl url, FetchSettings settings)
    {
        using var fetcher = LoopbackNetwork.Fetcher(new FetcherOptions { Settings = settings, ConnectTimeout = TimeSpan.FromSeconds(30) });
        return await fetcher.FetchAsync(new(url), default);
    }

    private static string Pack(string bytes, string codings)
    {
        foreach (var coding in codings.Split([' ', ','], StringSplitOptions.RemoveEmptyEntries))
        {
            var packed = new MemoryStream();
            Stream packer = coding switch
            {
                "gzip" => new GZipStream(packed, CompressionLevel.Optimal),
                "zlib" => new ZLibStream(packed, CompressionLevel.Optimal),
                "deflate" => new DeflateStream(packed, CompressionLevel.Optimal),
                "br" => new BrotliStream(packed, CompressionLevel.Optimal),
                _ => new ZstandardStream(packed, CompressionLevel.Optimal),
            };
            packer.Write(Encoding.Latin1.GetBytes(bytes));
            packer.Dispose();
            bytes = Encoding.Latin1.GetString(packed.ToArray());
        }

        return bytes;
    }

    private sealed class OneTimer : TimeProvider, ITimer
    {
        public TimeSpan Now { get; set; }

        public TimeSpan Due { get; private set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Now.Ticks;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) => this;

        public bool Change(TimeSpan dueTime, TimeSpan period) => (Due = dueTime) == dueTime;

        public void Dispose() { }

        public ValueTask DisposeAsync() => default;
    }
}
