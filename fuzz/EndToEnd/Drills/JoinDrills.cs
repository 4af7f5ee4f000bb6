using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Protocol.Health;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>A node that cannot become a member says why, once.</summary>
internal static class JoinDrills
{
    public static async Task NoFounderAsync(Drill drill)
    {
        drill.HasTrouble = true;
        DrillNode[] pair = [new(drill, drill.Options), new(drill, drill.Options)];
        pair[0].Options = drill.Options with { Join = [pair[1].Address] };
        pair[1].Options = drill.Options with { Join = [pair[0].Address] };
        await Expect.UntilAsync(10, () => pair[0].Groups.Count > 0);
        await Task.Delay(500);
        Expect.That(!await pair[0].SaysAsync(ConditionKind.NotJoined, "no cluster yet"));
        await Expect.UntilAsync(15, () =>
            pair[0].SaysAsync(ConditionKind.NotJoined, "not a member of the cluster: the nodes that answer have no leader")
        );
        await Task.Delay(10_000);
        Expect.Equal(1, pair[0].CountLogged("no cluster yet"));
        await Task.Delay(60_000);
        Expect.Equal(2, pair[0].CountLogged("no cluster yet"));
        pair[1].LoseDisk();
        await Expect.UntilAsync(10, () => pair[0].SaysAsync(ConditionKind.NotJoined, "cannot connect"));
        await pair[1].RestartAsync(drill.Options with { FoundAfter = TimeSpan.Zero });
        drill.Nodes.AddRange(pair);
        await Expect.UntilAsync(15, pair[0].IsReadyAsync);
        await drill.StartAsync(2);
    }

    /// <summary>
    /// The join list has a voter, an empty node and a closed port. In any order, the node must report the voter's reason: no quorum.
    /// </summary>
    public static async Task NoQuorumAsync(Drill drill)
    {
        await drill.StartAsync(2);
        var voter = drill.Nodes[0];
        var closed = $"/ip4/{voter.Host.Address}/tcp/1";
        drill.Nodes[1].Host.Kill();
        await Task.Delay(2_000);
        var empty = drill.Launch();
        await Task.Delay(500);
        DrillNode[] waiting =
        [
            empty,
            new(drill, drill.Options with { Join = [voter.Address, empty.Address, closed] }),
            new(drill, drill.Options with { Join = [closed, empty.Address, voter.Address] }),
        ];
        await Task.Delay(12_000);
        foreach (var node in waiting)
        {
            Expect.That(await node.SaysAsync(ConditionKind.NotJoined, "2 of 2 voters must be up"));

            // The reason can be the missing majority, then the stopped member, and then both. None is logged twice.
            var reasons = node.Messages.FindAll(static one =>
                one.Text.StartsWith("not a member of the cluster: ", StringComparison.Ordinal)
            );
            Expect.That(reasons.Count is >= 1 and <= 3 && reasons.Distinct().Count() == reasons.Count);
            Expect.Equal(0, node.CountLogged("cluster yet"));
            Expect.That(node.CountLogged("names no peer") is 1 or 2);
        }

        drill.Nodes[1].Host.Start();
        drill.Nodes.AddRange(waiting);
        await drill.SettleAsync(seconds: 30);
    }

    /// <summary>The network is too slow for the timeout of the first attempt to join. A later attempt succeeds.</summary>
    public static async Task SlowNetworkAsync(Drill drill)
    {
        await drill.StartAsync(1);
        drill.Cluster.Latency = TimeSpan.FromSeconds(0.3);
        var node = drill.Launch(drill.Options with { DialTimeout = TimeSpan.FromSeconds(1) });
        await Expect.UntilAsync(30, () => node.Groups.Count > 0);
        drill.Cluster.Latency = TimeSpan.FromMilliseconds(0.25);
        Expect.That(node.Refusal is null);
        drill.Nodes.Add(node);
        await drill.SettleAsync();
        var own = new DrillNode(drill, drill.Options);
        own.Options = drill.Options with { Join = [own.Address] };
        await Expect.UntilAsync(8, () => own.Refusal is not null);
        own.Host.Kill();
    }

    /// <summary>
    /// The cluster contacts a wiped former voter that knows no member, even after all members have restarted from snapshots.
    /// </summary>
    public static async Task FormerVoterAsync(Drill drill)
    {
        await drill.StartAsync(4);
        var former = drill.PickFollower();
        former.LoseDisk();
        drill.Nodes.Remove(former);
        await drill.Session.Members.ReplaceAsync(former.Id, NodeId.None, Drill.Timeout);
        foreach (var node in drill.Nodes)
        {
            await node.SnapshotAsync();
        }

        await Task.WhenAll(drill.Nodes.Select(static node => node.RestartAsync(node.Options with { Join = [] })));
        await drill.SettleAsync();
        former.Messages.Clear();
        await former.RestartAsync(drill.Options);
        drill.Nodes.Add(former);
        await drill.SettleAsync();
        Expect.Equal(0, former.CountLogged("founded a new cluster"));
    }

    /// <summary>A member that keeps only its key takes its old place from another address.</summary>
    public static async Task SameKeyAsync(Drill drill)
    {
        await drill.StartAsync(3, groups: 2);
        var old = drill.PickVoter();
        var key = await old.Host.RunAsync(static _ => File.ReadAllTextAsync($"{DrillNode.Folder}/identity.pem"));
        old.Host.Kill();
        drill.Nodes.Remove(old);
        var moved = drill.Launch(drill.Options with { IdentityFile = "key.pem" });
        moved.BeforeStart = () => PrivateFile.Write("key.pem", key);
        drill.Nodes.Add(moved);
        await drill.SettleAsync(seconds: 40);
        Expect.Equal(old.Peer, moved.Peer);
    }
}
