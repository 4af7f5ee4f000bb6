using Wetware.Core;
using Wetware.Host;
using Wetware.Protocol;
using Wetware.Protocol.Health;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>The beginning of a cluster, and data folders that belong to another one.</summary>
internal static class FoundingDrills
{
    public static async Task JoiningAsync(Drill drill)
    {
        await drill.StartAsync(2);
        var first = drill.Nodes[0];
        var closed = $"/ip4/{first.Host.Address}/tcp/1";
        foreach (var address in (string[])[closed, $"{first.Address}/p2p/{drill.Nodes[1].Peer}"])
        {
            var refused = new DrillNode(drill, drill.Options with { Join = [address] });
            await Expect.UntilAsync(8, () => refused.Refusal is not null);
            refused.Host.Kill();
        }

        drill.Nodes.ForEach(static node => node.Host.Pause());
        var impatient = drill.Launch(drill.Options with { JoinTimeout = TimeSpan.FromSeconds(7) });
        drill.Nodes.Add(new(drill, drill.Options with { Join = drill.Coin() ? [closed, first.Address] : [first.Address, closed] }));
        await Task.Delay(6_000);
        Expect.That(impatient.Refusal is null);
        await Expect.UntilAsync(7, () => impatient.Refusal is not null);
        impatient.Host.Kill();
        drill.Cluster.Heal();
        await drill.SettleAsync();
        Expect.That(drill.Nodes[^1].Refusal is null);

        // The node needs no working join address, because the other members contact it.
        first.LoseDisk();
        await first.RestartAsync(first.Options with { Join = [drill.Pick(closed, first.Address)] });
        await drill.SettleAsync();
        Expect.That(first.Refusal is null);
    }

    public static async Task LostMajorityAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(drill.Pick(2, 3), groups: 2);
        var survivor = drill.Pick(drill.Nodes);
        var others = drill.Besides(survivor);
        others.ForEach(static node => node.LoseDisk());
        foreach (var node in others)
        {
            await Task.Delay(4_000);
            Expect.That(!await survivor.HasAsync(ConditionKind.MajorityLost));
            await node.RestartAsync(node.Options with { Join = drill.Coin() ? [] : [survivor.Address] });
        }

        await Expect.UntilAsync(30, () =>
            survivor.SaysAsync(ConditionKind.MajorityLost, $"{others.Count} of {drill.Nodes.Count} voters came back")
        );
        await Expect.UntilAsync(20, () => others[0].SaysAsync(ConditionKind.NotJoined, $"Node {survivor.Peer} may have"));
        await Task.Delay(3_000);
        Expect.Equal(1, survivor.CountLogged("no leader can be elected"));
        await Task.Delay(60_000);
        Expect.Equal(2, survivor.CountLogged("no leader can be elected"));
        await RecoverAsync(survivor);
        await drill.ReconnectAsync(survivor);
        await drill.SettleAsync(seconds: 40);
    }

    public static async Task SupersededAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(3);
        var survivor = drill.Pick(drill.Nodes);
        var others = drill.Besides(survivor);
        others.ForEach(static node => node.Host.Kill());
        await RecoverAsync(survivor);
        await drill.ReconnectAsync(survivor);
        others.ForEach(static node => node.Host.Start());
        await Expect.UntilAsync(20, async () =>
            await others[0].HasAsync(ConditionKind.Superseded) && await others[1].HasAsync(ConditionKind.Superseded)
        );
        await Expect.UntilAsync(5, () => survivor.HasAsync(ConditionKind.OtherCluster));
        await drill.Traffic.SendAsync(drill.Session);
        drill.Nodes.ForEach(static node => node.Host.Kill());
        others[0].Host.Start();
        await Expect.UntilAsync(2, () => others[0].HasAsync(ConditionKind.Superseded));
        Expect.Equal(1, others[1].CountLogged("To continue with this cluster instead"));
        others[1].Host.Start();
        var waiting = drill.Traffic.SendAsync(drill.Session);
        await Task.Delay(3_000);
        Expect.That(drill.Session.Peer == survivor.Peer && !waiting.IsCompleted);
        survivor.Host.Start();
        await waiting;
        foreach (var node in others)
        {
            node.LoseDisk();
            await node.RestartAsync(node.Options with { Join = [survivor.Address] });
        }

        await drill.SettleAsync(seconds: 40);
    }

    public static async Task SecondClusterAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(3);
        var founder = drill.Nodes[0];
        await drill.ReconnectAsync(drill.Nodes[1]);
        foreach (var hasData in (bool[])[true, false])
        {
            founder.LoseDisk();
            drill.Isolate(founder);
            founder.Host.Start();
            await Task.Delay(drill.Options.FoundAfter / 2);
            Expect.That(!founder.Leads);
            await Expect.UntilAsync(10, founder.IsReadyAsync);
            if (hasData)
            {
                await founder.Host.RunAsync(static node => node.Session.Keys.PutAsync("own", "data"u8).AsTask());
                drill.Cluster.Heal();
                await Expect.UntilAsync(30, async () =>
                    await founder.SaysAsync(ConditionKind.Superseded, "has a voter")
                    && await drill.Nodes[1].HasAsync(ConditionKind.OtherCluster)
                );

                // The younger cluster serves nothing, also after a restart out of the older one's reach. The older one goes on.
                drill.Isolate(founder);
                await founder.RestartAsync();
                await Expect.UntilAsync(10, () => founder.HasAsync(ConditionKind.Superseded));
                await Expect.FailsAsync(FailureReason.Unavailable, founder.Host.RunAsync(static node => node.Session.Keys.GetAsync("own")));
                Expect.That(!await founder.IsReadyAsync() && await drill.Nodes[1].IsReadyAsync());
                await drill.Traffic.SendAsync(drill.Session);
            }
        }

        drill.Cluster.Heal();
        await drill.SettleAsync(seconds: 60);
    }

    /// <summary>An empty, open node starts at the address of a voter. It joins only once its options name a member, even one that is down.</summary>
    public static async Task ReusedAddressAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(5);
        var node = drill.Nodes[0];
        await drill.ReconnectAsync(drill.Nodes[2]);
        node.LoseDisk();
        await node.RestartAsync(node.Options with { IsIsolated = false, Join = drill.Coin() ? [] : [node.Address] });
        await Expect.UntilAsync(30, () => node.SaysAsync(ConditionKind.NotJoined, "was not told to join it"));
        await Task.Delay(20_000);
        Expect.That(node.Groups is [{ Voters.IsEmpty: true, Applied.Value: 0 }]);

        var named = drill.Nodes[1];
        if (drill.Coin())
        {
            named.Host.Kill();
        }

        await node.RestartAsync(node.Options with { Join = [named.Address] });
        await Expect.UntilAsync(30, () => node.Groups is [{ IsReady: true }, ..]);
        await named.RestartAsync();
        await drill.SettleAsync(seconds: 60);
    }

    public static Task OldCopyAsync(Drill drill) => RollBackAsync(drill, nodes: 3, asks: drill.Coin());

    /// <summary>
    /// Two members commit writes while the third is down. One of the two returns with an older copy of its data folder, which either its
    /// stamp or the third member's marks give away. It waits for the other, until that returns or an operator gives it up.
    /// </summary>
    public static async Task AwaitedVoterAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(3, groups: 2);
        var (absent, copied, holder) = (drill.Nodes[0], drill.Nodes[1], drill.Nodes[2]);
        var awaited = holder.Id;
        var putBack = await copied.CopyFolderAsync();
        await drill.SettleAsync();
        await drill.Traffic.SendAsync(drill.Session);
        await Task.Delay(4_000);
        absent.Host.Kill();
        await holder.Host.RunAsync(static own => own.Session.Keys.PutAsync("precious", new byte[1].AsMemory()));
        holder.Host.Kill();
        copied.LoseDisk();
        copied.BeforeStart = putBack;
        if (drill.Coin())
        {
            copied.BeforeStart += DrillNode.DeleteStamp;
        }
        else
        {
            absent.BeforeStart = DrillNode.DeleteStamp;
        }

        copied.Host.Start();
        await Task.Delay(drill.Pick(0, 20_000));
        absent.Host.Start();
        await Task.Delay(30_000);
        Expect.That(!absent.Leads && !copied.Leads);
        Expect.That(await copied.SaysAsync(ConditionKind.LogRepairing, $"does not vote without voter {awaited}"));
        if (drill.Coin())
        {
            holder.Host.Start();
            await drill.SettleAsync(seconds: 40);
            Expect.That(await copied.Host.RunAsync(static own => own.Session.Keys.GetAsync("precious")) is not null);
            return;
        }

        copied.LoseDisk();
        holder.LoseDisk();
        await RecoverAsync(absent);
        await drill.ReconnectAsync(absent);
        await copied.RestartAsync(copied.Options with { Join = [absent.Address] });
        await holder.RestartAsync(holder.Options with { Join = [absent.Address] });
        await drill.SettleAsync(seconds: 60);
    }

    public static Task FoundersCopyAsync(Drill drill) => RollBackAsync(drill, nodes: 1, asks: true);

    public static Task FoundersCopyWithoutJoinAsync(Drill drill) => RollBackAsync(drill, nodes: 1, asks: false);

    private static async Task RollBackAsync(Drill drill, int nodes, bool asks)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(nodes, groups: 2);
        var node = drill.Nodes[0];
        await Task.Delay(nodes == 1 ? 20_000 : 0);
        var putBack = await node.CopyFolderAsync();
        while (drill.Nodes.Count < 3)
        {
            await drill.AddAsync();
        }

        await drill.SettleAsync();
        await drill.Traffic.SendAsync(drill.Session);

        // If the node has no peer to ask, only the time since the folder's last use suggests that it may be an old copy.
        await Task.Delay(asks ? 1_000 : 16_000);
        node.LoseDisk();
        await drill.Traffic.SendAsync(drill.Session);
        node.BeforeStart = putBack;

        // Isolate the node, so that at first no leader can tell it that its folder is old.
        drill.Isolate(node);
        await node.RestartAsync(node.Options with { Join = asks ? [drill.Nodes[1].Address] : [] });
        await Task.Delay(1_000);
        Expect.That(node.Groups.All(static replica => !replica.IsLeader));
        drill.Cluster.Heal();
        await drill.SettleAsync(seconds: 30);
    }

    public static async Task UpgradeAsync(Drill drill)
    {
        var level = ClusterLevel.Min;
        var current = drill.Options.Release;
        drill.Options = drill.Options with { Release = current with { LevelMax = level } };
        drill.AddMachine();

        await drill.StartAsync(4, groups: 2);
        foreach (var node in drill.Nodes)
        {
            if (node != drill.Nodes[0])
            {
                await Expect.FailsAsync(FailureReason.Conflict, drill.Session.Upgrade.FinalizeAsync());
                Expect.That((await drill.Session.Upgrade.StatusAsync()).Blocking.Any(one => one.Node == node.Id));
            }

            await node.RestartAsync(node.Options with { Release = current });
            await drill.SettleAsync();
        }

        Expect.Equal(level, (await drill.Session.Upgrade.StatusAsync()).Level);
        Expect.Equal(ClusterLevel.Max, (await drill.Session.Upgrade.FinalizeAsync()).Level);
        var rolledBack = drill.Pick(drill.Nodes);
        Expect.Equal(ClusterLevel.Max, (await drill.Session.Upgrade.StatusAsync()).Level);
        await RefusesRollbackAsync(rolledBack);
        Expect.Equal(ClusterLevel.Max, (await drill.Session.Upgrade.FinalizeAsync()).Level);
        await drill.Session.Groups.GrowAsync(4, 3, Drill.Timeout);
        var added = await drill.AddAsync(drill.Options with { Release = current });
        await drill.SettleAsync();
        await RefusesRollbackAsync(added);

        async Task RefusesRollbackAsync(DrillNode node)
        {
            node.Host.Kill();
            await node.RestartAsync(node.Options with { Release = drill.Options.Release });
            await Expect.UntilAsync(5, () => node.Refusal is not null);
            await node.RestartAsync(node.Options with { Release = current });
            await drill.SettleAsync();
        }
    }

    private static async Task RecoverAsync(DrillNode node)
    {
        node.BeforeStart = () =>
        {
            using var recovery = ClusterRecovery.Open(DrillNode.Folder, null, node.Options.Namespace);
            recovery.Run();
        };
        await node.RestartAsync();
        await Expect.UntilAsync(20, node.IsReadyAsync);
    }
}
