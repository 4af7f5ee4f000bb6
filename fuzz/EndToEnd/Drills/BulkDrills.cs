using Wetware.Client;
using Wetware.Fuzz.Processes;
using Wetware.Protocol;
using Wetware.Protocol.Health;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>
/// Drills with much data or load: a backlog whose payloads stay in the log's segments, keys that successive snapshots share, and a client
/// that is busy enough to connect directly to the leader. A part is a piece of a snapshot in its own file. A map is a part that only points
/// to payloads in a segment, and so keeps that segment from being deleted.
/// </summary>
internal static class BulkDrills
{
    /// <summary>A random file of one node is damaged. It may be a segment that only maps still need.</summary>
    public static async Task DamagedBacklogAsync(Drill drill)
    {
        drill.HasTrouble = true;
        drill.Options = drill.Options with { HasSmallChunks = true, ScrubInterval = TimeSpan.FromSeconds(1) };
        await drill.StartAsync(3);
        var bulk = new BulkStream();
        var queue = await drill.Session.Queues.OpenAsync(BulkStream.Name);
        var node = drill.PickVoter();
        for (var round = 0; round < 3; round++)
        {
            await PublishAsync(bulk, queue, batches: 12);
            await bulk.ConsumeAsync(queue, CancellationToken.None);
            await node.SnapshotAsync();
            Expect.That(round > 0 || await ListFilesAsync(node, "*.map") is [_, ..]);
            node.BeforeStart = () => drill.Cluster.Log(DiskDamage.Apply(DrillNode.Folder, ref drill.Random));
            await node.RestartAsync();
            await Task.Delay(4_000);
            await drill.SettleAsync(seconds: 90);
            await node.Host.RunAsync(own => bulk.AuditAsync(own.Session));
        }
    }

    /// <summary>
    /// Another program fills the disk while maps keep the log's segments. The node must still start, let the queue be emptied, and then
    /// free the space.
    /// </summary>
    public static async Task FullBacklogAsync(Drill drill)
    {
        drill.HasTrouble = true;
        drill.Options = drill.Options with { HasSmallChunks = true };
        await drill.StartAsync(1);
        var node = drill.Leader;
        var bulk = new BulkStream();
        var queue = await drill.Session.Queues.OpenAsync(BulkStream.Name);
        await PublishAsync(bulk, queue, batches: drill.Random.Between(100, 400));
        Expect.That(await ListFilesAsync(node, "*.map") is [_, ..]);

        node.Host.FreeDiskBytes = 0;
        await Expect.UntilAsync(120, async () =>
        {
            await PublishAsync(bulk, queue, batches: 20)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            return await node.HasAsync(ConditionKind.DiskFull);
        });
        if (drill.Coin())
        {
            node.Host.Kill();
            node.Host.Start();
        }

        await Expect.PassesAsync(30, () => bulk.AuditAsync(drill.Session));
        await bulk.ConsumeAsync(queue, CancellationToken.None);
        await queue.PurgeAsync();

        await Expect.PassesAsync(60, async () =>
        {
            var files = await ListFilesAsync(node, "*");

            // One map may remain, because the first chunk of payloads also has messages of the drill's other queues.
            var kinds = files.ToLookup(Path.GetExtension, StringComparer.Ordinal);
            var isFreed = kinds[".map"].Count() <= 1 && !kinds.Contains(".retained");
            Violation.Unless(isFreed, $"the purged backlog keeps files: {string.Join(' ', files)}");
        });
        node.Host.FreeDiskBytes = long.MaxValue;
        await drill.SettleAsync();
    }

    /// <summary>
    /// A split moves a backlog whose payloads stay in the log's segments. One node loses power during the split, and all do after it.
    /// </summary>
    public static async Task SplitBacklogAsync(Drill drill)
    {
        drill.HasTrouble = true;
        drill.Options = drill.Options with { HasSmallChunks = true };
        await drill.StartAsync(3);
        var bulk = new BulkStream();
        var queue = await drill.Session.Queues.OpenAsync(BulkStream.Name);
        await PublishAsync(bulk, queue, batches: drill.Random.Between(12, 40));
        await bulk.ConsumeAsync(queue, CancellationToken.None);
        foreach (var node in drill.Nodes)
        {
            await node.SnapshotAsync();
            Expect.That(await ListFilesAsync(node, "*.map") is [_, ..]);
        }

        var victim = drill.PickVoter();
        var split = drill.Session.Groups.SplitAsync(queue.Group, new SplitOptions { Queues = [BulkStream.Name] }, Drill.Timeout);
        await Task.WhenAny(split, Task.Delay(drill.Random.Between(0, 500)));
        victim.Host.PowerOff();
        victim.Host.Start();
        await split;
        await PublishAsync(bulk, queue, batches: 3);
        if (drill.Coin())
        {
            // Snapshots let the old group delete its maps, in segments that also have the entries of the new group.
            await drill.SettleAsync(seconds: 90);
            await Task.WhenAll(drill.Nodes.Select(static node => node.SnapshotAsync()));
        }

        drill.Nodes.ForEach(static node => node.Host.PowerOff());
        drill.Nodes.ForEach(static node => node.Host.Start());
        await drill.SettleAsync(seconds: 90);
        Expect.Equal(2UL, (await drill.Session.Queues.FindAsync(BulkStream.Name)).Group.Value);
        foreach (var node in drill.Nodes)
        {
            await node.Host.RunAsync(own => bulk.AuditAsync(own.Session));
        }
    }

    /// <summary>
    /// Snapshots share the parts of unchanged keys. A node loses power during a snapshot, or a random file of it is damaged.
    /// </summary>
    public static async Task DamagedKeysAsync(Drill drill)
    {
        drill.HasTrouble = true;
        drill.Options = drill.Options with { HasSmallChunks = true, ScrubInterval = TimeSpan.FromSeconds(1) };
        await drill.StartAsync(3);
        var keys = new BulkKeys();
        var node = drill.PickVoter();
        for (var range = 0; range < BulkKeys.Ranges; range++)
        {
            await keys.ChangeAsync(drill.Session, range);
        }

        await node.SnapshotAsync();
        for (var round = 0; round < 3; round++)
        {
            await keys.ChangeAsync(drill.Session, drill.Random.Between(0, BulkKeys.Ranges - 1));
            await node.SnapshotAsync();
            Expect.That(round > 0 || await CountKeyPartsAsync(node) > 0);
            await keys.ChangeAsync(drill.Session, drill.Random.Between(0, BulkKeys.Ranges - 1));
            if (drill.Coin())
            {
                await LosePowerDuringAsync(drill, node, node.SnapshotAsync());
            }
            else
            {
                node.BeforeStart = () => drill.Cluster.Log(DiskDamage.Apply(DrillNode.Folder, ref drill.Random));
                await node.RestartAsync();
            }

            await Task.Delay(4_000);
            await drill.SettleAsync(seconds: 90);
            await node.Host.RunAsync(own => keys.AuditAsync(own.Session));
        }
    }

    /// <summary>While messages and keys arrive, the cluster is upgraded. Then a node loses power.</summary>
    public static async Task BacklogUpgradeAsync(Drill drill)
    {
        drill.HasTrouble = true;
        var current = drill.Options.Release;
        drill.Options = drill.Options with { HasSmallChunks = true, Release = current with { LevelMax = ClusterLevel.Min } };
        await drill.StartAsync(3);
        var bulk = new BulkStream();
        var keys = new BulkKeys();
        var queue = await drill.Session.Queues.OpenAsync(BulkStream.Name);
        await WriteAsync();
        foreach (var node in drill.Nodes)
        {
            await node.RestartAsync(node.Options with { Release = current });
            await drill.SettleAsync();
        }

        var writing = WriteAsync();
        await Task.Delay(drill.Random.Between(0, 50));
        Expect.Equal(ClusterLevel.Max, (await drill.Session.Upgrade.FinalizeAsync()).Level);
        await writing;
        var victim = drill.PickVoter();
        writing = WriteAsync();
        await LosePowerDuringAsync(drill, victim, victim.SnapshotAsync());
        await writing;
        await drill.SettleAsync(seconds: 90);
        foreach (var node in drill.Nodes)
        {
            await node.SnapshotAsync();
            await node.RestartAsync();
            await drill.SettleAsync();
            await node.Host.RunAsync(async own => await bulk.AuditAsync(own.Session) + await keys.AuditAsync(own.Session));
        }

        async Task WriteAsync()
        {
            for (var range = 0; range < BulkKeys.Ranges; range += 2)
            {
                await PublishAsync(bulk, queue, batches: 3);
                await keys.ChangeAsync(drill.Session, range);
            }

            await bulk.ConsumeAsync(queue, CancellationToken.None);
        }
    }

    /// <summary>The leader to which a client writes directly is lost. Each message is still stored once, and in order.</summary>
    public static async Task LeaderLinkAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(3);
        await drill.ReconnectAsync(drill.PickFollower());
        var queue = await drill.Session.Queues.OpenAsync("ordered");
        var leader = drill.Leader;
        var sent = 0;
        var dials = drill.Dials;

        // A client that writes little opens no connection to the leader.
        for (; sent < 70; await Task.Delay(50))
        {
            await queue.PublishAsync(BitConverter.GetBytes(sent++));
        }

        Expect.Equal(dials, drill.Dials);
        await SendAsync(rounds: 150, callers: 5);
        Expect.Equal(dials + 1, drill.Dials);

        var sending = SendAsync(rounds: 20, callers: 1);
        await Task.Delay(drill.Random.Between(0, 10));
        if (drill.Coin())
        {
            leader.Host.Kill();
            await Expect.WithinAsync(Drill.Failover, sending);
            leader.Host.Start();
        }
        else
        {
            drill.Isolate(leader);
            await Expect.WithinAsync(Drill.Failover, sending);
            drill.Cluster.Heal();
        }

        await drill.SettleAsync(seconds: 90);
        Expect.Same(
            Enumerable.Range(0, sent),
            await queue.ScanAsync().Select(static one => BitConverter.ToInt32(one.Payload.Span)).ToListAsync()
        );

        async Task SendAsync(int rounds, int callers)
        {
            for (var round = 0; round < rounds; round++)
            {
                await Task.WhenAll(Enumerable.Range(0, callers).Select(_ => queue.PublishAsync(BitConverter.GetBytes(sent++)).AsTask()));
            }
        }
    }

    private static async Task PublishAsync(BulkStream bulk, MessageQueue queue, int batches)
    {
        for (var batch = 0; batch < batches; batch++)
        {
            await bulk.PublishAsync(queue);
        }
    }

    /// <summary>Cuts the power of a node at a random moment of some work on it, which may therefore fail, and starts the node again.</summary>
    private static async Task LosePowerDuringAsync(Drill drill, DrillNode node, Task work)
    {
        await Task.Delay(drill.Random.Between(0, 30));
        node.Host.PowerOff();
        node.Host.Start();
        await work.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }

    private static Task<int> CountKeyPartsAsync(DrillNode node) =>
        node.Host.RunAsync(static _ =>
            Task.FromResult(
                Directory.GetFiles($"{DrillNode.Folder}/log", "*.part").Count(static file => BulkKeys.IsPart(File.ReadAllBytes(file)))
            )
        );

    private static Task<string[]> ListFilesAsync(DrillNode node, string pattern) =>
        node.Host.RunAsync(_ =>
            Task.FromResult(Array.ConvertAll(new DirectoryInfo($"{DrillNode.Folder}/log").GetFiles(pattern), static file => file.Name))
        );
}
