using Wetware.Client;
using Wetware.Core.Identity;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>A node that gets too little processor time blames neither its disk nor its network.</summary>
internal static class OverloadDrills
{
    /// <summary>The Raft loop stands still twice: beside a working disk, and beside one that hangs.</summary>
    public static async Task BlockedLoopAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(drill.Pick(1, 3));
        var node = drill.Pick(drill.Nodes);
        await BlockAsync(ConditionKind.ConsensusBlocked);
        Expect.Equal(0, node.CountLogged("does not finish a write"));
        Expect.That(node.Seen.All(static one => one.Kind != ConditionKind.DiskStalled));
        await drill.SettleAsync();

        node.Host.DiskLatency = TimeSpan.FromSeconds(12);
        await BlockAsync(ConditionKind.DiskStalled);

        // A simulated sync that has begun takes up to 10.5 times the latency.
        await drill.SettleAsync(seconds: 150);

        async Task BlockAsync(ConditionKind expected)
        {
            var blocked = node.Host.RunAsync(static own => own.Consensus.Loop.CallAsync(GroupInfo.First, static () =>
                {
                    Thread.Sleep(10_000);
                    return true;
                }));
            await node.ShowsAsync(expected, seconds: 9);
            node.Host.DiskLatency = TimeSpan.FromMilliseconds(1);
            await blocked;
        }
    }

    /// <summary>A member runs only for moments, in each of which it answers what has arrived.</summary>
    public static async Task StarvedMemberAsync(Drill drill)
    {
        drill.HasTrouble = true;
        using var authority = PeerKey.Create();
        if (drill.Coin())
        {
            drill.Close(authority);
        }

        await drill.StartAsync(3);
        var leader = drill.Leader;
        var starved = drill.PickFollower();
        var latency = drill.Cluster.Latency;
        drill.Cluster.Latency = TimeSpan.FromMilliseconds(5);
        var probing = ProbeAsync();
        while (!probing.IsCompleted)
        {
            starved.Host.Pause();
            await Task.Delay(drill.Random.Between(100, 1_500));
            starved.Host.Resume();
            await Task.Delay(1);
        }

        await probing;
        drill.Cluster.Latency = latency;
        await drill.SettleAsync(seconds: 60);

        async Task ProbeAsync()
        {
            for (var round = 0; round < 8; round++)
            {
                // The last result is reused for a while.
                await Task.Delay(1_500);
                var link = await leader.Host.RunAsync(own => own.Consensus.LinkMonitor.ProbeAsync(starved.Id));
                Expect.That(link.State != LinkState.LosingLargePackets, $"another verdict than '{link.Detail}'");
            }
        }
    }
}
