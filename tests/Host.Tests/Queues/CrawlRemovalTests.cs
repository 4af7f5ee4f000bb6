using Wetware.Protocol.Crawls;

namespace Wetware.Host.Tests.Queues;

/// <summary>What a crawl has stored does not stay for longer than it is needed.</summary>
public sealed class CrawlRemovalTests(QueueNode shared) : IClassFixture<QueueNode>
{
    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_cancelled_crawl_gives_back_its_URLs_and_a_deleted_one_everything()
    {
        var crawls = shared.Node.Session.Crawls;
        // No URL can be fetched, so all of them are retried later.
        var seeds = Enumerable.Range(0, 50).Select(static i => $"http://127.0.0.1:1/{i}").ToArray();
        var id = await crawls.StartAsync(
            new CrawlRequest(seeds) { Fetch = new() { AllowedNetworks = ["loopback"] } },
            cancellationToken: Limit
        );
        await WhenAsync(id, static status => status.Found == 50);

        await crawls.CancelAsync(id, Limit);
        await WhenAsync(id, static status => status is { State: CrawlState.Cancelled, Waiting: 0, Leased: 0, Found: 50 });

        await crawls.DeleteAsync(id, Limit);
        await WhenAsync(id, static status => status.Found == 0);
        await crawls.DeleteAsync(id, Limit);
    }

    private async Task WhenAsync(ulong id, Func<CrawlStatus, bool> isReached)
    {
        while (!isReached(await shared.Node.Session.Crawls.StatusAsync(id, Limit)))
        {
            await Task.Delay(20, Limit);
        }
    }
}
