using Wetware.Core;
using Wetware.Host.Tests.Processes;
using Wetware.Protocol.Crawls;
using Wetware.Testing;

namespace Wetware.Host.Tests.Admission;

/// <summary>The right to crawl grants no other right.</summary>
[Long]
public sealed class CrawlRightsTests
{
    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_client_reaches_neither_programs_nor_the_inner_network_nor_the_crawls_of_others()
    {
        await using var cluster = new TestCluster();
        var policy = Path.Combine(cluster.Folder, "policy.toml");
        await File.WriteAllTextAsync(policy, "[role.spider]\ncrawls = true", Limit);
        await using var node = await cluster.StartClosedAsync("one", policy);
        await using var one = await ClosedNodes.ConnectAsync(node, cluster.Identity("a", "spider").File);
        await using var two = await ClosedNodes.ConnectAsync(node, cluster.Identity("b", "spider").File);
        var (owner, other, request) = (one.Session.Crawls, two.Session.Crawls, new CrawlRequest(["http://127.0.0.1:1/"]));
        var id = await owner.StartAsync(request, Limit);
        Task[] calls =
        [
            owner.StartAsync(request with { Rom = Roms.Extract }, Limit),
            owner.StartAsync(request with { Fetch = new() { AllowedNetworks = ["loopback"] } }, Limit),
            other.StatusAsync(id, Limit),
            other.PauseAsync(id, Limit),
            other.ResumeAsync(id, Limit),
            other.CancelAsync(id, Limit),
            other.DeleteAsync(id, Limit),
            other.ResultsAsync(id, 0, Limit).CountAsync(Limit).AsTask(),
        ];
        foreach (var call in calls)
        {
            Assert.Equal(FailureReason.Denied, (await Assert.ThrowsAnyAsync<WetwareException>(() => call)).Reason);
        }

        Assert.Contains("an address that is not public", calls[1].Exception!.InnerException!.Message, StringComparison.Ordinal);
        Assert.Empty(await other.ListAsync(Limit));
        Assert.Single(await owner.ListAsync(Limit));
        await node.Session.Crawls.DeleteAsync(id, Limit);
    }
}
