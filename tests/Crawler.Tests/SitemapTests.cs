using System.IO.Compression;
using System.Text;
using Wetware.Crawler.Fetch;
using Wetware.Protocol.Crawls;
using static Wetware.Crawler.Tests.RawServer;

namespace Wetware.Crawler.Tests;

/// <summary>A sitemap is read by its content and within its own limits, or its result says why not.</summary>
public class SitemapTests
{
    private const string Map = "<?xml version='1.0'?><urlset><url><loc>@/page</loc></url></urlset>";
    private const string Mark = "\u00EF\u00BB\u00BF";
    private const string Xml = "Content-Type: application/xml";

    [Theory]
    [InlineData(Xml, Map, true)]
    [InlineData("Content-Type: text/html", Map, true)]
    [InlineData("Content-Type: image/png\nX-Robots-Tag: none\nContent-Language: fr", Map, false)]
    [InlineData(Xml + "\nContent-Encoding: gzip", Map, false)]
    [InlineData(Xml, "\n" + Mark + Mark + Map, false)]
    [InlineData(Xml, "<br />\n<b>Deprecated</b>: old call<br />\n" + Map, false)]
    [InlineData(Xml, "<urlset xmlns:s='x'><s:url><s:loc>@/page</s:loc></s:url></urlset>", false)]
    [InlineData("Content-Type: text/html", Mark + Mark + "@/page\r\n", false)]
    [InlineData("Content-Type: text/plain", "@/page\t2026-01-01\n", true)]
    public async Task A_sitemap_is_recognized_by_its_content(string head, string body, bool isPacked)
    {
        var results = await CrawlAsync(origin => Response(head, Pack(body.Replace("@", origin, StringComparison.Ordinal), isPacked)));
        Assert.Equal(("", PageOutcome.Page), (results["/map"].Error, results["/page"].Outcome));
    }

    [Theory]
    [InlineData("<html><title>Not found</title><a href=/page>", "not a sitemap", false)]
    [InlineData("", "not a sitemap", false)]
    [InlineData("<urlset><url><loc>/page</loc></url><url><loc>/ha", "the sitemap breaks off", true)]
    public async Task An_unreadable_sitemap_fails(string body, string error, bool hasPage)
    {
        var results = await CrawlAsync(_ => Response(Xml, body));
        Assert.Equal((PageOutcome.Failed, hasPage ? 3 : 2), (results["/map"].Outcome, results.Count));
        Assert.StartsWith(error, results["/map"].Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Indexes_nest_on_any_host_up_to_a_limit_and_take_nothing_of_the_budget_for_pages()
    {
        using var other = new RawServer(request =>
            int.TryParse(request.Split(' ')[1][1..], out var level)
                ? Response(Xml, $"<sitemapindex><loc>/{level + 1}</loc><loc>/1</loc><loc>/pages</loc></sitemapindex>")
                : Response(Xml, "<urlset><loc>/foreign</loc></urlset>")
        );
        var results = await CrawlAsync(
            _ => Response(Xml, $"<sitemapindex><loc>{other.Url("/1")}</loc><loc>/pages.xml</loc></sitemapindex>"),
            new() { AllowedNetworks = ["loopback"] }
        );
        Assert.Equal(
            "/1 /2 /3 /4 /5 /map /page /pages /pages.xml /robots.txt",
            string.Join(' ', results.Keys.Order(StringComparer.Ordinal))
        );
        Assert.Equal((3u, 1u), (results["/5"].Skipped.Sitemaps, results["/pages"].Skipped.OutOfScope));
    }

    [Fact]
    public async Task A_sitemap_passes_the_address_guard()
    {
        using var other = new RawServer(_ => Response(Xml, "<urlset/>"));
        var results = await CrawlAsync(_ => Response(Xml, $"<sitemapindex><loc>{other.Url("/inner")}</loc></sitemapindex>"));
        Assert.Equal(PageReport.Explain(FetchProblem.AddressForbidden), results["/inner"].Error);
        Assert.Empty(other.Requests);
    }

    [Theory]
    [InlineData("utf-16")]
    [InlineData("utf-16be")]
    [InlineData("utf-8")]
    public void The_rules_of_a_robots_file_survive_its_encoding(string name)
    {
        const string Text = "User-agent: *\r\nDisallow: /caf\u00E9\r\n";
        Assert.All([Text, "\uFEFF" + Text, "\uFEFF\uFEFF" + Text], text =>
            Assert.False(RobotsParser.Parse(Encoding.GetEncoding(name).GetBytes(text), "wetware").Allows("/caf%C3%A9"))
        );
    }

    private static string Pack(string text, bool isPacked)
    {
        using var packed = new MemoryStream();
        using (var packer = new GZipStream(packed, CompressionLevel.Fastest))
        {
            packer.Write(Encoding.Latin1.GetBytes(text));
        }

        return isPacked ? Encoding.Latin1.GetString(packed.ToArray()) : text;
    }

    /// <summary>Every limit for pages is too low for the sitemaps. The budget has room for the start URL and one page.</summary>
    private static async Task<Dictionary<string, PageItem>> CrawlAsync(Func<string, string> map, FetchSettings? settings = null)
    {
        using var server = new RawServer(request =>
            request.Split(' ')[1] switch
            {
                "/robots.txt" => Response("Content-Type: text/plain", "Sitemap: /map"),
                "/map" => map("http://" + request.Split("Host: ")[1].Split('\n')[0]),
                "/pages.xml" => Response(Xml, "<urlset><loc>/other</loc><loc>/page</loc></urlset>"),
                _ => Response("Content-Type: text/html"),
            }
        );
        settings = (settings ?? new()) with { Sitemaps = true, BodyBytesMax = 20, LinksMax = 1, Follow = LinkKinds.None };
        var rules = new CrawlRequest([])
        {
            Include = ["/page"],
            Exclude = ["/map"],
            Languages = ["en"],
        };
        await using var crawl = new Crawl(
            server.Url("/robots.txt"),
            new FetcherOptions { Settings = settings },
            1,
            pagesMax: 2,
            rules: rules
        );
        crawl.AddWorker();
        return await crawl.FinishAsync();
    }
}
