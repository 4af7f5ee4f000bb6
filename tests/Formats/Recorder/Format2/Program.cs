using Wetware.Formats;
using Wetware.Host;
using Wetware.Host.Client;
using Wetware.Queue;
using static Wetware.Formats.ItemText;

// Records the fixture of format 2, whose release has another API and no backups: a single node, and a stopped cluster of three.
var fixture = Directory.CreateDirectory(Path.Combine(args[0], "format-2")).FullName;
var scratch = Directory.CreateTempSubdirectory("ww-record-").FullName;
await RecordNodeAsync(Path.Combine(scratch, "node"));
await RecordClusterAsync(Path.Combine(scratch, "cluster"));
Directory.Delete(scratch, recursive: true);
Console.WriteLine($"recorded {fixture}");

// The snapshot has an ended crawl, and the log a cancelled one and a running one with a program.
async Task RecordNodeAsync(string folder)
{
    using var site = new FixtureSite();
    List<string> items;
    await using (var node = await StartAsync(folder, snapshotEntries: 450, join: null))
    {
        var (crawls, request) = (node.Session.Crawls, new CrawlRequest([FixtureSite.Url]));
        var done = await crawls.StartAsync(request);
        await Polling.UntilAsync(async () => (await crawls.StatusAsync(done)).State == CrawlState.Done);
        var workload = new RandomWorkload(node.Session.Queues, seed: 1);
        await workload.RunAsync("first", 550);
        await workload.RunAsync("second", 150);
        await node.Session.Queues.ExecuteAsync(QueueCommand.CreateTopic("ww/mine", default));
        site.Stalls = true;
        var cancelled = await crawls.StartAsync(request);
        await Polling.UntilAsync(async () => (await crawls.StatusAsync(cancelled)).Results == 5);
        await crawls.CancelAsync(cancelled);
        var rom = await File.ReadAllBytesAsync(Path.Combine(args[0], "../Host.Tests/Guests/extract.wasm"));
        var running = await crawls.StartAsync(request with { Rom = rom, Delay = TimeSpan.FromMilliseconds(10) });
        await Polling.UntilAsync(async () => (await crawls.StatusAsync(running)).Results == 5);
        items = await ListAsync(node, [node]);
    }

    Save("node", folder, items);
}

// Member 2 stops early. Member 1 has all that was acknowledged. Member 0 also has an entry that it could not commit.
async Task RecordClusterAsync(string folder)
{
    var first = await StartAsync(Path.Combine(folder, "0"), snapshotEntries: 100_000, join: null);
    WetwareNode[] nodes =
    [
        first,
        await StartAsync(Path.Combine(folder, "1"), snapshotEntries: 150, first),
        await StartAsync(Path.Combine(folder, "2"), snapshotEntries: 70, first),
    ];
    await Polling.UntilAsync(() => Task.FromResult(nodes.All(static node => node.Groups[0].Voters.Length == 3)));
    var workload = new RandomWorkload(first.Session.Queues, seed: 2);
    await workload.RunAsync("first", 100);
    await nodes[2].StopAsync();
    await workload.RunAsync("second", 100);
    var items = await ListAsync(first, nodes);
    await nodes[1].StopAsync();
    _ = workload.SendAsync(workload.Encode(QueueCommand.CreateTopic("unacknowledged", default), 0, 0));
    await Task.Delay(300);
    await first.StopAsync();
    Save("cluster", folder, items);
}

static async Task<WetwareNode> StartAsync(string folder, ulong snapshotEntries, WetwareNode? join)
{
    var node = await WetwareNode.StartAsync(
        new()
        {
            DataFolder = folder,
            SnapshotEntries = snapshotEntries,
            ElectionTicks = 40,
            Listen = ["/ip4/127.0.0.28/tcp/0"],
            Join = join is null ? [] : [join.Addresses[0].ToString()],
        }
    );
    await Polling.UntilAsync(() => Task.FromResult(node.Groups[0].Leader.Value != 0));
    return node;
}

static async Task<List<string>> ListAsync(WetwareNode node, WetwareNode[] members)
{
    var items = members.Select(static member => $"member {member.Peer} {member.Groups[0].Node}").ToList();
    foreach (var (id, name, stats) in (await node.Session.Queues.QueryAsync(QueueQuery.Topics)).Topics)
    {
        if (!name.StartsWith("crawl", StringComparison.Ordinal))
        {
            items.Add(Line($"queue {id} {name} now {stats.Ready} {stats.Delayed} {stats.Leased} {stats.Dead}"));
            items.Add(
                Line($"queue {id} ever {stats.Accepted} {stats.Acked} {stats.Dropped} {stats.Duplicates} ")
                    + Line($"{stats.Refused} {stats.Expired} {stats.Nacked}")
            );
            var messages = (await node.Session.Queues.QueryAsync(QueueQuery.Scan(id, 0, 1000))).Entries;
            items.AddRange(messages.Select(one => Line($"queue {id} message {one.Offset} {one.State} {one.Attempts} {Show(one.Payload)}")));
        }
    }

    foreach (var crawl in await node.Session.Crawls.ListAsync())
    {
        items.Add(Line($"crawl {crawl.Id} {crawl.Seeds[0]} {crawl.State} found {crawl.Found} results {crawl.Results}"));
        await foreach (var (offset, item) in node.Session.Crawls.ResultsAsync(crawl.Id))
        {
            items.Add(
                Line($"crawl {crawl.Id} result {offset} {item.Url} {item.Status} '{item.Title}' ")
                    + Line($"{item.FetchedAt} {Show(Utf8(item.Extracted))}")
            );
        }
    }

    return items;
}

void Save(string name, string folder, List<string> items)
{
    FixtureArchive.Pack(folder, Path.Combine(fixture, name + ".tar.br"));
    File.WriteAllLines(Path.Combine(fixture, name + ".txt"), items);
}
