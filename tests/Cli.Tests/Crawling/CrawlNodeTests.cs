using Wetware.Cli.Connections;
using Wetware.Cli.Crawling;
using Wetware.Cli.Tests.Programs;
using Wetware.Client;
using Wetware.Crawler.Fetch;
using Wetware.Protocol.Crawls;
using Wetware.Testing;

namespace Wetware.Cli.Tests.Crawling;

/// <summary>What the options of scraping need of a node.</summary>
[Long]
public sealed class CrawlNodeTests
{
    private static readonly FetchSettings s_local = new() { AllowedNetworks = ["loopback"] };

    [Fact]
    public async Task A_page_handler_makes_items_and_links()
    {
        var handlers = new Dictionary<string, PageHandler>
        {
            ["own"] = (page, _) => new(new PageOutput { Items = [new { text = page.Text }], Links = ["/more"] }),
        };
        await using var cluster = await TestCluster.StartAsync(1, (options, _) => options with { PageHandlers = handlers });
        await using var site = await ScriptedSite.StartAsync((path, _) => "é" + path);

        var pages = await CrawlAsync(
            cluster.Session.Crawls,
            new([site.Root])
            {
                Fetch = s_local,
                Extract = new() { Handler = "own" },
            }
        );

        Assert.Equal(["""{"text":"é/"}""", """{"text":"é/more"}"""], pages.SelectMany(static page => page.Items));
    }

    [Fact]
    public async Task A_crawl_whose_number_was_never_noted_is_cancelled_by_the_next_run()
    {
        using var folder = new Folder();
        await using var site = await ScriptedSite.StartAsync((_, _) => "page");
        await using var node = await EmbeddedNode.StartAsync(
            folder.FullPath,
            renewal: null,
            new Connector(["/unix/unused"], [], WetwareClientOptions.Default),
            default
        );
        await using var client = await node.Connector.ConnectAsync(default);
        var (crawls, slow) = (client.Session.Crawls, new CrawlRequest([site.Root]) { Fetch = s_local, Delay = TimeSpan.FromHours(1) });
        var earlier = await crawls.StartAsync(slow);
        await new ResumeMarker(folder.FullPath).PrepareAsync(crawls, default);
        var orphan = await crawls.StartAsync(slow);

        await new ResumeMarker(folder.FullPath).PrepareAsync(crawls, default);

        Assert.Equal(CrawlState.Running, (await crawls.StatusAsync(earlier)).State);
        Assert.Equal(CrawlState.Cancelled, (await crawls.StatusAsync(orphan)).State);
    }

    private static async Task<List<PageItem>> CrawlAsync(CrawlClient crawls, CrawlRequest request)
    {
        var id = await crawls.StartAsync(request);
        await Patience.Until(() => crawls.StatusAsync(id), static status => status.HasEnded, "the end of the crawl");
        var pages = new List<PageItem>();
        await foreach (var (_, page) in crawls.ResultsAsync(id))
        {
            pages.Add(page);
        }

        return pages;
    }
}
