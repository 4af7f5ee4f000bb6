using System.Text;
using Wetware.Core;
using Wetware.Protocol.Health;
using Wetware.Testing;

namespace Wetware.Host.Tests.Troubles;

/// <summary>Sixteen bytes are damaged on a single node.</summary>
[Long]
[Simulated]
public sealed class LastCopyTests
{
    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("*.log", 1, 10)]
    [InlineData("*.log", 1, 99)]
    [InlineData("*.log", 50, 10)]
    [InlineData("*.log", 50, 10, true)]
    [InlineData("*.snapshot", 50, 10)]
    public async Task A_damaged_payload_costs_only_its_message(string files, int batch, int victim, bool hasKeys = false)
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Limit);
        var queue = await cluster.Session.Queues.OpenAsync("jobs", default, Limit);
        foreach (var numbers in Enumerable.Range(0, 100).Chunk(batch))
        {
            var empty = cluster.Session.Queues.Transaction();
            await numbers
                .Aggregate(hasKeys ? empty.WithIdempotencyKey($"{numbers[0]}") : empty, (all, number) => all.Publish(queue, Text(number)))
                .CommitAsync(Limit);
        }

        if (files != "*.log")
        {
            using var backup = await cluster.Session.OpenBackupAsync(0, Limit);
        }

        await DamageAsync(cluster, files, Text(victim));
        await cluster.RestartAsync(cluster.Nodes[0], Limit);
        var node = await cluster.RestartAsync(cluster.Nodes[0], Limit);
        await Eventually.TrueAsync(
            () =>
                node.Conditions.Any(one =>
                    one.Kind == ConditionKind.StateDamaged && one.Message.Contains($"message {victim} of", StringComparison.Ordinal)
                ),
            () => node.Note
        );
        queue = await node.Session.Queues.FindAsync("jobs", Limit);
        await queue.RemoveAsync((ulong)victim, Limit);
        var left = await queue.ScanAsync(0, deadOnly: false, Limit).Select(static one => one.Payload.ToArray()).ToListAsync(Limit);
        Assert.Equal(Enumerable.Range(0, 100).Except([victim]).Select(Text), left);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2_000)]
    public async Task A_damaged_value_costs_only_its_key_and_a_backup_names_it(int padding)
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Limit);
        await cluster
            .Session.Queues.Transaction()
            .Put("bad", (byte[])[.. Text(1), .. new byte[padding]])
            .Put("good", Text(2))
            .CommitAsync(Limit);
        await cluster.Session.Keys.PutAsync("later", Text(3), default, Limit);
        await DamageAsync(cluster, "*.log", Text(1));

        await cluster.RestartAsync(cluster.Nodes[0], Limit);
        var session = (await cluster.RestartAsync(cluster.Nodes[0], Limit)).Session;

        Assert.Matches(
            "key 'bad'.*--partial",
            (await Assert.ThrowsAnyAsync<WetwareException>(() => session.OpenBackupAsync(0, Limit))).Message
        );
        using var backup = await session.OpenPartialBackupAsync(Limit);
        Assert.Contains("key 'bad'", Assert.Single(backup.Warnings), StringComparison.Ordinal);
        Assert.Equal(
            FailureReason.Storage,
            (await Assert.ThrowsAnyAsync<WetwareException>(() => session.Keys.GetAsync("bad", Limit))).Reason
        );
        await session.Keys.PutAsync("bad", Text(1), default, Limit);
        Assert.Equal(
            [Text(1), Text(2), Text(3)],
            await session.Keys.ListAsync("", Limit).Select(static key => key.Value.ToArray()).ToListAsync(Limit)
        );
    }

    [Fact]
    public async Task A_recovery_loses_only_the_damaged_value_and_the_message_with_damaged_headers()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Limit);
        var queue = await cluster.Session.Queues.OpenAsync("jobs", default, Limit);
        await cluster.Session.Queues.Transaction().Put("bad", Text(1)).Put("good", Text(2)).CommitAsync(Limit);
        await queue.PublishAsync(
            Text(3),
            new() { Headers = new Dictionary<string, string> { ["h"] = Encoding.UTF8.GetString(Text(4)) } },
            Limit
        );
        await queue.PublishAsync(Text(5), default, Limit);
        await DamageAsync(cluster, "*.log", Text(1));
        await DamageAsync(cluster, "*.log", Text(4));
        using var recovery = ClusterRecovery.Open(cluster.Nodes[0].Options.DataFolder, null, cluster.ClientOptions.Namespace);
        Assert.Equal(
            ("bad", 1UL, 0UL),
            (Assert.Single(recovery.LostKeys).Key, Assert.Single(recovery.LostMessages).Value, recovery.Damaged)
        );
        Assert.Single(recovery.DoubtfulEntries);
    }

    private static byte[] Text(int number) => Encoding.UTF8.GetBytes($"message-{number}-with-some-more-words");

    private static async Task DamageAsync(TestCluster cluster, string files, byte[] text)
    {
        await cluster.KillAsync(cluster.Nodes[0]);
        var paths = Directory.GetFiles(Path.Combine(cluster.Nodes[0].Options.DataFolder, "log"), files);
        var (path, at) = Assert.Single(paths.Select(path => (path, At: File.ReadAllBytes(path).AsSpan().IndexOf(text))), static one =>
            one.At > 0
        );
        using var file = File.OpenHandle(path, access: FileAccess.Write);
        await RandomAccess.WriteAsync(file, new byte[16], at, Limit);
    }
}
