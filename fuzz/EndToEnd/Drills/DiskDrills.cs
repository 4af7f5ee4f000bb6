using System.Security.Cryptography;
using Wetware.Core;
using Wetware.Fuzz.Processes;
using Wetware.Protocol.Health;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>Disks fill, hang and are damaged.</summary>
internal static class DiskDrills
{
    public static async Task FullVoterAsync(Drill drill)
    {
        drill.AddMachine();
        await drill.StartAsync(4, groups: 3);
        var full = drill.PickVoter();
        full.Host.FreeDiskBytes = 100 << 20;
        await Expect.UntilAsync(30, () => full.Groups.Count == 1);
        await Task.Delay(3_000);
        Expect.Equal(1, full.Groups.Count);
        await FillAsync(drill, full);
        await drill.ServeAsync(Drill.Failover, () => Expect.UntilAsync(10, () => !drill.Leader.Groups[0].Voters.Contains(full.Id)));
        full.Host.FreeDiskBytes = long.MaxValue;
        await drill.SettleAsync(seconds: 30);
    }

    public static async Task FullMajorityAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(drill.Pick(2, 3));
        var queue = await drill.Session.Queues.OpenAsync("draining");
        await queue.PublishAsync("one"u8);
        var full = drill.Nodes[..^1];
        await FillAsync(drill, full[0]);
        await Expect.UntilAsync(5, () => drill.Leader != full[0]);
        await Expect.FailsAsync(FailureReason.Conflict, drill.Session.Members.TransferAsync(full[0].Id, Drill.Timeout));
        Expect.That(!(await drill.Session.Members.CanStopAsync(drill.Nodes[^1].Id)).CanStop);
        await FillAsync(drill, full[^1]);
        await Expect.UntilAsync(5, () => drill.Leader.HasAsync(ConditionKind.QuorumCannotStore));
        await Expect.WithinAsync(5, Expect.FailsAsync(FailureReason.Exhausted, queue.PublishAsync("two"u8).AsTask()));
        var term = drill.Leader.Groups[0].Term;
        await foreach (var lease in queue.ConsumeAsync().Take(1))
        {
            await lease.AckAsync();
        }

        await Task.Delay(3_000);
        Expect.Equal(term, drill.Leader.Groups[0].Term);
        full.ForEach(static node => node.Host.FreeDiskBytes = long.MaxValue);
        await drill.SettleAsync();
        Expect.Equal(0UL, (await queue.StatsAsync()).Open);
    }

    public static async Task HangingDiskAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(3, groups: 2);
        var slow = drill.Leader;
        slow.Host.DiskLatency = TimeSpan.FromSeconds(12);
        await drill.ServeAsync(Drill.Failover, () =>
            Expect.UntilAsync(5, async () => !slow.Leads && await slow.HasAsync(ConditionKind.DiskStalled))
        );
        slow.Host.DiskLatency = TimeSpan.FromMilliseconds(1);

        // A simulated sync that has begun takes up to 10.5 times the latency.
        await drill.SettleAsync(seconds: 150);
    }

    public static async Task DamageAsync(Drill drill)
    {
        drill.HasTrouble = true;
        drill.Options = drill.Options with { ScrubInterval = TimeSpan.FromSeconds(1), PayloadCacheBytes = 1 << 20 };
        drill.AddMachine();
        await drill.StartAsync(3, groups: 2);
        var queue = await drill.Session.Queues.OpenAsync("large");
        var payloads = Enumerable.Range(0, 30).Select(static _ => RandomNumberGenerator.GetBytes(20_000)).ToList();
        await Task.WhenAll(payloads.Select(payload => queue.PublishAsync(payload).AsTask()));
        var node = drill.PickVoter();
        for (var round = 0; round < 3; round++)
        {
            if (drill.Coin())
            {
                await node.SnapshotAsync();
            }

            node.BeforeStart = () => drill.Cluster.Log(DiskDamage.Apply(DrillNode.Folder, ref drill.Random));
            await node.RestartAsync();
            await Task.Delay(4_000);
            await drill.SettleAsync(seconds: 90);
            var stored = await node.Host.RunAsync(static async own =>
                await (await own.Session.Queues.FindAsync("large"))
                    .ScanAsync()
                    .Select(static one => Crc32C.Append(0, one.Payload.Span))
                    .ToListAsync()
            );
            Expect.Same(payloads.Select(static payload => Crc32C.Append(0, payload)), stored);
        }
    }

    /// <summary>On each node, the snapshot of a different group is damaged or missing, so the nodes must repair each other.</summary>
    public static async Task DamagedSnapshotsAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(3, groups: 3);
        foreach (var (index, node) in drill.Nodes.Index())
        {
            await node.SnapshotAsync();
            node.BeforeStart = () =>
            {
                var snapshot = Directory.GetFiles($"{DrillNode.Folder}/log", $"{index + 1:x16}-*.snapshot").Max(StringComparer.Ordinal)!;
                var bytes = File.ReadAllBytes(snapshot);
                bytes[^1] ^= 1;
                File.WriteAllBytes(snapshot, bytes);
                if (index == 2)
                {
                    Array.ForEach(Directory.GetFiles($"{DrillNode.Folder}/log", $"{index + 1:x16}-*.snapshot"), File.Delete);
                }
            };
        }

        var ids = drill.Nodes.ConvertAll(static node => node.Id);
        if (drill.Coin())
        {
            await Task.WhenAll(drill.Nodes.Select(static node => node.RestartAsync()));
        }
        else
        {
            // The node without a snapshot finds no member. It must give up, and try again once the others are back.
            await Task.WhenAll(drill.Nodes.Select(static node => node.Host.StopAsync()));
            drill.Nodes[2].Host.Start();
            await Expect.UntilAsync(20, () => drill.Marks.Has("NotRepaired"));
            drill.Nodes[..2].ForEach(static node => node.Host.Start());
        }

        await drill.SettleAsync(seconds: 90);
        Expect.Same(ids, drill.Nodes.Select(static node => node.Id));
    }

    /// <summary>Two members lose the same entry with its header. The third one leads, and repairs them.</summary>
    public static async Task DamagedMajorityAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(3);
        var value = RandomNumberGenerator.GetBytes(32);
        await drill.Session.Keys.PutAsync("victim", value.AsMemory());
        await drill.Traffic.SendAsync(drill.Session);
        await drill.SettleAsync();
        drill.Nodes.ForEach(static node => node.Host.Kill());
        drill.Besides(drill.Pick(drill.Nodes)).ForEach(node => node.BeforeStart = ClearSector);
        drill.Nodes.ForEach(static node => node.Host.Start());
        await drill.SettleAsync(seconds: 60);
        Expect.That((await drill.Session.Keys.GetAsync("victim"))!.Value.Span.SequenceEqual(value));

        void ClearSector()
        {
            const int SectorBytes = 4_096;
            var segment = Directory
                .GetFiles($"{DrillNode.Folder}/log", "*.log")
                .Single(file => File.ReadAllBytes(file).AsSpan().IndexOf(value) >= 0);
            var bytes = File.ReadAllBytes(segment);
            bytes.AsSpan(bytes.AsSpan().IndexOf(value) / SectorBytes * SectorBytes, SectorBytes).Clear();
            File.WriteAllBytes(segment, bytes);
        }
    }

    /// <summary>A node loses the only snapshot of a new group: the one that was written when the group was founded.</summary>
    public static async Task DamagedFirstSnapshotAsync(Drill drill)
    {
        await drill.StartAsync(3, groups: 2);
        var node = drill.PickVoter();
        node.BeforeStart = static () => File.Delete(Directory.GetFiles($"{DrillNode.Folder}/log", $"{2:x16}-*.snapshot").Single());
        await node.RestartAsync();
        await drill.SettleAsync(seconds: 60);
    }

    /// <summary>Takes away a node's free disk space, and writes until the node reports <c>DiskFull</c>.</summary>
    private static Task FillAsync(Drill drill, DrillNode node)
    {
        node.Host.FreeDiskBytes = 0;
        return Expect.UntilAsync(20, async () =>
        {
            await Expect.FailureOfAsync(drill.Session.Keys.PutAsync("filler", new byte[30_000].AsMemory()));
            return await node.HasAsync(ConditionKind.DiskFull);
        });
    }
}
