using System.Reflection;
using Wetware.Host.Health;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>Drills for the health conditions that concern a node's disk, or data that differs from that of the other nodes.</summary>
internal static class StorageDrills
{
    /// <summary>A node notices a completely full disk even if no client writes, and so its log does not grow.</summary>
    public static async Task DiskWithoutByteAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(3, groups: drill.Pick(1, 2));
        var full = drill.PickVoter();
        full.Host.FreeDiskBytes = 0;
        await Task.Delay(1_200);
        Expect.Equal(HealthState.RefusingWrites, new HealthReport(await full.GetConditionsAsync()).State);
        foreach (var node in drill.Besides(full))
        {
            await Expect.UntilAsync(4, () => node.SaysAsync(ConditionKind.MemberCannotStore, $"member {full.Id}"));
            Expect.That(await node.IsReadyAsync());
            var members = await node.Host.RunAsync(static own => own.Session.Members.HealthAsync(CancellationToken.None));
            Expect.Same([full.Id], members.Where(static one => one.FreeBytes < 1 << 20).Select(static one => one.Node));
        }

        await drill.ServeAsync(Drill.Failover, static () => Task.Delay(1_000));
        full.Host.FreeDiskBytes = long.MaxValue;
        await drill.SettleAsync(seconds: 30);
    }

    public static async Task FailingDiskAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(3);
        var node = drill.PickFollower();
        await drill.ReconnectAsync(drill.Leader);
        node.Host.DiskErrorChance = 1;
        await drill.Traffic.SendAsync(drill.Session);
        await drill.Leader.ShowsAsync(ConditionKind.MemberFailed);
        await node.ShowsAsync(ConditionKind.ConsensusStopped);

        node.Host.DiskErrorChance = 0;
        await drill.SettleAsync(seconds: 40);
    }

    /// <summary>
    /// A spare becomes the leader while a voter's disk fails, and sends over the connection that the voter has opened. After its restart,
    /// the voter calls only the voters that it knows, so the leader must dial it.
    /// </summary>
    public static async Task FailingDiskAndNewLeaderAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(4);
        var spare = drill.Learner;

        // Two members use the connection of the one with the lower number. A leader opens one to each member.
        var voter = drill.Besides(spare).MinBy(static node => node.Id.Value)!;
        await drill.Session.Members.TransferAsync(voter.Id, Drill.Timeout);
        await drill.SettleAsync();
        await drill.Session.Members.TransferAsync(drill.PickFollower().Id, Drill.Timeout);
        await drill.SettleAsync();
        await drill.ReconnectAsync(drill.Leader);
        voter.Host.DiskErrorChance = 1;
        await drill.Traffic.SendAsync(drill.Session);
        await voter.ShowsAsync(ConditionKind.ConsensusStopped);
        await drill.Session.Members.PromoteAsync(spare.Id, Drill.Timeout);
        await drill.Session.Members.TransferAsync(spare.Id, Drill.Timeout);
        await spare.ShowsAsync(ConditionKind.MemberFailed);

        voter.Host.DiskErrorChance = 0;
        await drill.SettleAsync(voters: 4, seconds: 40);
    }

    public static async Task FailedSnapshotAsync(Drill drill)
    {
        drill.HasTrouble = true;
        var node = await drill.AddAsync(drill.Options with { SnapshotEntries = 20 });
        await drill.StartAsync(1);
        await drill.Session.Keys.PutAsync("large", new byte[200_000].AsMemory());
        node.Host.FreeDiskBytes = 0;
        await Expect.FailureOfAsync(node.BackUpAsync());
        await node.ShowsAsync(ConditionKind.SnapshotFailed);

        node.Host.FreeDiskBytes = long.MaxValue;
        await drill.SettleAsync(seconds: 40);
    }

    public static async Task SlowRepairAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(3);
        var node = drill.PickFollower();
        var putBack = await node.CopyFolderAsync();
        await drill.Traffic.SendAsync(drill.Session);
        await drill.SettleAsync();
        node.LoseDisk();
        node.BeforeStart = putBack;
        node.Host.DiskLatency = TimeSpan.FromSeconds(0.4);
        node.Host.Start();
        await node.ShowsAsync(ConditionKind.LogRepairing, seconds: 60);

        node.Host.DiskLatency = TimeSpan.FromMilliseconds(1);
        await drill.SettleAsync(seconds: 40);
    }

    /// <summary>
    /// Two members commit a write. One of them returns with an older copy of its data folder, and forms a majority with the member that
    /// missed the write. The remaining member, which alone has the write, must report that its log has forked.
    /// </summary>
    public static async Task ForkedLogAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(3);
        var (absent, copied, forked) = (drill.Nodes[0], drill.Nodes[1], drill.Nodes[2]);
        var putBack = await copied.CopyFolderAsync();
        await drill.SettleAsync();
        absent.Host.Kill();
        await forked.Host.RunAsync(static own => own.Session.Keys.PutAsync("precious", new byte[1].AsMemory()));
        await forked.SnapshotAsync();
        forked.Host.Kill();
        copied.LoseDisk();

        // Without the stamps, nothing shows that the folder is a copy.
        copied.BeforeStart = putBack + DrillNode.DeleteStamp;
        absent.BeforeStart = DrillNode.DeleteStamp;
        copied.Host.Start();
        absent.Host.Start();
        await Expect.UntilAsync(30, absent.IsReadyAsync);
        await drill.ReconnectAsync(absent);
        await drill.Traffic.SendAsync(drill.Session);
        forked.Host.Start();
        await Expect.UntilAsync(30, () => forked.SaysAsync(ConditionKind.LogForked, "this node has diverged"));

        forked.LoseDisk();
        await forked.RestartAsync(forked.Options with { Join = [absent.Address] });
        await drill.SettleAsync(seconds: 60);
    }

    /// <summary>A node that runs a different build computes a different state. It is rolled back to the build of the other nodes.</summary>
    public static async Task WrongDigestAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(3);
        var node = drill.PickFollower();
        var options = node.Options;
        await node.RestartAsync(options with { Release = options.Release with { Commit = "other" } });
        await drill.SettleAsync();
        await node.Host.RunAsync(static own => own.Consensus.Loop.CallAsync(GroupInfo.First, () => Spoil(own.Consensus.Queues.Current)));
        await drill.ReconnectAsync(drill.Leader);
        await drill.Traffic.SendAsync(drill.Session);
        await node.ShowsAsync(ConditionKind.DigestMismatch, seconds: 60);

        await node.RestartAsync(options);
        await drill.SettleAsync(seconds: 90);
    }

    /// <summary>Changes a part of the replicated state that no command repairs.</summary>
    private static bool Spoil(object machine)
    {
        var state = machine.GetType().GetField("_state", BindingFlags.Instance | BindingFlags.NonPublic)!.GetValue(machine)!;
        var queues = state.GetType().GetField("Dirty")!.GetValue(state)!;
        var hash = queues.GetType().GetProperty("HashSum")!;
        hash.SetValue(queues, (ulong)hash.GetValue(queues)! + 1);
        return true;
    }
}
