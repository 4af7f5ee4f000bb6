using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Host.Services.Queues.Local;
using Wetware.Protocol.Crawls;

namespace Wetware.Host.Tests.Groups;

/// <summary>A crawl in three groups. Its pages are a chain through all hosts, so its only URL is often in an outbox.</summary>
[Long]
public sealed class PartitionedCrawlTests
{
    private const int Hosts = 8;
    private const int Pages = 40;
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(120);
    private volatile bool _isSecretRead;
    private string[] _roots = [];

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Links_redirects_robots_and_archives_cross_groups_and_leave_nothing_behind()
    {
        Assert.SkipWhen(OperatingSystem.IsMacOS(), "the system has only one loopback address");
        await using var site = await SiteAsync();
        await using var cluster = await ClusterSteps.MeetAsync(1, WetwareOptions.Default with { FoundAfter = TimeSpan.Zero });
        var (node, crawls) = (cluster.Nodes[0], cluster.Nodes[0].Session.Crawls);
        var request = new CrawlRequest([UrlOf("page", 0)])
        {
            Hosts = ["*"],
            Partitions = 3,
            Fetch = new() { AllowedNetworks = ["loopback"], Archive = true },
        };
        var refusal = await Assert.ThrowsAnyAsync<WetwareException>(() => crawls.StartAsync(request, Limit));
        Assert.Contains("ww group grow 3", refusal.Message, StringComparison.Ordinal);
        await node.Session.Groups.GrowAsync(3, 3, s_patience, Limit);

        var id = await crawls.StartAsync(request, Limit);
        var status = await EndAsync(node, id);
        var items = await crawls.ResultsAsync(id, 0, Limit).Select(static one => one.Item).ToListAsync(Limit);
        string[] pages = [.. Enumerable.Range(0, Pages).Select(page => UrlOf("page", page)).Order(StringComparer.Ordinal)];
        Assert.Equal(
            pages,
            items.Where(static item => item.Outcome == PageOutcome.Page).Select(static item => item.FinalUrl).Order(StringComparer.Ordinal)
        );
        Assert.Equal((CrawlState.Done, (ulong)items.Count, (ulong)Hosts), (status.State, status.Found, status.Refused));
        Assert.False(_isSecretRead);
        var archived = await crawls.ArchiveAsync(id, 0, Limit).Select(static one => one.Response).ToListAsync(Limit);
        Assert.Equal(pages, archived.Where(static one => one.Status == 200).Select(static one => one.Url).Order(StringComparer.Ordinal));
        Assert.Equal(Pages / 2, archived.Count(static one => one.Status == 302));
        var outboxes = (await QueuesAsync(node)).Where(static one => one.Queue.StartsWith("ww/outbox/", StringComparison.Ordinal)).ToList();
        Assert.Contains(outboxes, static outbox => outbox.Stats.Acked > 0);
        Assert.All(outboxes, static outbox => Assert.Equal(0UL, outbox.Stats.Dropped));

        await crawls.DeleteAsync(id, Limit);
        Assert.DoesNotContain(await QueuesAsync(node), static queue => queue.Queue.Split('/') is ["ww", "crawl" or "outbox", ..]);
    }

    private static async Task<IReadOnlyList<QueueSum>> QueuesAsync(WetwareNode node) =>
        await node.Consensus.Loop.CallAsync(node.Consensus.Group.Id, node.Consensus.States.ListQueues);

    private static async Task<CrawlStatus> EndAsync(WetwareNode node, ulong id)
    {
        while (true)
        {
            var changed = node.GroupsChanged;
            if (await node.Session.Crawls.StatusAsync(id, Limit) is { HasEnded: true } status)
            {
                return status;
            }

            await changed.WaitAsync(s_patience, Limit);
        }
    }

    private string UrlOf(string kind, int page) => $"{_roots[(page + (kind == "page" ? 0 : 3)) % Hosts]}/{kind}/{page}";

    private async Task<WebApplication> SiteAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        foreach (var host in Enumerable.Range(1, Hosts))
        {
            builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(new IPAddress([127, 0, 0, (byte)host]), 0));
        }

        var app = builder.Build();
        app.MapGet("/robots.txt", () => Results.Redirect(_roots[0] + "/rules"));
        app.MapGet("/rules", static () => "User-agent: *\nDisallow: /secret");
        app.MapGet("/secret", () => _isSecretRead = true);
        app.MapGet("/moved/{page:int}", (int page) => Results.Redirect(UrlOf("page", page)));
        app.MapGet("/page/{page:int}", (int page) =>
            Results.Text($"<a href=/secret>a</a><a href={UrlOf(page % 2 == 0 ? "moved" : "page", (page + 1) % Pages)}>b</a>", "text/html")
        );
        await app.StartAsync(Limit);
        _roots = [.. app.Urls];
        return app;
    }
}
