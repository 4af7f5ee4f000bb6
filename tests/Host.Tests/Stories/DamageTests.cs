using System.Security.Cryptography;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Backup;
using Wetware.Host.Services.Crawling;
using Wetware.Host.Services.Queues;
using Wetware.Protocol.Queues;
using Wetware.Testing;

namespace Wetware.Host.Tests.Stories;

/// <summary>Bits flip in the files of nodes. No node restarts, and at most the damaged message or value fails.</summary>
[Long]
[Simulated]
public sealed class DamageTests
{
    private const int Messages = 200;
    private const int Victim = 100;
    private const int Value = 1000;

    private static readonly WetwareOptions s_options = WetwareOptions.Default with
    {
        PayloadCacheBytes = 1 << 20,
        ScrubInterval = TimeSpan.FromMilliseconds(100),
        ScrubBytesPerSecond = 1 << 30,
    };

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_scrubber_heals_a_different_message_on_each_of_three_nodes()
    {
        await using var cluster = new TestCluster(s_options);
        await cluster.FoundAsync();
        await FillAsync(cluster, 0, 1, 2);
        await cluster.StopAsync(0, 1, 2);
        for (var node = 0; node < 3; node++)
        {
            Flip(Snapshot(cluster, node), Payload(Victim + node));
        }

        var damaged = Enumerable.Range(0, 3).Select(node => Snapshot(cluster, node)).ToArray();
        await Task.WhenAll(Enumerable.Range(0, 3).Select(node => cluster.StartNodesAsync(node)));
        for (var node = 0; node < 3; node++)
        {
            await cluster.UntilAsync(node, status => !File.Exists(damaged[node]) && status.Note.Length == 0);
            Assert.False(cluster[node].Completion.IsCompleted);
        }

        await cluster.StopAsync(0, 1, 2);
        Assert.All([0, 1, 2], node => Assert.Empty(Verifier.Verify(cluster.Data(node)).Problems));
    }

    [Fact]
    public async Task Three_nodes_that_each_lack_another_entry_repair_their_logs_without_a_leader()
    {
        await using var cluster = new TestCluster(s_options with { ScrubInterval = TimeSpan.Zero });
        await cluster.FoundAsync();
        for (var node = 0; node < 3; node++)
        {
            await cluster[0].Session.Keys.PutAsync($"key{node}", Payload(node), default, Limit);
        }

        await cluster.PutAsync(0, "last");
        Assert.True(await cluster.HasAsync(1, "last") && await cluster.HasAsync(2, "last"));
        await cluster.StopAsync(0, 1, 2);
        for (var node = 0; node < 3; node++)
        {
            Flip(Directory.GetFiles(cluster.Log(node), "*.log").Single(file => Find(file, Payload(node)) >= 0), Payload(node), bits: 0xFF);
        }

        await Task.WhenAll(Enumerable.Range(0, 3).Select(node => cluster.StartNodesAsync(node)));
        await Processes.Dialogue.UntilAsync(async () =>
        {
            await cluster.StartNodesAsync([
                .. Enumerable.Range(0, 3).Where(node => cluster[node].Completion.Exception?.InnerException is RestartException),
            ]);
            return Enumerable.Range(0, 3).All(node => cluster[node] is { Completion.IsCompleted: false, Groups: [{ IsReady: true }, ..] });
        });
        for (var key = 0; key < 3; key++)
        {
            Assert.Equal(Payload(key), (await cluster[0].Session.Keys.GetAsync($"key{key}", Limit))!.Value.ToArray());
        }
    }

    [Fact]
    public async Task A_consumer_gets_every_message_although_each_node_lacks_another_one()
    {
        await using var cluster = new TestCluster(s_options with { ScrubInterval = TimeSpan.Zero });
        await cluster.FoundAsync();
        await FillAsync(cluster, 0, 1, 2);
        await cluster.StopAsync(0, 1, 2);
        for (var node = 0; node < 3; node++)
        {
            Flip(Snapshot(cluster, node), Payload(Victim + node));
        }

        await Task.WhenAll(Enumerable.Range(0, 3).Select(node => cluster.StartNodesAsync(node)));
        await cluster.UntilAsync(0, static status => status.IsReady);
        var queue = await cluster[0].Session.Queues.FindAsync("jobs", Limit);
        // Nothing is acked, so the other members still have the message when a node asks.
        var leases = await queue.ConsumeAsync(null, Limit).Take(Messages).ToListAsync(Limit);
        Assert.Equal(Enumerable.Range(0, Messages).Select(Payload), leases.Select(static lease => lease.Payload.ToArray()));
        await Task.WhenAll(leases.Select(static lease => lease.AckAsync(Limit).AsTask()));
        await cluster.WholeAsync();
        await Processes.Dialogue.UntilAsync(async () =>
        {
            await cluster.PutAsync(0, "again");
            return Enumerable.Range(0, 3).Select(node => cluster[node].Groups[0].Digest).Distinct().Count() == 1;
        });
    }

    [Fact]
    public async Task A_read_waits_for_members_that_did_not_answer_a_moment_ago()
    {
        await using var cluster = new TestCluster(s_options);
        await cluster.FoundAsync();
        await FillAsync(cluster, 0, 1, 2);
        await cluster.StopAsync(0, 1, 2);
        Flip(Snapshot(cluster, 0), Payload(Value));
        await cluster.StartNodesAsync(0);
        await cluster.UntilAsync(0, static status => status.Note.Contains("no member has provided", StringComparison.Ordinal));

        await cluster.StartNodesAsync(1, 2);

        Assert.Equal(Payload(Value), (await cluster[0].Session.Keys.GetAsync("key", Limit))!.Value.ToArray());
    }

    [Fact]
    public async Task On_a_single_node_only_the_damaged_message_and_value_fail_until_they_are_removed()
    {
        const string Named = "message 100 of queue 'jobs' is damaged";
        await using var cluster = new TestCluster(s_options);
        await cluster.StartNodesAsync(0);
        await FillAsync(cluster, 0);
        await cluster.StopAsync(0);
        Flip(Snapshot(cluster, 0), Payload(Victim));
        Flip(Snapshot(cluster, 0), Payload(Value));
        Assert.Equal(
            2,
            Verifier
                .Verify(cluster.Data(0))
                .Problems.Count(static line =>
                    line.Contains("'jobs'", StringComparison.Ordinal) || line.Contains("'key'", StringComparison.Ordinal)
                )
        );

        await cluster.StartNodesAsync(0);
        await cluster.UntilAsync(0, static status =>
            status.IsReady && status.Note.Contains("message 100 of queue 'jobs'", StringComparison.Ordinal)
        );
        var (session, failures) = (cluster[0].Session, new List<string>());
        var queue = await session.Queues.FindAsync("jobs", Limit);
        var value = await Assert.ThrowsAnyAsync<WetwareException>(() => session.Keys.GetAsync("key", Limit));
        Assert.Equal((FailureReason.Storage, true), (value.Reason, value.Message.Contains("key 'key'", StringComparison.Ordinal)));
        await session.Keys.PutAsync("key", Payload(Value), default, Limit);
        var backup = cluster.Data(9);
        await Processes.Dialogue.UntilAsync(async () => await Record.ExceptionAsync(() => BackUpAsync(session, backup)) is null);
        Assert.StartsWith(Named, Assert.Single(Verifier.Verify(backup).Problems), StringComparison.Ordinal);
        using var opened = await session.OpenPartialBackupAsync(Limit);
        Assert.StartsWith(Named, Assert.Single(opened.Warnings), StringComparison.Ordinal);
        await opened.FinishAsync(Limit);
        var restored = Restorer.Run(backup, WetwareOptions.Default with { DataFolder = cluster.Data(8), Open = true }, progress: null);
        Assert.StartsWith(Named, Assert.Single(restored.Warnings), StringComparison.Ordinal);

        var options = new ConsumeOptions { OnDamaged = failure => failures.Add(failure.Message) };
        await foreach (var lease in queue.ConsumeAsync(options, Limit).Take(Messages - 1))
        {
            Assert.Equal(Payload((int)lease.Offset), lease.Payload.ToArray());
            await lease.AckAsync(Limit);
        }

        Assert.Contains(Named, failures[0], StringComparison.Ordinal);
        Assert.Equal((true, false), (await queue.RemoveAsync(Victim, Limit), await queue.RemoveAsync(Victim, Limit)));
        await cluster.UntilAsync(0, static status => status.Note.Length == 0);
        Assert.False(cluster[0].Completion.IsCompleted);
    }

    [Fact]
    public async Task A_running_node_replaces_a_damaged_snapshot_entry_and_block()
    {
        await using var cluster = new TestCluster(s_options with { PayloadCacheBytes = 64 << 20 });
        await cluster.StartNodesAsync(0);
        await FillAsync(cluster, 0);
        var snapshot = Snapshot(cluster, 0);
        Flip(snapshot, Payload(Victim));
        await cluster.UntilAsync(0, _ => !File.Exists(snapshot));

        await cluster[0].Session.Keys.PutAsync("late", Payload(Value + 1), default, Limit);
        snapshot = Snapshot(cluster, 0);
        Flip(Directory.GetFiles(cluster.Log(0), "*.log").First(static file => Find(file, Payload(Value + 1)) >= 0), Payload(Value + 1));
        await cluster.UntilAsync(0, _ => !File.Exists(snapshot));

        await cluster[0].Session.Blobs.CacheAsync(new MemoryStream(Payload(Value + 2)), cancellationToken: Limit);
        var block = Directory.GetFiles(Path.Combine(cluster.Data(0), "blobs")).Single(static file => Find(file, Payload(Value + 2)) >= 0);
        Flip(block, Payload(Value + 2));
        await cluster.UntilAsync(0, status => !File.Exists(block) && status.Note.Length == 0);

        await cluster.StopAsync(0);
        await cluster.StartNodesAsync(0);
        await cluster.UntilAsync(0, static status => status.IsReady);
        Assert.Equal(Payload(Value + 1), (await cluster[0].Session.Keys.GetAsync("late", Limit))!.Value.ToArray());
        Assert.Equal(
            Messages,
            await (await cluster[0].Session.Queues.FindAsync("jobs", Limit)).ScanAsync(0, false, Limit).CountAsync(Limit)
        );
    }

    [Fact]
    public async Task A_single_node_corrects_a_bit_that_keeps_its_snapshot_from_loading()
    {
        await using var cluster = new TestCluster(s_options);
        await cluster.StartNodesAsync(0);
        await FillAsync(cluster, 0);
        await cluster.StopAsync(0);
        // The damaged payload is covered by the same checksum as the list of members.
        Flip(Snapshot(cluster, 0), Payload(0));
        await cluster.StartNodesAsync(0);
        await cluster.UntilAsync(0, static status => status.IsReady);
        var queue = await cluster[0].Session.Queues.FindAsync("jobs", Limit);
        Assert.Equal(Payload(0), (await queue.ScanAsync(0, false, Limit).FirstAsync(Limit)).Payload.ToArray());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_entry_that_needs_a_damaged_block_fails_only_its_crawl(bool isRecovered)
    {
        await using var cluster = new TestCluster(s_options with { ScrubInterval = TimeSpan.Zero });
        await cluster.StartNodesAsync(0);
        await FillAsync(cluster);
        var (session, router) = (cluster[0].Session, cluster[0].Running!.Services.Router);
        var id = await session.Crawls.StartAsync(
            new(["http://127.0.0.1:1/a", "http://127.0.0.1:1/b"]) { Delay = TimeSpan.FromHours(1) },
            Limit
        );
        await session.Crawls.PauseAsync(id, Limit);
        var urls = (await router.AskAsync(QueueQuery.Find(CrawlNames.Urls(id)), Limit)).Queue!.Id;
        await AddUrlsAsync();
        await session.Keys.PutAsync("behind", new byte[200_000], default, Limit);
        (await session.OpenBackupAsync(cancellationToken: Limit)).Dispose();

        // These URLs are duplicates, but only the snapshot's blocks of deduplication keys show that.
        await AddUrlsAsync();
        await cluster.PutAsync(0, "last");
        await cluster.StopAsync(0);
        Flip(Snapshot(cluster, 0), SHA256.HashData(BitConverter.GetBytes(0)), bits: 0xFF);
        if (isRecovered)
        {
            using var recovery = ClusterRecovery.Open(cluster.Data(0), null, cluster.Options(0).Namespace);
            Assert.Equal(CrawlNames.Urls(id), Assert.Single(recovery.LostMessages).Key);
            recovery.Run();
        }
        else
        {
            await cluster.StartNodesAsync(0);
            await Assert.ThrowsAsync<RestartException>(() => cluster[0].Completion.WaitAsync(TimeSpan.FromMinutes(1), Limit));
        }

        await cluster.StartNodesAsync(0);
        await cluster.UntilAsync(0, static status => status is { IsReady: true, Note: "" });
        session = cluster[0].Session;
        Assert.True(await cluster.HasAsync(0, "last"));
        Assert.Equal(Messages, await (await session.Queues.FindAsync("jobs", Limit)).ScanAsync(0, false, Limit).CountAsync(Limit));
        await Processes.Dialogue.UntilAsync(async () => (await session.Crawls.StatusAsync(id, Limit)).HasEnded);
        Assert.Equal("a part of its frontier is lost", (await session.Crawls.StatusAsync(id, Limit)).Reason);
        await cluster.StopAsync(0);
        Assert.Empty(Verifier.Verify(cluster.Data(0)).Problems);

        async Task AddUrlsAsync()
        {
            var adds = Enumerable
                .Range(0, 1_000)
                .Select(i => QueueOperation.Enqueue(urls, BitConverter.GetBytes(i), new byte[8]) with { Group = 1 });
            Assert.Equal(QueueStatus.Ok, (await router.ExecuteAsync(QueueCommand.Transact([.. adds]), Limit)).Status);
        }
    }

    [Fact]
    public async Task A_verification_names_every_damaged_file()
    {
        await using var cluster = new TestCluster(s_options);
        await cluster.StartNodesAsync(0);
        await cluster.UntilAsync(0, static status => status.IsReady);
        await cluster[0].Session.Blobs.CacheAsync(new MemoryStream(Payload(0)), cancellationToken: Limit);
        await cluster.StopAsync(0);
        Assert.Empty(Verifier.Verify(cluster.Data(0)).Problems);

        string[] files =
        [
            Directory.GetFiles(Path.Combine(cluster.Data(0), "blobs")).Single(static file => Find(file, Payload(0)) >= 0),
            Snapshot(cluster, 0),
            Path.Combine(cluster.Log(0), "identity"),
            Path.Combine(cluster.Data(0), "sequence"),
            Path.Combine(cluster.Data(0), "revocations"),
            Path.Combine(cluster.Data(0), "peers"),
            Path.Combine(cluster.Data(0), "policy"),
        ];
        foreach (var file in files)
        {
            using var handle = File.OpenHandle(file, FileMode.OpenOrCreate, FileAccess.Write);
            RandomAccess.Write(handle, [0xFF], 0);
        }

        var problems = Verifier.Verify(cluster.Data(0)).Problems;
        Assert.All(files, file => Assert.Contains(problems, line => line.Contains(Path.GetFileName(file), StringComparison.Ordinal)));
    }

    [Fact]
    public async Task The_scrubber_rewrites_the_identity_of_the_log_and_reports_a_damaged_key()
    {
        await using var cluster = new TestCluster(s_options);
        using var logs = new Warnings();
        await using var node = await WetwareNode.StartAsync(cluster.Options(0), logs, Limit);
        await node.WhenReadyAsync(Limit);
        var identity = Path.Combine(cluster.Log(0), "identity");
        var sound = "WWIDENIT"u8.ToArray();

        Flip(identity, sound);
        await File.WriteAllTextAsync(Path.Combine(cluster.Data(0), "identity.pem"), "damage", Limit);

        string[] expected = ["the file identity was damaged", "identity.pem"];
        await Processes.Dialogue.UntilAsync(() =>
            Task.FromResult(expected.All(part => logs.Lines.Any(line => line.Contains(part, StringComparison.Ordinal))))
        );
        Assert.Equal(0, Find(identity, sound));
    }

    private static byte[] Payload(int number)
    {
        var payload = new byte[30_000];
        new Prng((ulong)number).Fill(payload);
        return payload;
    }

    private static string Snapshot(TestCluster cluster, int node) =>
        Directory.GetFiles(cluster.Log(node), "*.snapshot").Max(StringComparer.Ordinal)!;

    /// <summary>
    /// Stores more than the caches hold. Further values separate the value that a test damages from the index in the snapshot's file.
    /// </summary>
    private static async Task FillAsync(TestCluster cluster, params int[] nodes)
    {
        await cluster.UntilAsync(0, static status => status.IsReady);
        var session = cluster[0].Session;
        var (queue, batch) = (await session.Queues.OpenAsync("jobs", cancellationToken: Limit), session.Queues.Transaction());
        for (var i = 0; i < Messages; i++)
        {
            batch.Publish(queue, Payload(i));
        }

        await batch.CommitAsync(Limit);
        await session.Keys.PutAsync("key", Payload(Value), default, Limit);
        await session.Keys.PutAsync("other", new byte[200_000], default, Limit);
        foreach (var node in nodes)
        {
            (await cluster[node].Session.OpenBackupAsync(cancellationToken: Limit)).Dispose();
        }
    }

    private static async Task BackUpAsync(WetwareSession session, string path)
    {
        using var copy = await session.OpenPartialBackupAsync(Limit);
        await using var file = File.Create(path);
        while (file.Position < copy.Bytes)
        {
            await file.WriteAsync(await copy.ReadAsync(file.Position, 1_000_000, Limit), Limit);
        }
    }

    /// <summary>The position of the start of a payload in a file; -1 if it is not there.</summary>
    private static int Find(string file, byte[] payload)
    {
        using var handle = File.OpenHandle(file, share: FileShare.ReadWrite | FileShare.Delete);
        var bytes = new byte[RandomAccess.GetLength(handle)];
        return bytes.AsSpan(0, RandomAccess.Read(handle, bytes, 0)).IndexOf(payload.AsSpan(0, Math.Min(16, payload.Length)));
    }

    private static void Flip(string file, byte[] payload, byte bits = 1)
    {
        var position = Find(file, payload);
        using var handle = File.OpenHandle(file, access: FileAccess.Write, share: FileShare.ReadWrite | FileShare.Delete);
        RandomAccess.Write(handle, [(byte)(payload[0] ^ bits)], position);
    }
}
