using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;
using Wetware.Crawler.Fetch;
using Wetware.Protocol.Crawls;
using static Wetware.Crawler.Tests.RawServer;

namespace Wetware.Crawler.Tests;

/// <summary>Headers, cookies and credentials go to their sites only.</summary>
public class AccessTests
{
    private const string Html = "Content-Type: text/html";

    [Fact]
    public async Task A_redirect_carries_no_secret_to_another_site()
    {
        using var proxy = new RawServer(request =>
            request.Split(' ')[1] switch
            {
                "http://a.test/" => Response("Location: http://sub.a.test/", status: 302),
                "http://sub.a.test/" => Response("Location: http://b.test/", status: 302),
                _ => Response(Html),
            }
        );
        var settings = new FetchSettings
        {
            Headers = [new("http://a.test", "X-Key", "SECRET")],
            GivenCookies = [new("a.test", "s", "SECRET")],
        };
        await CrawlAsync(proxy, "http://a.test/", settings.WithCredentialsOf(["http://d%C3%A9:p%40ss@a.test/x"]));
        Assert.Equal(3, proxy.Requests.Count);
        Assert.All(["X-Key: SECRET\n", "Cookie: s=SECRET\n", "Authorization: Basic ZMOpOnBAc3M=\n"], line =>
            Assert.Equal([true, false, false], proxy.Requests.Select(request => request.Contains(line, StringComparison.Ordinal)))
        );
    }

    [Theory]
    [InlineData("http://a.test", "https://a.test/", true)]
    [InlineData("https://a.test", "http://a.test/", false)]
    [InlineData("https://a.test", "https://a.test:8443/", false)]
    [InlineData("https://A.test:443/", "https://a.test/x", true)]
    public void A_header_is_bound_to_its_origin(string site, string url, bool isSent) =>
        Assert.Equal(isSent, new SiteAccess(new() { Headers = [SiteHeader.Bearer(site, "t")] }).HeadersFor(Samples.Url(url)).Any());

    [Theory]
    [InlineData("https://www.a.test/app/x", "s=new", "s=new; t=2")]
    [InlineData("https://a.test/app", "", "t=2; s=1")]
    [InlineData("http://a.test/app", "", "s=1")]
    [InlineData("https://a.test/apple", "", "s=1")]
    [InlineData("https://nota.test/app", "", "")]
    public void A_given_cookie_keeps_to_its_domain_path_and_scheme_and_yields_to_a_newer_one(string url, string learned, string sent)
    {
        var wide = new SiteCookie("a.test", "s", "1") { IncludesSubdomains = true };
        var access = new SiteAccess(new() { GivenCookies = [wide, wide with { Name = "t", Value = "2", Path = "/app", IsSecure = true }] });
        Assert.Equal(sent, access.CookiesFor(Samples.Url(url), learned));
    }

    [Theory]
    [InlineData("; Domain=news.test", 2, true)]
    [InlineData("; domain=.NEWS.test", 2, true)]
    [InlineData("", 2, false)]
    [InlineData("; Domain=test", 2, false)]
    [InlineData("; Domain=www.news.test", 2, false)]
    [InlineData("; Domain=news.test", 0, false)]
    public async Task A_cookie_reaches_the_domain_that_it_may_name(string attribute, int level, bool opens)
    {
        using var proxy = new RawServer(request =>
            request.Contains("//consent.", StringComparison.Ordinal)
                ? Response($"Location: http://www.news.test/\nSet-Cookie: ok=1{attribute}", status: 302)
            : request.Contains("ok=1", StringComparison.Ordinal) ? Response(Html)
            : Response("Location: http://consent.news.test/", status: 302)
        );
        Assert.Equal(opens, Assert.Single(await CrawlAsync(proxy, "http://www.news.test/", new(), level)).Outcome == PageOutcome.Page);
    }

    [Fact]
    public async Task No_secret_is_archived_printed_or_quoted()
    {
        using var server = new RawServer(_ => Response(Html + "\nSet-Cookie: s=SECRET", "text"));
        var (site, header) = (server.Url().Origin, new SiteHeader(server.Url().Origin, "x-key", "SECRET"));
        var settings = new FetchSettings
        {
            Archive = true,
            AllowedNetworks = ["loopback"],
            Headers = [header, SiteHeader.Bearer(site, "SECRET")],
            GivenCookies = [new("127.0.0.1", "s", "SECRET")],
        };
        using var fetcher = LoopbackNetwork.Fetcher(new() { Settings = settings, ConnectTimeout = TimeSpan.FromSeconds(30) });
        var exchange = (await fetcher.FetchAsync(new(server.Url()), TestContext.Current.CancellationToken)).Exchange!;
        var reason = FetchRules.Reject(new() { Headers = [header with { Value = "SECRET\r\nX: y" }] });
        Assert.Equal(
            (4, "the value of the header x-key must be printable ASCII"),
            (Assert.Single(server.Requests).Split("SECRET").Length, reason)
        );
        Assert.DoesNotContain(
            "SECRET",
            $"{string.Concat(exchange.Request.Concat(exchange.Headers.Lines))}{header}{settings.GivenCookies[0]}",
            StringComparison.Ordinal
        );
    }

    [Fact]
    [Long]
    public async Task A_refused_certificate_has_its_cause_and_one_host_can_go_unverified()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = DateTimeOffset.UtcNow;
        using var certificate = new CertificateRequest("CN=other", key, HashAlgorithmName.SHA256).CreateSelfSigned(
            now.AddDays(-1),
            now.AddDays(1)
        );
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, port => port.UseHttps(certificate)));
        await using var app = builder.Build();
        app.Run(context => TestSite.Html(context));
        await app.StartAsync(TestContext.Current.CancellationToken);
        Assert.StartsWith(
            "TLS failed: the certificate is self-signed",
            await ErrorAsync(new() { UnverifiedHosts = ["localhost"] }),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "another host name",
            await ErrorAsync(new() { TrustedRoots = certificate.ExportCertificatePem() }),
            StringComparison.Ordinal
        );
        Assert.Empty(await ErrorAsync(new() { UnverifiedHosts = ["127.0.0.1"] }));

        async Task<string> ErrorAsync(FetchSettings settings)
        {
            await using var crawl = new Crawl(
                Samples.Url(app.Urls.First()),
                new() { Settings = settings, ConnectTimeout = TimeSpan.FromSeconds(30) }
            );
            crawl.AddWorker();
            return (await crawl.FinishAsync())["/"].Error;
        }
    }

    [Theory]
    [InlineData(false, "")]
    [InlineData(true, "a b")]
    public void The_owner_of_a_site_can_ignore_its_robots_tags(bool ignores, string links)
    {
        var page = Samples.Read(
            "<a href=a><a rel=nofollow href=b><a href=mailto:c>",
            Html + "\nX-Robots-Tag: none",
            new() { IgnoreRobotsTags = ignores }
        );
        Assert.Equal((links, !ignores, ignores ? 0u : 1u, 0u), (page.Listed(), page.NoIndex, page.Skipped.NoFollow, page.Skipped.Invalid));
    }

    private static async Task<List<PageItem>> CrawlAsync(RawServer proxy, string start, FetchSettings settings, int level = 2)
    {
        var rules = new CrawlRequest([])
        {
            Hosts = ["*"],
            IgnoreRobots = true,
            Level = level,
        };
        await using var crawl = new Crawl(
            Samples.Url(start),
            new() { Settings = settings with { Proxy = proxy.Url().Origin } },
            rules: rules
        );
        crawl.AddWorker();
        return await crawl.ListAsync();
    }
}
