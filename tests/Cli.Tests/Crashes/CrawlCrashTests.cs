using System.Text.Json;
using Wetware.Cli.Tests.Programs;
using Wetware.Core;
using Wetware.Testing;

namespace Wetware.Cli.Tests.Crashes;

/// <summary>Nodes are killed with SIGKILL during a crawl. To repeat a failure, set WW_SEED to the printed value.</summary>
public sealed class CrawlCrashTests
{
    private const int Pages = 200;

    [Fact]
    [Long]
    public async Task One_of_three_dies_and_comes_back_and_every_page_is_found_once()
    {
        var prng = new Prng(Property.Seed());
        await using var site = await TestSite.StartAsync(prng.Fork(), Pages);
        using var cluster = await Trio.StartAsync(isMixed: true);
        var victim = cluster.Nodes[(int)prng.Below(3)];
        site.StrikeAt(prng.Between(1, Pages), victim.Kill);
        var crawl = CrawlAsync(cluster, site);
        await Patience.For(site.Struck, "the strike");
        if (prng.Chance(0.25))
        {
            RequireDone(await crawl);
        }

        await victim.StartAsync();
        RequireDone(await crawl);
        await RequireEachPageOnceAsync(site, victim);
        await cluster.ConvergedAsync();
    }

    [Fact]
    [Long]
    public async Task Without_a_majority_nothing_changes_until_a_node_is_back()
    {
        var prng = new Prng(Property.Seed());
        await using var site = await TestSite.StartAsync(prng.Fork(), Pages);
        using var cluster = await Trio.StartAsync();
        var order = cluster.Nodes.ToArray();
        prng.Shuffle(order.AsSpan());
        var (survivor, first, second) = (order[0], order[1], order[2]);
        site.StrikeAt(prng.Between(1, Pages - 50), () =>
        {
            first.Kill();
            second.Kill();
        });
        var crawl = CrawlAsync(cluster, site);
        await Patience.For(site.Struck, "the strike");

        var before = (
            await Patience.Until(survivor.StatusAsync, status => status?.Leader == NodeId.None, "the survivor to miss its leader")
        )!;
        // On a busy host, the short timeout can end before the command has connected.
        string[] results = ["results", "1", "--timeout", "2", "--join", survivor.Address];
        var asked = await Patience.Until(() => Ww.RunAsync(results), ended => ended.Code != 3, "a connection to the survivor");
        asked.Refused(5, "did not answer within 2 s");
        var shown = await Ww.RunAsync("status", "--join", survivor.Address);
        Assert.Equal(5, shown.Code);
        Assert.Contains("no leader: 2 of 3 voters must be up", shown.Output, StringComparison.Ordinal);
        var after = (await survivor.StatusAsync())!;
        Assert.Equal((before.Commit, before.Applied, before.Digest), (after.Commit, after.Applied, after.Digest));
        Assert.False(crawl.IsCompleted);

        await first.StartAsync();
        RequireDone(await crawl);
        await RequireEachPageOnceAsync(site, first);
        await second.StartAsync();
        await cluster.ConvergedAsync();
    }

    /// <summary>Runs a crawl to its end, through any nodes that answer.</summary>
    private static Task<Ended> CrawlAsync(Trio cluster, TestSite site) =>
        Ww.RunAsync(["crawl", site.Root, "--json", "--workers", "4", "--timeout", "80", .. cluster.Join]);

    private static void RequireDone(Ended crawl)
    {
        using var end = JsonDocument.Parse(crawl.Succeeded().Output);
        Assert.Equal("Done", end.RootElement.GetProperty("state").GetString());
        Assert.Equal(Pages, end.RootElement.GetProperty("results").GetInt32());
    }

    private static async Task RequireEachPageOnceAsync(TestSite site, WwNode node)
    {
        var results = (await Ww.RunAsync("results", "1", "--json", "--join", node.Address)).Succeeded();
        var pages = new List<string>();
        foreach (var line in results.OutputLines)
        {
            using var result = JsonDocument.Parse(line);
            pages.Add(result.RootElement.GetProperty("url").GetString()!);
            Assert.Equal("Page", result.RootElement.GetProperty("outcome").GetString());
        }

        Assert.Equal(site.Reachable, pages.Order(StringComparer.Ordinal));
    }
}
