using System.Text;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Backup;
using Wetware.Host.Tests.Processes;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Queues;
using Wetware.Testing;

namespace Wetware.Host.Tests.Stories;

/// <summary>After a restore, the handles of a running client never refer to a different object, and never stall silently.</summary>
[Long]
[Simulated]
public sealed class RestoreTests : IAsyncLifetime
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(90);
    private static readonly CrawlRequest s_crawl = new(["http://127.0.0.1:1/"]);
    private static readonly GroupId s_second = new(2);

    private readonly TestCluster _cluster = new(WetwareOptions.Default);
    private readonly CancellationTokenSource _limit = new(s_patience);
    private WetwareClient _client = null!;

    public enum Change
    {
        Restore,
        Recover,
        FoundAnew,
    }

    private CancellationToken Limit => _limit.Token;

    /// <summary>The session of the client that outlives the cluster.</summary>
    private WetwareSession Old => _client.Session;

    /// <summary>The session of the node that runs at the moment.</summary>
    private WetwareSession Node => _cluster[0].Session;

    private string BackupFile => _cluster.Data(0) + ".backup";

    private string FolderCopy => _cluster.Data(0) + ".copy";

    public async ValueTask InitializeAsync()
    {
        await StartAsync();
        _client = await WetwareClient.ConnectAsync(_cluster.Options(0).Listen, WetwareClientOptions.Default, Limit);
    }

    public async ValueTask DisposeAsync()
    {
        await _limit.CancelAsync();
        await _client.DisposeAsync();
        await _cluster.DisposeAsync();
        _limit.Dispose();
    }

    [Theory]
    [InlineData(Change.Restore)]
    [InlineData(Change.Recover)]
    [InlineData(Change.FoundAnew)]
    public async Task Handles_find_their_queues_by_name_or_fail(Change change)
    {
        await Old.Queues.OpenAsync("first", default, Limit);
        await SaveAsync(change);
        var (payments, other) = (
            await Old.Queues.OpenAsync("payments", default, Limit),
            await Old.Queues.OpenAsync("other", default, Limit)
        );
        var typed = await Old.Queues.OpenAsync("typed", new TextSerializer(), default, Limit);
        await payments.PublishAsync(Bytes("lost"), default, Limit);
        var transaction = Old.Queues.Transaction().Publish(payments, Bytes("b"));
        await ChangeAsync(change);

        // If the restore did not skip a range of queue ids, these new queues would get the ids of the lost queues.
        MessageQueue[] decoys = [await OpenAsync("first"), await OpenAsync("mails"), await OpenAsync("more"), await OpenAsync("most")];
        await Node.Queues.OpenAsync("other", new() { AttemptsMax = 1 }, Limit);
        await FailsAsync(FailureReason.NotFound, () => payments.PublishAsync(Bytes("wrong"), default, Limit).AsTask());
        await FailsAsync(FailureReason.NotFound, () => payments.PurgeAsync(Limit));
        await FailsAsync(FailureReason.NotFound, () => payments.ConsumeAsync(null, Limit).FirstAsync(Limit).AsTask());
        await FailsAsync(FailureReason.Conflict, () => other.PublishAsync(Bytes("wrong"), default, Limit).AsTask());

        var (again, typedAgain) = (await OpenAsync("payments"), await OpenAsync("typed"));
        await transaction.CommitAsync(Limit);
        await payments.PublishAsync(Bytes("c"), default, Limit);
        await typed.PublishAsync("t", default, Limit);
        Assert.Equal(("bc", "t"), (await ReadAsync(again), await ReadAsync(typedAgain)));
        Assert.Equal(again.Id, payments.Id);
        foreach (var decoy in decoys)
        {
            Assert.Equal("", await ReadAsync(decoy));
        }
    }

    [Fact]
    public async Task Leases_readers_and_followers_fail_and_consumers_and_watches_continue()
    {
        var (jobs, log) = (await Old.Queues.OpenAsync("jobs", default, Limit), await Old.Queues.OpenAsync("log", default, Limit));
        await log.PublishAsync(Bytes("kept"), default, Limit);
        var reader = await Old.Queues.OpenReaderAsync(log, "group", default, Limit);
        await Old.Keys.PutAsync("kept", default, default, Limit);
        await SaveAsync(Change.Restore);

        await jobs.PublishAsync(Bytes("lost"), default, Limit);
        await jobs.PublishAsync(Bytes("prefetched"), default, Limit);
        await log.PublishAsync(Bytes("lost"), default, Limit);
        await Old.Keys.PutAsync("lost", default, default, Limit);
        var brief = new ConsumeOptions { Prefetch = 2, Visibility = TimeSpan.FromSeconds(9) };
        await using var consumer = jobs.ConsumeAsync(brief, Limit).GetAsyncEnumerator(Limit);
        await using var follower = log.FollowAsync(QueuePosition.At(1), Limit).GetAsyncEnumerator(Limit);
        await using var watch = Old
            .Keys.WatchAsync("", 0, Limit)
            .Where(static change => !change.Key.Contains('/'))
            .GetAsyncEnumerator(Limit);
        var lease = await NextAsync(consumer);
        await NextAsync(follower);
        Assert.Equal(["", "kept", "lost"], [(await NextAsync(watch)).Key, (await NextAsync(watch)).Key, (await NextAsync(watch)).Key]);
        var (following, watching) = (NextAsync(follower), NextAsync(watch));
        var drop = Old.Queues.Transaction().Drop(jobs, 0);
        await ChangeAsync(Change.Restore);

        // The new message has the offset and the lease number of the lost one.
        var restored = await OpenAsync("jobs");
        await restored.PublishAsync(Bytes("new"), default, Limit);
        await using var rival = await restored.ConsumeAsync(null, Limit).FirstAsync(Limit);
        Assert.Equal((lease.Offset, lease.Attempts), (rival.Offset, rival.Attempts));
        await FailsAsync(FailureReason.Conflict, () => Old.Queues.Transaction().Ack(lease).CommitAsync(Limit).AsTask());
        await FailsAsync(FailureReason.Conflict, () => drop.CommitAsync(Limit).AsTask());
        await Task.WhenAny(Task.Delay(Timeout.Infinite, lease.Lost)).WaitAsync(Limit);
        Assert.True(lease.Lost.IsCancellationRequested);
        await FailsAsync(FailureReason.Conflict, () => lease.AckAsync(Limit).AsTask());
        await rival.AckAsync(Limit);

        await restored.PublishAsync(Bytes("next"), default, Limit);
        await using var next = await NextAsync(consumer);
        Assert.Equal("next", Text(next.Payload));
        await next.AckAsync(Limit);

        await FailsAsync(FailureReason.Conflict, () => following);
        Assert.Equal("kept", await ReadAsync(log));
        await FailsAsync(FailureReason.Conflict, () => reader.CommitAsync(1, null, Limit).AsTask());
        await FailsAsync(FailureReason.Conflict, () => reader.ReadAsync(Limit).FirstAsync(Limit).AsTask());
        Assert.Equal(0UL, (await Old.Queues.OpenReaderAsync(log, "group", default, Limit)).Position);

        Assert.Equal(KeyChangeKind.Reset, (await watching).Kind);
        await Node.Keys.PutAsync("new", default, default, Limit);
        Assert.Equal(["kept", "new"], [(await NextAsync(watch)).Key, (await NextAsync(watch)).Key]);
    }

    [Fact]
    public async Task A_watch_resets_in_a_cluster_whose_revisions_are_lower()
    {
        await Old.Keys.PutAsync("key", default, default, Limit);
        var revision = await Old.Keys.PutAsync("key", default, default, Limit);
        var watching = Old.Keys.WatchAsync("", revision + 1, Limit).FirstAsync(Limit).AsTask();
        await ChangeAsync(Change.FoundAnew);
        Assert.Equal(KeyChangeKind.Reset, (await watching).Kind);
    }

    [Fact]
    public async Task Partitions_are_found_in_other_groups_and_their_consumers_continue()
    {
        await Node.Groups.GrowAsync(2, 3, s_patience, Limit);
        var parts = await Old.Queues.Placed(QueuePlacement.In(s_second)).OpenPartitionedAsync("parts", 2, default, Limit);
        var kept = new ConsumeOptions { Visibility = TimeSpan.FromSeconds(6) };
        await using var consumer = parts.ConsumeAsync(kept, Limit).GetAsyncEnumerator(Limit);
        await parts.PublishAsync(Bytes("before"), default, Limit);
        await (await NextAsync(consumer)).AckAsync(Limit);
        await SaveAsync(Change.Restore);
        var late = await Old.Queues.Placed(QueuePlacement.In(s_second)).OpenAsync("late", default, Limit);
        var consuming = NextAsync(consumer);
        await ChangeAsync(Change.Restore);

        var (decoy, moved) = (
            await Node.Queues.Placed(QueuePlacement.In(s_second)).OpenAsync("decoy", default, Limit),
            await OpenAsync("late")
        );
        await late.PublishAsync(Bytes("late"), default, Limit);
        Assert.Equal(("", "late"), (await ReadAsync(decoy), await ReadAsync(moved)));
        await parts.PublishAsync(Bytes("after"), default, Limit);
        await using var lease = await consuming;
        Assert.Equal("after", Text(lease.Payload));
    }

    /// <summary>
    /// A restore skips a range of numbers. That protects whatever cannot detect a restore: stored revisions, typed ids, and clients of
    /// earlier releases.
    /// </summary>
    [Fact]
    public async Task Numbers_from_after_the_backup_name_nothing_in_any_restore_of_it()
    {
        var kept = await Node.Keys.PutAsync("kept", default, default, Limit);
        await SaveAsync(Change.Restore);
        var used = new List<(QueueId[] Queues, ulong[] Revisions, ulong Crawl)>();
        GroupId[] groups = [new(1), s_second];
        for (var round = 0; round < 3; round++)
        {
            await (round == 0 ? Task.CompletedTask : ReplaceAsync(Change.Restore));
            await Node.Groups.GrowAsync(2, 3, s_patience, Limit);
            var (queues, revisions) = (new QueueId[2], new ulong[2]);
            foreach (var (i, group) in groups.Index())
            {
                queues[i] = (await Node.Queues.Placed(QueuePlacement.In(group)).OpenAsync($"queue{i}", default, Limit)).Id;
                revisions[i] = await Node.Keys.In(group).PutAsync("key", default, default, Limit);
            }

            var crawl = await Node.Crawls.StartAsync(s_crawl, Limit);
            foreach (var before in used)
            {
                await RefusesAsync(() => Node.Crawls.StatusAsync(before.Crawl, Limit), FailureReason.NotFound);
                foreach (var (i, group) in groups.Index())
                {
                    var (keys, publish) = (Node.Keys.In(group), QueueCommand.Transact(QueueOperation.Enqueue(before.Queues[i], default)));
                    await RefusesAsync(() => Node.Queues.Commands.ExecuteAsync(publish, Limit).AsTask(), FailureReason.NotFound);
                    Assert.True(revisions[i] > before.Revisions[i]);
                    var stale = new PutOptions { ExpectedRevision = before.Revisions[i] };
                    await RefusesAsync(() => keys.PutAsync("key", default, stale, Limit), FailureReason.Conflict);
                    Assert.Equal(KeyChangeKind.Reset, (await keys.WatchAsync("", before.Revisions[i] + 1, Limit).FirstAsync(Limit)).Kind);
                }
            }

            await Node.Keys.PutAsync("kept", default, new() { ExpectedRevision = kept }, Limit);
            used.Add((queues, revisions, crawl));
        }

        // A group that a split adds must still accept the ids of the queues that move to it.
        await Node.Groups.SplitAsync(groups[0], new SplitOptions { Queues = ["queue0"] }, s_patience, Limit);
        Assert.Equal(new GroupId(3), (await Node.Queues.FindAsync("queue0", Limit)).Group);
    }

    [Fact]
    public async Task A_crawl_id_fails_until_it_is_listed_and_results_start_again()
    {
        var id = await Old.Crawls.StartAsync(s_crawl, Limit);
        await Old.Crawls.ResultsAsync(id, 0, Limit).CountAsync(Limit);
        await ChangeAsync(Change.FoundAnew);
        Assert.Equal(id, await Node.Crawls.StartAsync(s_crawl, Limit));
        await FailsAsync(FailureReason.Conflict, () => Old.Crawls.StatusAsync(id, Limit));
        await FailsAsync(FailureReason.Conflict, () => Old.Crawls.DeleteAsync(id, Limit));
        Assert.Equal(id, Assert.Single(await Old.Crawls.ListAsync(Limit)).Id);
        Assert.Equal(id, (await Old.Crawls.StatusAsync(id, Limit)).Id);
        await FailsAsync(FailureReason.Conflict, () => Old.Crawls.ResultsAsync(id, 1, Limit).CountAsync(Limit).AsTask());
        await Old.Crawls.ResultsAsync(id, 0, Limit).CountAsync(Limit);
        await Old.Crawls.ResultsAsync(id, 1, Limit).CountAsync(Limit);
    }

    [Fact]
    public async Task A_publication_during_the_outage_arrives_once_or_says_that_its_outcome_is_unknown()
    {
        var queue = await Old.Queues.OpenAsync("queue", default, Limit);
        await SaveAsync(Change.Restore);
        await _cluster.StopAsync(0);
        await _client.Closed.WaitAsync(Limit);
        var publishing = queue.PublishAsync(Bytes("once"), default, Limit).AsTask();
        await ChangeAsync(Change.Restore);
        var failure = await Record.ExceptionAsync(() => publishing);
        Assert.True(failure is null or WetwareException { Reason: FailureReason.OutcomeUnknown }, failure?.Message);
        Assert.Equal(failure is null ? "once" : "", await ReadAsync(queue));
    }

    [Fact]
    public async Task A_backup_has_the_pinned_blobs_and_only_a_partial_one_can_lack_some()
    {
        byte[][] contents = [new byte[700_000], new byte[600_000], [], [1, 2, 3]];
        new Random(1).NextBytes(contents[0]);
        var ids = new List<Core.Multiformats.Cid>();
        foreach (var content in contents)
        {
            ids.Add(await Node.Blobs.CacheAsync(new MemoryStream(content), cancellationToken: Limit));
            await Node.Blobs.PinAsync(ids[^1], 1, Limit);
        }

        Assert.Empty(await BackUpAsync());
        Assert.Empty(Verifier.Verify(BackupFile).Problems);

        File.Delete(Path.Combine(_cluster.Data(0), "blobs", ids[^1].ToString()));
        Assert.Matches($"{ids[^1]}.*--partial", (await Assert.ThrowsAnyAsync<WetwareException>(() => BackUpAsync())).Message);
        Assert.Contains(ids[^1].ToString(), Assert.Single(await BackUpAsync(isPartial: true)), StringComparison.Ordinal);
        Assert.Equal([$"the backup lacks the pinned blob {ids[^1]}"], Verifier.Verify(BackupFile).Problems);

        var small = _cluster.Options(1) with { BlobBytesMax = 1 << 19 };
        await RefusesAsync(() => Task.FromResult(Restorer.Restore(BackupFile, small)), FailureReason.Exhausted);
        Assert.False(Directory.Exists(small.DataFolder));

        await ReplaceAsync(Change.Restore);
        foreach (var (id, content) in ids.Zip(contents).SkipLast(1))
        {
            using var copy = new MemoryStream();
            await Node.Blobs.GetAsync(id, copy, Limit);
            Assert.Equal(content, copy.ToArray());
        }

        await Node.Blobs.RemoveAsync(ids[^1], Limit);
        Assert.Empty(await BackUpAsync());
        var bytes = await File.ReadAllBytesAsync(BackupFile, Limit);
        bytes[100_000] ^= 1;
        await File.WriteAllBytesAsync(BackupFile, bytes, Limit);
        Assert.Single(Verifier.Verify(BackupFile).Problems);
    }

    [Theory]
    [InlineData(10)]
    [InlineData(11)]
    public async Task A_backup_keeps_its_level_and_its_blobs(int level)
    {
        var options = _cluster.Options(1) with { Join = [], Release = new("0.9.9", "", 10, level) };
        await using (var founder = await WetwareNode.StartAsync(options, null, Limit))
        {
            await founder.WhenReadyAsync(Limit);
            var blobs = founder.Session.Blobs;
            await blobs.PinAsync(await blobs.CacheAsync(new MemoryStream([1]), cancellationToken: Limit), 1, Limit);
            Assert.Empty(await BackUpAsync(founder.Session));
        }

        Directory.Delete(options.DataFolder, recursive: true);
        Assert.Equal(0, Restorer.Run(BackupFile, _cluster.Options(1), progress: null).MissingBlobs);
        var older = options with { Release = new("0.9.9", "", 10, 10) };
        var refusal = await Record.ExceptionAsync(async () => await (await WetwareNode.StartAsync(older, null, Limit)).DisposeAsync());
        Assert.Equal(level == 10, refusal is null);

        await using var restored = await WetwareNode.StartAsync(_cluster.Options(1) with { Join = [] }, null, Limit);
        await restored.WhenReadyAsync(Limit);
        Assert.Equal(level, restored.Groups[0].Level);
    }

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    private static string Text(ReadOnlyMemory<byte> bytes) => Encoding.UTF8.GetString(bytes.Span);

    private static async Task<T> NextAsync<T>(IAsyncEnumerator<T> items)
    {
        Assert.True(await items.MoveNextAsync());
        return items.Current;
    }

    private static async Task<string> RefusesAsync(Func<Task> call, FailureReason reason)
    {
        var failure = await Assert.ThrowsAnyAsync<WetwareException>(call);
        Assert.Equal(reason, failure.Reason);
        return failure.Message;
    }

    private static async Task FailsAsync(FailureReason reason, Func<Task> call) =>
        Assert.Contains("the cluster was restored", await RefusesAsync(call, reason), StringComparison.Ordinal);

    private Task<MessageQueue> OpenAsync(string name) => Node.Queues.OpenAsync(name, default, Limit);

    private async Task<string> ReadAsync(MessageQueue queue) =>
        string.Concat(await queue.ScanAsync(0, false, Limit).Select(static message => Text(message.Payload)).ToListAsync(Limit));

    private async Task StartAsync()
    {
        await _cluster.StartNodesAsync(0);
        await _cluster[0].WhenReadyAsync(Limit);
    }

    /// <returns>The warnings.</returns>
    private async Task<IReadOnlyList<string>> BackUpAsync(WetwareSession? session = null, bool isPartial = false)
    {
        // The pieces end at odd places in the headers, chunks and blocks.
        const int PieceBytes = 20_011;
        session ??= Node;
        using var backup = await (isPartial ? session.OpenPartialBackupAsync(Limit) : session.OpenBackupAsync(0, Limit));
        await using var file = File.Create(BackupFile);
        while (file.Length < backup.Bytes)
        {
            await file.WriteAsync(await backup.ReadAsync(file.Length, PieceBytes, Limit), Limit);
        }

        return backup.Warnings;
    }

    /// <summary>Saves the state to which the cluster will return.</summary>
    private async Task SaveAsync(Change change)
    {
        if (change != Change.Recover)
        {
            Assert.Empty(await BackUpAsync());
            return;
        }

        await _cluster.StopAsync(0);
        foreach (var file in Directory.GetFiles(_cluster.Data(0), "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(FolderCopy, Path.GetRelativePath(_cluster.Data(0), file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }

        await StartAsync();
    }

    /// <summary>Replaces the cluster by another one at its address.</summary>
    private async Task ReplaceAsync(Change change)
    {
        await _cluster.StopAsync(0);
        Directory.Delete(_cluster.Data(0), recursive: true);
        if (change == Change.Restore)
        {
            Restorer.Restore(BackupFile, _cluster.Options(0));
        }
        else if (change == Change.Recover)
        {
            Directory.Move(FolderCopy, _cluster.Data(0));
            using var recovery = ClusterRecovery.Open(_cluster.Data(0), null, WetwareOptions.Default.Namespace);
            recovery.Run();
        }

        await StartAsync();
    }

    /// <summary>Replaces the cluster, and waits until the client has reached the new one.</summary>
    private async Task ChangeAsync(Change change)
    {
        var before = _client.Incarnation;
        Assert.NotEqual(0UL, before);
        await ReplaceAsync(change);
        await Dialogue.UntilAsync(() => Task.FromResult(_client.Incarnation != before));
    }

    private sealed class TextSerializer : IPayloadSerializer<string>
    {
        public void Serialize(string value, System.Buffers.IBufferWriter<byte> output) => Encoding.UTF8.GetBytes(value, output);

        public string Deserialize(ReadOnlySpan<byte> payload) => Encoding.UTF8.GetString(payload);
    }
}
