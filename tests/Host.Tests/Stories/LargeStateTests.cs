using Wetware.Core;
using Wetware.Host.Backup;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Tests.Stories;

/// <summary>What operators do also works with a state whose snapshots refer to files of payloads.</summary>
[Long]
public sealed class LargeStateTests : IDisposable
{
    private const int Messages = 350;
    private const int Keys = 30;

    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(2);
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-test-").FullName;

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task It_is_backed_up_sent_to_a_new_member_repaired_from_there_and_recovered()
    {
        var (options, backup) = (Options("first"), Path.Combine(_folder, "backup"));
        await using var first = await WetwareNode.StartAsync(options, cancellationToken: Limit);
        var queue = await first.Session.Queues.OpenAsync("jobs", cancellationToken: Limit);
        await Task.WhenAll(Enumerable.Range(0, Messages).Select(i => queue.PublishAsync(Payload(i), default, Limit).AsTask()));
        await PutAllAsync(first);
        await BackUpAsync(first, backup);
        Assert.Empty(Verifier.Verify(backup).Problems);

        var joining = Options("second") with { Join = [first.Addresses[0].ToString()] };
        await using (var second = await WetwareNode.StartAsync(joining, cancellationToken: Limit))
        {
            await RequireAllAsync(second);
            Assert.Equal(Keys, await CountKeysAsync(second));
            var part = FilesOf(options, ".map")[9];
            File.WriteAllText(part, "damage");
            var refused = await Assert.ThrowsAnyAsync<WetwareException>(() => BackUpAsync(first, backup));
            Assert.Contains(Path.GetFileName(part), refused.Message, StringComparison.Ordinal);
            await UntilAsync(() => !File.Exists(part));
            await BackUpAsync(first, backup);
            await RequireAllAsync(first);
            await first.StopAsync(Limit);
        }

        using (var recovery = ClusterRecovery.Open(options.DataFolder, null, options.Namespace))
        {
            recovery.Run();
            Directory.Delete(recovery.KeptFolder!, recursive: true);
        }

        await using var recovered = await WetwareNode.StartAsync(options, cancellationToken: Limit);
        await RequireAllAsync(recovered);
        Assert.Equal(Keys, await CountKeysAsync(recovered));
    }

    [Fact]
    public async Task A_repair_that_found_no_member_is_repeated_when_one_returns()
    {
        var options = Options("first");
        await using (var first = await WetwareNode.StartAsync(options, cancellationToken: Limit))
        {
            await using (var second = await JoinAsync(first))
            {
                await second.WhenReadyAsync(Limit).WaitAsync(s_patience, Limit);
                var queue = await first.Session.Queues.OpenAsync("jobs", cancellationToken: Limit);
                await Task.WhenAll(Enumerable.Range(0, Messages).Select(i => queue.PublishAsync(Payload(i), default, Limit).AsTask()));
                (await first.Session.OpenBackupAsync(cancellationToken: Limit)).Dispose();
                await RequireAllAsync(second);
            }

            Damage(options, 45);
            await Assert.ThrowsAnyAsync<WetwareException>(() => BackUpAsync(first, Path.Combine(_folder, "backup")));
            await UntilAsync(() => first.Note.Contains("of queue 'jobs'", StringComparison.Ordinal));
        }

        await using var damaged = await WetwareNode.StartAsync(
            options with
            {
                ScrubInterval = TimeSpan.FromSeconds(1),
                ScrubBytesPerSecond = 1 << 30,
            },
            cancellationToken: Limit
        );
        await UntilAsync(() => damaged.Note.Contains("of queue 'jobs'", StringComparison.Ordinal));
        await using var returned = await JoinAsync(damaged);
        await UntilAsync(() => !damaged.Note.Contains("damaged", StringComparison.Ordinal));
        await RequireAllAsync(damaged);

        Task<WetwareNode> JoinAsync(WetwareNode node) =>
            WetwareNode.StartAsync(Options("second") with { Votes = false, Join = [node.Addresses[0].ToString()] }, null, Limit);
    }

    [Fact]
    public async Task Its_last_copy_is_recovered_without_the_damaged_messages_and_keys()
    {
        var (options, firstDead) = (Options("only"), -1);
        await using (var node = await WetwareNode.StartAsync(options, cancellationToken: Limit))
        {
            await node.Session.Queues.OpenAsync("dead", cancellationToken: Limit);
            var queue = await node.Session.Queues.OpenAsync("jobs", new() { AttemptsMax = 1, DeadLetters = "dead" }, Limit);
            await Task.WhenAll(Enumerable.Range(0, Messages).Select(i => queue.PublishAsync(Payload(i), default, Limit).AsTask()));
            await PutAllAsync(node);
            (await node.Session.OpenBackupAsync(cancellationToken: Limit)).Dispose();
            // Only the log has these commands, and they need the damaged messages.
            await foreach (var lease in queue.ConsumeAsync(cancellationToken: Limit).Take(20))
            {
                firstDead = firstDead < 0 ? BitConverter.ToInt32(lease.Payload.Span) : firstDead;
                await lease.NackAsync(cancellationToken: Limit);
            }
        }

        Damage(options, firstDead, Messages / 2, Messages + (Keys / 3));
        using (var recovery = ClusterRecovery.Open(options.DataFolder, null, options.Namespace))
        {
            Assert.Equal([new("dead", 1), new("jobs", 1)], recovery.LostMessages);
            Assert.Equal(1UL, Assert.Single(recovery.LostKeys).Group.Value);
            recovery.Run();
        }

        await using var recovered = await WetwareNode.StartAsync(options, cancellationToken: Limit);
        Assert.Equal(Keys - 1, await CountKeysAsync(recovered));
        Assert.Equal(Messages - 2, (await ReadAsync(recovered, "dead")).Union(await ReadAsync(recovered, "jobs")).Count());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_single_node_fails_the_read_and_restarts_to_replace_a_file_that_no_snapshot_needs(bool isStale)
    {
        const int Few = 120;
        var options = Options("only") with { PayloadCacheBytes = 1 << 20 };
        await using (var node = await WetwareNode.StartAsync(options, cancellationToken: Limit))
        {
            var queue = await node.Session.Queues.OpenAsync("jobs", cancellationToken: Limit);
            await Task.WhenAll(Enumerable.Range(0, Few).Select(i => queue.PublishAsync(Payload(i), default, Limit).AsTask()));
            File.Delete(FilesOf(options, ".map")[0]);
            var scan = QueueQuery.Scan(queue.Id, 0, Few) with { IsStale = isStale };
            var reading = node.Session.Queues.Commands.QueryAsync(scan, Limit);
            await Assert.ThrowsAnyAsync<WetwareException>(() => reading.WaitAsync(s_patience, Limit));
            await Assert.ThrowsAsync<RestartException>(() => node.Completion.WaitAsync(s_patience, Limit));
        }

        await using var restarted = await WetwareNode.StartAsync(options, cancellationToken: Limit);
        Assert.Equal(Enumerable.Range(0, Few), (await ReadAsync(restarted, "jobs")).Order());
    }

    private static Task UntilAsync(Func<bool> holds) => Processes.Dialogue.UntilAsync(() => Task.FromResult(holds()));

    private static string[] FilesOf(WetwareOptions options, params string[] extensions) =>
        [
            .. Directory
                .GetFiles(Path.Combine(options.DataFolder, "log"))
                .Where(path => extensions.Contains(Path.GetExtension(path)))
                .Order(StringComparer.Ordinal),
        ];

    /// <summary>Damages each copy of some payloads, in segments of the log and in parts.</summary>
    private static void Damage(WetwareOptions options, params int[] numbers)
    {
        foreach (var path in FilesOf(options, ".log", ".retained", ".part"))
        {
            using var file = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
            var bytes = new byte[RandomAccess.GetLength(file)];
            RandomAccess.Read(file, bytes, 0);
            foreach (var number in numbers)
            {
                if (bytes.AsSpan().IndexOf(Payload(number).AsSpan(^16)) is > 0 and var end)
                {
                    RandomAccess.Write(file, "damage"u8, end - 100_000);
                }
            }
        }
    }

    private static byte[] Payload(int number)
    {
        var payload = new byte[200_000];
        new Prng((ulong)number).Fill(payload.AsSpan(^1000));
        BitConverter.TryWriteBytes(payload, number);
        return payload;
    }

    private static Task<ulong[]> PutAllAsync(WetwareNode node) =>
        Task.WhenAll(Enumerable.Range(0, Keys).Select(i => node.Session.Keys.PutAsync($"{i}", Payload(Messages + i), default, Limit)));

    private static async Task<int> CountKeysAsync(WetwareNode node)
    {
        await node.WhenReadyAsync(Limit).WaitAsync(s_patience, Limit);
        var keys = await node.Session.Keys.ListAsync("", Limit).ToListAsync(Limit);
        Assert.All(keys, static key => Assert.True(key.Value.Span.SequenceEqual(Payload(Messages + int.Parse(key.Key, provider: null)))));
        return keys.Count;
    }

    private static async Task BackUpAsync(WetwareNode node, string path)
    {
        using var copy = await node.Session.OpenBackupAsync(cancellationToken: Limit);
        await using var file = File.Create(path);
        while (file.Position < copy.Bytes)
        {
            await file.WriteAsync(await copy.ReadAsync(file.Position, 1_000_000, Limit), Limit);
        }
    }

    private static async Task RequireAllAsync(WetwareNode node) =>
        Assert.Equal(Enumerable.Range(0, Messages), (await ReadAsync(node, "jobs")).Order());

    private static async Task<List<int>> ReadAsync(WetwareNode node, string queue)
    {
        await node.WhenReadyAsync(Limit).WaitAsync(s_patience, Limit);
        var numbers = new List<int>();
        await foreach (var message in (await node.Session.Queues.FindAsync(queue, Limit)).ScanAsync(0, false, Limit))
        {
            numbers.Add(BitConverter.ToInt32(message.Payload.Span));
            Assert.True(message.Payload.Span.SequenceEqual(Payload(numbers[^1])));
        }

        return numbers;
    }

    private WetwareOptions Options(string name) =>
        WetwareOptions.Default with
        {
            DataFolder = Path.Combine(_folder, name),
            PayloadCacheBytes = 4 << 20,
            SnapshotBytesPerSecond = 1 << 30,
        };
}
