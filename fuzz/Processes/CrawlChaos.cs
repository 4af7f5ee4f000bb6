using System.CommandLine;
using System.Diagnostics;
using System.Net;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Crawls;
using Wetware.Tooling;

namespace Wetware.Fuzz.Processes;

/// <summary>
/// Nodes are killed, added and removed during a crawl. Each page must have one result, the counts must add up at all times, and no web host
/// may get two requests closer together than its Crawl-delay.
/// </summary>
internal sealed class CrawlChaos(Cluster cluster, uint partitions, Prng random, CancellationToken stop)
{
    private const int Faults = 8;

    /// <summary>The number of pages of the host with a Crawl-delay of 100 ms. They make the crawl outlast the faults.</summary>
    private const int SlowPages = 800;
    private static readonly TimeSpan s_stuck = TimeSpan.FromSeconds(90);
    private Prng _random = random;

    public static Command Command(Func<Cluster, string, Func<Task>, Task<int>> report)
    {
        var (seed, pages) = (new SeedOption(), new CountOption("--pages", 100_000, "Pages of the hosts without a delay.", min: 1000));
        var parts = new CountOption("--partitions", 1, "Placement groups that share the frontier.", min: 1);
        var command = new Command("crawl", "Nodes are killed, added and removed during a crawl of fast and slow hosts.")
        {
            seed,
            pages,
            parts,
        };
        command.SetAction(
            async (parsed, end) =>
            {
                var (chosen, count) = (seed.Of(parsed), parsed.GetValue(pages));
                var again = $"crawl --pages {count} --partitions {parsed.GetValue(parts)} --seed {chosen}";
                Console.WriteLine(again);
                using var nodes = new Cluster(["--snapshot-entries", "10000"], hasLan: false);
                GeneratedHost[] hosts =
                [
                    .. Enumerable.Range(1, 4).Select(i => new GeneratedHost(count / 4, TimeSpan.Zero, At(i))),
                    .. Enumerable.Range(1, 4).Select(i => new GeneratedHost(SlowPages / i, TimeSpan.FromMilliseconds(100 * i), At(4 + i))),
                ];
                for (var i = 0; i < 4; i++)
                {
                    hosts[i].Linked = hosts[(i + 1) % 4].Root;
                }

                var code = await report(nodes, again, () =>
                        new CrawlChaos(nodes, (uint)parsed.GetValue(parts), new Prng(chosen), end).RunAsync(hosts)
                    )
                    .ConfigureAwait(false);
                Array.ForEach(hosts, static host => host.Dispose());
                return code;
            }
        );
        return command;
    }

    private static IPEndPoint At(int host) => new(new IPAddress([127, 0, 0, (byte)host]), 0);

    private static void Require(bool holds, string otherwise)
    {
        if (!holds)
        {
            throw new ProcessFailure(otherwise);
        }
    }

    private async Task RunAsync(GeneratedHost[] hosts)
    {
        while (cluster.Hosts.Count < 3)
        {
            cluster.Add();
            await cluster.SettledAsync(stop).ConfigureAwait(false);
        }

        if (partitions > 1)
        {
            await cluster.GrowAsync((int)partitions, Clients.Queue, Clients.Other, stop).ConfigureAwait(false);
        }

        var expected = hosts
            .SelectMany(static host => Enumerable.Range(0, host.Pages).Select(page => $"{host.Root}{page}"))
            .ToHashSet(StringComparer.Ordinal);
        var request = new CrawlRequest([.. hosts.Select(static host => host.Root + "0")])
        {
            Partitions = partitions,
            Fetch = new() { AllowedNetworks = ["loopback"] },
        };
        var id = await AskAsync(crawls => crawls.StartAsync(request, stop)).ConfigureAwait(false);
        for (var fault = 0; fault < Faults; fault++)
        {
            var results = (ulong)(expected.Count / Faults * fault) + _random.Below(100);
            var status = await AskAsync(crawls => FollowAsync(crawls, id, results)).ConfigureAwait(false);
            Console.WriteLine($"{status.Results, 8} results: {await StrikeAsync(fault).ConfigureAwait(false)}");
            await cluster.SettledAsync(stop).ConfigureAwait(false);
        }

        await AskAsync(crawls => FollowAsync(crawls, id, ulong.MaxValue)).ConfigureAwait(false);
        foreach (
            var (_, item) in await AskAsync(crawls => crawls.ResultsAsync(id, 0, stop).ToListAsync(stop).AsTask()).ConfigureAwait(false)
        )
        {
            Require(item.Outcome == PageOutcome.Page && expected.Remove(item.Url), $"{item.Url} has a wrong or second result {item.Error}");
        }

        Require(expected.Count == 0, $"{expected.Count} pages have no result");
        await cluster.AgreedAsync(stop).ConfigureAwait(false);
        foreach (var host in hosts)
        {
            Console.WriteLine(
                $"{host.Pages} pages, {host.Requests} requests and {host.RobotsRequests} for robots.txt; "
                    + $"delay {(int)host.Delay.TotalMilliseconds} ms, shortest gap {(int)host.GapMin.TotalMilliseconds} ms"
            );
            Require(host.GapMin >= host.Delay, "a gap is below the delay");
        }
    }

    private async Task<string> StrikeAsync(int fault)
    {
        var views = await cluster.SettledAsync(stop).ConfigureAwait(false);
        var index = fault % 4 == 0 ? Array.FindIndex(views, static view => view.IsLeader) : _random.Between(0, views.Length - 1);
        var node = cluster.Hosts[index];
        switch (fault % 4)
        {
            case 1:
                return $"node {cluster.Add().Number} joins";
            case 3:
                var refusal = await WwCommand
                    .RunAsync(cluster.Addresses, "member", "remove", views[index].Node.ToString())
                    .ConfigureAwait(false);
                Require(refusal is null, $"the removal was refused: {refusal}");
                cluster.Hosts.Remove(node);
                node.Kill();
                return $"node {node.Number} is removed";
            default:
                node.Kill();
                cluster.Start(node);
                return $"{(views[index].IsLeader ? "leader" : "node")} {node.Number} is killed and started";
        }
    }

    private async Task<CrawlStatus> FollowAsync(CrawlClient crawls, ulong id, ulong results)
    {
        var (quiet, before) = (Stopwatch.StartNew(), 0UL);
        while (true)
        {
            var status = await crawls.StatusAsync(id, stop).ConfigureAwait(false);
            Require(status.Found == status.Waiting + status.Leased + status.Results, $"the counts do not add up: {status}");
            if (status.HasEnded || status.Results >= results)
            {
                return status;
            }

            (quiet, before) = (status.Results > before ? Stopwatch.StartNew() : quiet, status.Results);
            Require(quiet.Elapsed < s_stuck, $"the crawl is stuck: {status}");
            await Task.Delay(100, stop).ConfigureAwait(false);
        }
    }

    /// <summary>Asks a random node.</summary>
    private async Task<T> AskAsync<T>(Func<CrawlClient, Task<T>> ask)
    {
        var address = cluster.Addresses[_random.Between(0, cluster.Hosts.Count - 1)];
        var client = await WetwareClient
            .ConnectAsync([address], WetwareClientOptions.Default with { Timeout = s_stuck }, stop)
            .ConfigureAwait(false);
        await using var closing = client.ConfigureAwait(false);
        return await ask(client.Session.Crawls).ConfigureAwait(false);
    }
}
