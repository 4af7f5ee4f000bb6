using System.Text;
using Wetware.Cli.Demo;
using Wetware.Cli.Tests.Programs;
using Wetware.Client;
using Wetware.Core;
using Wetware.Testing;

namespace Wetware.Cli.Tests.Crashes;

/// <summary>The sample <c>crawler.c</c>. To repeat a failure, set WW_SEED to the printed value.</summary>
[Long]
public sealed class CrawlerProgramTests
{
    [Fact]
    public async Task A_node_is_killed_and_every_page_of_the_demo_site_is_in_the_results_once()
    {
        var (prng, folder) = (new Prng(Property.Seed()), Path.Combine(AppContext.BaseDirectory, "site"));
        await using var site = await SiteServer.StartAsync(folder, TestContext.Current.CancellationToken);
        using var cluster = await Trio.StartAsync();
        var (victim, entry) = (await cluster.LeaderAsync(), cluster.Nodes[(int)prng.Below(3)]);
        await using var client = await WetwareClient.ConnectAsync(
            [cluster.Nodes.First(node => node != victim).Address],
            WetwareClientOptions.Default
        );
        var (urls, results) = (
            await client.Session.Queues.OpenAsync("crawler/urls", new(Dedupe: true)),
            await client.Session.Queues.OpenAsync("crawler/results")
        );

        // While this lease lasts, no worker ends. So the kill cannot come too late.
        await urls.PublishAsync("hold"u8.ToArray(), PublishOptions.Keyed("hold"));
        await using var hold = await urls.ConsumeAsync().FirstAsync();
        var (rom, grants) = (
            Path.Combine(AppContext.BaseDirectory, "crawler.wasm"),
            "anchors,processes,queues,http=" + site.Root.Authority
        );
        var run = Ww.RunAsync("run", "--join", entry.Address, "--grant", grants, rom, site.Root.ToString());
        foreach (var node in cluster.Nodes)
        {
            await using var one = await WetwareClient.ConnectAsync([node.Address], WetwareClientOptions.Default);
            await Patience.Until(
                () => one.Session.Processes.ListAsync(),
                all => run.IsCompleted || all.Any(static process => process.Arguments.Contains("worker")),
                "a worker"
            );
        }

        var pages = (ulong)prng.Between(20, 100);
        await Patience.Until(() => results.StatsAsync(), stats => run.IsCompleted || stats.Accepted >= pages, "the first results");
        victim.Kill();
        await hold.AckAsync();

        Assert.StartsWith("2 of 3 workers finished", (await run).Succeeded().Output, StringComparison.Ordinal);
        var origin = site.Root.ToString().Length - 1;
        var lines = await results
            .ScanAsync()
            .Select(one => Encoding.UTF8.GetString(one.Payload.Span)[origin..].Split('\n')[0].Split('\t'))
            .ToListAsync();
        Assert.Distinct(lines.Select(static line => line[0]));
        var found = lines.ToDictionary(static line => line[0]);
        var expected = (await File.ReadAllLinesAsync(Path.Combine(folder, "expected.tsv"))).Select(static line => line.Split('\t')).Skip(1);
        Assert.All(expected, line => Assert.Equal(line[2], line[2] == "302" ? found[line[0]][1] : FinalStatus(line[0])));

        string FinalStatus(string path) => found[path] is [_, ['3', ..], var target] ? FinalStatus(target[origin..]) : found[path][1];
    }
}
