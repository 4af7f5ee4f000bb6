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
    public async Task The_cookies_of_a_redirect_reach_its_target_through_another_node()
    {
        var redirect = await FetchAsync(Response("Set-Cookie: ok=1\nLocation: /", status: 302));
        using var server = new RawServer(_ => Response(Html));
        Assert.True(
            CrawlCodec.TryDecodeTask(
                CrawlCodec.Encode(new UrlTask(server.Url(), 0, "") { Hops = [server.Url()], Cookies = redirect.Cookies }),
                out var task
            )
        );
        using var other = new HttpFetcher(new FetcherOptions { Settings = Local });
        await other.FetchAsync(new(task.Target) { Cookies = task.Cookies }, default);
        Assert.Contains("Cookie: ok=1", server.Requests.Single(), StringComparison.Ordinal);
    }

    [Fact]
    public void Cookies_keep_to_their_host_path_scheme_time_and_room()
    {
        var jar = new CookieJar(TimeProvider.System);
        Set(
            "a=0; Path=/",
            "a=1; Path=/; Domain=example",
            "b=2",
            "c=3; Secure",
            "d=4",
            "d=; Max-Age=0",
            "e=5; expires=Thu, 01-Jan-1970 00:00:01 GMT"
        );
        Assert.Equal("b=2; a=1", jar.HeaderFor(Samples.Url("http://a.example/x/z")));
        Assert.Equal("a=1", jar.HeaderFor(Samples.Url("https://a.example/xy")));
        Assert.Equal("", jar.HeaderFor(Samples.Url("http://b.example/x/z")));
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
        Assert.Contains("/lonely", await CrawlAsync(server.Url("/robots.txt"), new() { Sitemaps = true }));
    }

    [Fact]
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
        using var fetcher = new HttpFetcher(new FetcherOptions { Settings = settings, ConnectTimeout = TimeSpan.FromSeconds(30) });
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
                _ => new ZstdSharp.CompressionStream(packed),
            };
            packer.Write(Encoding.Latin1.GetBytes(bytes));
            packer.Dispose();
            bytes = Encoding.Latin1.GetString(packed.ToArray());
        }

        return bytes;
    }
}
