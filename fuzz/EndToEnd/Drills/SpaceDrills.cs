using System.Globalization;
using Wetware.Client;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>Disks that a cluster's own data fills, with the sizes of production and more data than memory.</summary>
internal static class SpaceDrills
{
    private const long MemoryBytes = 128 << 20;
    private const int WriteBytes = 192_000;
    private const int SmallDiskBytes = 400 << 20;
    private const string Received =
        $"{Testing.Deterministic.Os.FileSystem.MountPoint}/{DrillNode.Folder}/log/0000000000000001.received.tmp";

    /// <summary>Five queues or ranges of keys fill the disks together. Once one is removed, writes resume, whenever the power fails.</summary>
    public static async Task RemovedFifthAsync(Drill drill)
    {
        drill.HasTrouble = true;
        drill.Options = drill.Options with { MemoryBudgetBytes = MemoryBytes };
        var count = drill.Pick(1, 1, 3);
        while (drill.Nodes.Count < count)
        {
            await drill.AddAsync();
        }

        await drill.StartAsync(count, groups: count == 1 ? 1 : drill.Pick(1, 2));
        List<DataSet> sets = [];
        for (var i = 0; i < 5; i++)
        {
            var queue = drill.Random.Chance(0.3) ? null : await drill.Session.Queues.Placed(QueuePlacement.Spread).OpenAsync($"set{i}");
            sets.Add(new($"set{i}", queue, drill.Pick(480, 3_000, 24_000, WriteBytes)));
        }

        // What is written while the disks have ample room stays in the segments of the log.
        var early = drill.Pick(0, 180 << 20);
        drill.Cluster.Log($"{count} nodes, {early >> 20} MiB early: {string.Join(", ", sets)}");
        await AddAsync(drill, sets, early);
        drill.Nodes.ForEach(node => node.Host.FreeDiskBytes = (drill.Random.Between(340, 350) << 20) - (early * 2L / 3));
        do
        {
            while (await TryAddAsync(drill, sets))
            {
                await RequireMemoryAsync(drill);
            }

            await Task.Delay(12_000);
        } while (await TryAddAsync(drill, sets));

        Expect.Between(MemoryBytes, 600 << 20, sets.Sum(static set => set.Bytes));
        var removed = drill.Pick(sets);
        var bytes = removed.Bytes;
        drill.Cluster.Log($"removes {bytes >> 20} MiB");
        await removed.RemoveAsync(drill.Session);
        for (var crashes = drill.Random.Between(0, 3); crashes > 0; crashes--)
        {
            await Task.Delay(drill.Random.Between(50, 700));
            var victim = drill.Pick(drill.Nodes);
            victim.Host.PowerOff();
            victim.Host.Start();
            await Expect.UntilAsync(30, () => victim.Host.Node is not null);
        }

        foreach (var node in drill.Nodes)
        {
            await Expect.UntilAsync(120, async () =>
            {
                await RequireMemoryAsync(drill);
                return !await node.HasAsync(ConditionKind.DiskFull);
            });
        }

        await AddAsync(drill, [removed], bytes / 4);
        await EndAsync(drill, sets, drill.Nodes);
    }

    /// <summary>
    /// A follower's disk is three quarters full, or will be. It has nine tenths of the state, another state, or none, and catches up by a
    /// snapshot although its power fails meanwhile.
    /// </summary>
    public static async Task FullFollowerAsync(Drill drill)
    {
        const int StateBytes = SmallDiskBytes / 4 * 3;
        drill.HasTrouble = true;
        drill.Options = drill.Options with { MemoryBudgetBytes = MemoryBytes };
        var (follower, set) = await StartAsync(drill, WriteBytes);
        follower.Host.FreeDiskBytes = SmallDiskBytes;
        var kind = drill.Cluster.Seed % 3;
        await AddAsync(drill, [set], kind == 2 ? 0 : StateBytes * 9L / 10);
        await follower.SnapshotAsync();
        await follower.Host.StopAsync();
        if (kind == 1)
        {
            await set.RemoveAsync(drill.Session);
        }

        await AddAsync(drill, [set], StateBytes - set.Bytes);
        await CutLogsAsync(drill, follower);
        var id = follower.Id;
        follower.Host.Start();
        if (kind > 0)
        {
            await Task.Delay(drill.Random.Between(2_000, kind == 1 ? 40_000 : 4_000));
            follower.Host.PowerOff();
            follower.Host.Start();
        }

        await AwaitCatchUpAsync(drill, follower);
        if (kind == 1)
        {
            // The other state fits only in the place of its own, so the follower restarts to replace that.
            drill.Marks.Require("Restarting", "Repaired");
        }

        Expect.Equal(id, follower.Id);
        Expect.That(kind > 0 || LastSentBytes(drill) <= StateBytes / 4);
        await Expect.UntilAsync(30, async () => !await follower.HasAsync(ConditionKind.DiskFull));
        await EndAsync(drill, [set], [follower]);
    }

    /// <summary>A follower receives only the parts that it lacks, even if it has restarted while it wrote them, or received them.</summary>
    public static async Task MissingPartsAsync(Drill drill)
    {
        const int StepBytes = 2 << 20;
        drill.HasTrouble = true;
        drill.Options = drill.Options with { HasSmallChunks = true, SnapshotBytesPerSecond = 1 << 20 };
        var (follower, set) = await StartAsync(drill, itemBytes: 3_000);
        await AddAsync(drill, [set], WriteBytes);
        await follower.SnapshotAsync();
        await follower.RestartAsync();
        await drill.SettleAsync();
        await AddAsync(drill, [set], 4 * StepBytes);
        await follower.SnapshotAsync();
        await follower.Host.StopAsync();
        await AddAsync(drill, [set], 3 * StepBytes);
        await CutLogsAsync(drill, follower);
        follower.Host.Start();
        await Expect.UntilAsync(30, () => follower.Host.Computer.Disk.Find(Received) is not null);
        await Task.Delay(5_000);
        follower.Host.Kill();
        follower.Host.Start();
        await AwaitCatchUpAsync(drill, follower);
        Expect.Between(1, 2 * StepBytes, LastSentBytes(drill));
        await EndAsync(drill, [set], [follower]);
    }

    private static async Task<(DrillNode Follower, DataSet Set)> StartAsync(Drill drill, int itemBytes)
    {
        while (drill.Nodes.Count < 3)
        {
            await drill.AddAsync(drill.Options with { SnapshotEntries = 20 });
        }

        await drill.StartAsync(3);
        await drill.ReconnectAsync(drill.Leader);
        return (drill.PickFollower(), new("set", await drill.Session.Queues.OpenAsync("set"), itemBytes));
    }

    /// <summary>Waits until the others keep no entries for an absent member, and lets them take snapshots.</summary>
    private static async Task CutLogsAsync(Drill drill, DrillNode absent)
    {
        await Task.Delay(drill.Options.HasSmallChunks ? 0 : 65_000);
        await drill.Traffic.SendAsync(drill.Session);
        await Task.WhenAll(drill.Besides(absent).Select(static node => node.SnapshotAsync()));
    }

    private static Task AwaitCatchUpAsync(Drill drill, DrillNode follower)
    {
        var commit = drill.Leader.Groups[0].Commit;
        return Expect.UntilAsync(150, async () =>
            await follower.IsReadyAsync() && follower.Groups is [var first, ..] && first.Applied >= commit
        );
    }

    private static long LastSentBytes(Drill drill) =>
        long.Parse(
            drill.Leader.Messages.FindLast(static one => one.Text.Contains("which lacked", StringComparison.Ordinal)).Text.Split(' ')[^1],
            CultureInfo.InvariantCulture
        );

    private static async Task<bool> TryAddAsync(Drill drill, List<DataSet> sets) =>
        (await Task.WhenAll(sets.Select(set => set.TryAddAsync(drill.Session, WriteBytes)))).All(static isAdded => isAdded);

    private static async Task AddAsync(Drill drill, List<DataSet> sets, long bytes)
    {
        for (; bytes > 0; bytes -= sets.Count * WriteBytes)
        {
            await Expect.UntilAsync(30, () => TryAddAsync(drill, sets));
        }
    }

    private static async Task RequireMemoryAsync(Drill drill)
    {
        var node = drill.Pick(drill.Nodes);
        var held = await node.Host.RunAsync(static own =>
            own.Consensus.Loop.CallAsync(GroupInfo.First, () => own.Consensus.States.All.Sum(static state => state.BytesHeld))
        );
        Core.Invariant.Check(held <= node.Options.Budget.State);
    }

    private static async Task EndAsync(Drill drill, List<DataSet> sets, List<DrillNode> audited)
    {
        drill.Nodes.ForEach(static node => node.Host.FreeDiskBytes = long.MaxValue);
        await drill.SettleAsync(seconds: 90);
        foreach (var node in audited)
        {
            await node.Host.RunAsync(async own =>
            {
                await Task.WhenAll(sets.Select(set => set.AuditAsync(own.Session)));
                return true;
            });
        }
    }
}
