using System.Buffers;
using System.Buffers.Binary;
using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Client;
using Wetware.Core;
using Wetware.Formats;
using Wetware.Host.Backup;
using Wetware.Host.Migration;
using Wetware.Host.Platform.Storage;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Queues;
using static Wetware.Formats.ItemText;

namespace Wetware.Host.Tests.Formats;

/// <summary>Data folders of format 2. <c>tests/Formats/Recorder/Format2</c> says what they contain.</summary>
[Long]
[Simulated]
public sealed class MigrationTests : IDisposable
{
    private readonly CancellationTokenSource _limit = CancellationTokenSource.CreateLinkedTokenSource(
        TestContext.Current.CancellationToken
    );

    public MigrationTests() => _limit.CancelAfter(TimeSpan.FromMinutes(3));

    private CancellationToken Limit => _limit.Token;

    public void Dispose() => _limit.Dispose();

    [Fact]
    public async Task A_node_keeps_its_identity_queues_and_crawls_and_continues_a_running_one()
    {
        using var fixture = new Fixture(2, "node");
        using var site = await ServeAsync();
        var expected = fixture.Expected("node");
        Assert.Empty(Verifier.Verify(fixture.Folder).Problems);
        FolderMigration.Run(fixture.Folder, NullLogger.Instance, Limit);
        Assert.Equal(Lines(expected, "queue").Select(static line => line.Replace("ww/", "migrated/ww/")), QueuesIn(fixture.Folder));
        Assert.Empty(Verifier.Verify(fixture.Folder).Problems);

        await using var node = await StartAsync(fixture.Folder);
        await node.WhenReadyAsync(Limit);
        var crawls = node.Session.Crawls;
        await Eventually.TrueAsync(async () => (await crawls.StatusAsync(3, Limit)).HasEnded);

        Assert.Equal(expected[0], Describe(node));
        Assert.Equal(Lines(expected, "crawl 1"), await DescribeAsync(crawls, 1));
        Assert.Equal(Lines(expected, "crawl 2"), await DescribeAsync(crawls, 2));
        var continued = await DescribeAsync(crawls, 3);
        Assert.Equal($"crawl 3 {FixtureSite.Url} Done found 8 results 8", continued[0]);
        Assert.Equal(Lines(expected, "crawl 3 result"), continued[1..6]);
        Assert.Equal(["/last", "/late1", "/late2", "/robots.txt"], site.Requested.Distinct().Order(StringComparer.Ordinal));
        Assert.All(await crawls.ResultsAsync(3, 5, Limit).ToListAsync(Limit), static late =>
            Assert.Contains(late.Item.Url, late.Item.Extracted)
        );
        var keyed = await node.Session.Queues.FindAsync("first/1", Limit);
        Assert.Equal(new QueueOptions(Dedupe: true, AcceptedMax: 12), keyed.Options);
        Assert.Equal(PublishOutcome.Duplicate, (await keyed.PublishAsync(Utf8("x"), PublishOptions.Keyed("known"), Limit)).Outcome);
        var next = new CrawlRequest([FixtureSite.Url])
        {
            PagesMax = 1,
            Fetch = new() { AllowedNetworks = ["loopback"] },
        };
        Assert.Equal(4UL, await crawls.StartAsync(next, Limit));
        Assert.Equal(Protocol.ClusterLevel.Min + 2, FormatOf(fixture.Folder));
    }

    /// <summary>Member 0 has an entry that was never committed, member 1 has all committed ones, and member 2 lacks many.</summary>
    [Theory]
    [InlineData(1, 0)]
    [InlineData(0, 1)]
    public async Task Members_with_different_logs_agree_and_lose_nothing(int early, int late)
    {
        using var fixture = new Fixture(2, "cluster");
        var expected = fixture.Expected("cluster");
        await using var behind = await StartAsync(Path.Combine(fixture.Folder, "2"));
        await using var leader = await StartAsync(Path.Combine(fixture.Folder, $"{early}"), behind);
        await Task.WhenAll(leader.WhenReadyAsync(Limit), behind.WhenReadyAsync(Limit));
        await behind.Session.Keys.PutAsync("after", Utf8("the migration"), cancellationToken: Limit);

        await using var last = await StartAsync(Path.Combine(fixture.Folder, $"{late}"), behind);
        await last.WhenReadyAsync(Limit);

        WetwareNode[] nodes = [behind, leader, last];
        await Eventually.TrueAsync(() =>
            Task.FromResult(nodes.DistinctBy(static node => (node.Groups[0].Applied, node.Groups[0].Digest)).Count() == 1)
        );
        Assert.Equivalent(Lines(expected, "member"), nodes.Select(Describe), strict: true);
        Assert.All(nodes, node => Assert.Equivalent(nodes.Select(static one => one.Groups[0].Node), node.Groups[0].Voters, strict: true));
        Assert.NotNull(await last.Session.Keys.GetAsync("after", Limit));
        var (queues, messages) = (await last.Session.Queues.ListAsync(Limit), new List<string>());
        Assert.Equal(early == 0, queues.Any(static queue => queue.Name == "unacknowledged"));
        foreach (var queue in queues)
        {
            var all = (await last.Session.Queues.FindAsync(queue.Name, Limit)).ScanAsync(cancellationToken: Limit);
            messages.AddRange(
                await all.Select(one => Line($"queue {queue.Id} message {one.Offset} {one.Attempts} {Show(one.Payload)}"))
                    .ToListAsync(Limit)
            );
        }

        // Leases and delays have ended since, so the states are left out.
        var stored = expected.Select(static line => line.Split(' ')).Where(static words => words[2] == "message");
        Assert.Equal(stored.Select(static words => string.Join(' ', [.. words[..4], .. words[5..]])), messages);
    }

    [Fact]
    public void A_snapshot_and_the_commands_that_it_replaces_give_the_same_order_of_delivery()
    {
        using var fixture = new Fixture(2, "cluster");
        var (fromLog, fromSnapshot) = (Path.Combine(fixture.Folder, "0"), Path.Combine(fixture.Folder, "1"));

        FolderMigration.Run(fromLog, NullLogger.Instance, Limit);
        FolderMigration.Run(fromSnapshot, NullLogger.Instance, Limit);

        var expected = Lines(fixture.Expected("cluster"), "queue");
        Assert.Equal(expected, QueuesIn(fromLog).Take(expected.Length));
        Assert.NotEmpty(DeliveriesIn(fromLog));
        Assert.Equal(DeliveriesIn(fromSnapshot), DeliveriesIn(fromLog));
    }

    [Fact]
    public void A_migration_that_stops_after_any_step_is_completed_at_a_later_start()
    {
        using var fixture = new Fixture(2, "node");
        var (log, before) = (Path.Combine(fixture.Folder, "log"), Stamps(Path.Combine(fixture.Folder, "log")));
        foreach (var steps in (int[])[1, 2, 3])
        {
            using var folder = DataFolder.Open(fixture.Folder);
            foreach (var step in new FolderMigration(folder, NullLogger.Instance, Limit).Steps().Take(steps))
            {
                step();
            }

            // A crash within the first step can leave half-written files.
            foreach (var file in steps == 1 ? Directory.GetFiles(log + ".migrating", "*.log") : [])
            {
                File.WriteAllText(file, "torn");
            }
        }

        Assert.False(Directory.Exists(log));
        var lean = new RuntimeOptions { DataFolder = fixture.Folder };
        Assert.Throws<StorageException>(() => lean.MigrateFolder(NullLogger.Instance, Limit));
        FolderMigration.Run(fixture.Folder, NullLogger.Instance, Limit);

        Assert.Equal(
            Lines(fixture.Expected("node"), "queue"),
            QueuesIn(fixture.Folder).Select(static line => line.Replace("migrated/", ""))
        );
        Assert.Equal([log, log + ".format-2"], Directory.GetDirectories(fixture.Folder, "log*").Order(StringComparer.Ordinal));
        Assert.Equal(before, Stamps(log + ".format-2"));
    }

    [Fact]
    public async Task A_damaged_folder_is_refused_with_advice_and_stays_as_it_is()
    {
        using var fixture = new Fixture(2, "node");
        var log = Path.Combine(fixture.Folder, "log");
        using (var snapshot = File.OpenHandle(Directory.GetFiles(log, "*.snapshot").Max(StringComparer.Ordinal)!, access: FileAccess.Write))
        {
            RandomAccess.Write(snapshot, "damage"u8, 40_000);
        }

        var before = Stamps(log);
        Assert.Contains("damaged", Assert.Single(Verifier.Verify(fixture.Folder).Problems), StringComparison.Ordinal);

        var refused = await Assert.ThrowsAsync<StorageException>(() => StartAsync(fixture.Folder));

        Assert.Matches("has format 2, and cannot be migrated: .*empty data folder and --join", refused.Message);
        Assert.Equal([log], Directory.GetDirectories(fixture.Folder, "log*"));
        Assert.Equal(before, Stamps(log));
    }

    [Fact]
    public void A_format_that_cannot_be_read_names_the_way_out()
    {
        using var fixture = new Fixture(2, "node");
        var identity = Path.Combine(fixture.Folder, "log", "identity");
        var bytes = File.ReadAllBytes(identity);
        foreach (var (format, advice) in new[] { (1, "empty data folder"), (99, "newer release") })
        {
            BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(12), format);
            BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(8), Crc32C.Of(bytes.AsSpan(12..48)));
            File.WriteAllBytes(identity, bytes);

            Assert.Matches($"has format {format};.*{advice}", Assert.Single(Verifier.Verify(fixture.Folder).Problems));
        }
    }

    [Fact]
    public void The_terms_of_members_have_the_order_of_their_logs_and_differ()
    {
        (ulong Term, ulong Index, int Voter)[] ends =
        [
            (1, 5, 0),
            (1, 5, 1),
            (1, 5, 7),
            (1, 6, 0),
            (1, (1UL << 33) - 1, 7),
            (2, 1, 0),
            (65_535, 9, 7),
        ];

        var terms = ends.Select(static end => ImportTerms.Among(new(end.Term), new(end.Index), end.Voter)).ToArray();

        Assert.All(terms.Zip(terms.Skip(1)), static pair => Assert.True(pair.First.Commands < pair.Second.Commands));
        Assert.All(terms, one => Assert.True(one.Current > terms[^1].Commands));
        Assert.Throws<Raft.Log.LogVersionException>(static () => ImportTerms.Among(new(1), new(1UL << 33), 1));
    }

    private static string[] Lines(string[] all, string start) =>
        [.. all.Where(line => line.StartsWith(start + " ", StringComparison.Ordinal))];

    private static string Describe(WetwareNode node) => $"member {node.Peer} {node.Groups[0].Node.Value:x}";

    private static string[] Stamps(string folder) =>
        [
            .. new DirectoryInfo(folder)
                .GetFiles()
                .Select(static file => Line($"{file.Name} {file.Length} {file.LastWriteTimeUtc.Ticks}"))
                .Order(StringComparer.Ordinal),
        ];

    private static List<string> QueuesIn(string dataFolder)
    {
        var items = new List<string>();
        StoredItems.Replay(dataFolder, static _ => { }, (_, machine) => Add(machine));
        return items;

        void Add(Queue.QueueMachine machine)
        {
            Assert.Equal(1, machine.Level);
            var queues = StoredItems.Ask(machine, QueueQuery.Queues).Queues;
            foreach (var (id, name, _, stats) in queues.Where(static queue => !queue.Name.StartsWith("ww/", StringComparison.Ordinal)))
            {
                items.Add(Line($"queue {id} {name} now {stats.Ready} {stats.Delayed} {stats.Leased} {stats.Dead}"));
                items.Add(
                    Line($"queue {id} ever {stats.Accepted} {stats.Acked} {stats.Dropped} {stats.Duplicates} ")
                        + Line($"{stats.Refused} {stats.Expired} {stats.Nacked}")
                );
                items.AddRange(
                    StoredItems
                        .Scan(machine, id)
                        .Select(one => Line($"queue {id} message {one.Offset} {one.State} {one.Attempts} {Show(one.Payload)}"))
                );
            }
        }
    }

    private static List<LeaseToken> DeliveriesIn(string dataFolder)
    {
        var tokens = new List<LeaseToken>();
        StoredItems.Replay(dataFolder, static _ => { }, (_, machine) => Lease(machine));
        return tokens;

        void Lease(Queue.QueueMachine machine)
        {
            foreach (var queue in StoredItems.Ask(machine, QueueQuery.Queues).Queues)
            {
                var (command, reply) = (new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>());
                QueueCodec.Encode(QueueCommand.Lease(queue.Id, 1000, 1000), 0, 0, command);
                machine.Apply(machine.Applied.Next, machine.Clock, command.WrittenSpan, reply);
                tokens.AddRange(QueueCodec.DecodeReply(reply.WrittenMemory).Messages.Select(static message => message.Token));
            }
        }
    }

    private async Task<string[]> DescribeAsync(CrawlClient crawls, ulong id)
    {
        var crawl = await crawls.StatusAsync(id, Limit);
        var results =
            from one in await crawls.ResultsAsync(id, cancellationToken: Limit).ToListAsync(Limit)
            let item = one.Item
            select Line(
                $"crawl {id} result {one.Offset} {item.Url} {item.Status} '{item.Title}' {item.FetchedAt} {Show(Utf8(item.Extracted))}"
            );
        return [Line($"crawl {id} {crawl.Seeds[0]} {crawl.State} found {crawl.Found} results {crawl.Results}"), .. results];
    }

    private Task<WetwareNode> StartAsync(string dataFolder, WetwareNode? join = null) =>
        WetwareNode.StartAsync(
            new() { DataFolder = dataFolder, Join = join is null ? [] : [join.Addresses[0].ToString()] },
            cancellationToken: Limit
        );

    /// <summary>Another run of these tests may have the port for a moment.</summary>
    private static Task<FixtureSite> ServeAsync() =>
        Eventually.SucceedsAsync<FixtureSite, HttpListenerException>(static () => Task.FromResult(new FixtureSite()), static _ => true);
}
