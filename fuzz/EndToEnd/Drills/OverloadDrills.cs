using System.Security.Cryptography;
using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core.Identity;
using Wetware.Host;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;
using Wetware.Rpc;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>An overloaded node blames neither its disk nor its network, and recovers.</summary>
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

    /// <summary>One call of each stream between the nodes fails, as it does beside a full send queue. Raft and gossip go on.</summary>
    public static async Task FailedStreamCallAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(3);
        var isRaft = drill.Coin();
        foreach (var node in drill.Nodes)
        {
            foreach (var other in drill.Besides(node))
            {
                await Expect.ThrowsAsync<RpcException>(node.Host.RunAsync(own => SendMalformedCallAsync(own, other)));
            }
        }

        await drill.ServeAsync(Drill.Planned, static () => Task.Delay(3_000));

        // This message does not fit a datagram, even when packed.
        var message = RandomNumberGenerator.GetBytes(16 << 10);
        var subscriber = drill.Pick(drill.Nodes);
        var publisher = drill.Pick(drill.Besides(subscriber));
        var news = await subscriber.Host.RunAsync(static own => own.Session.Topics.SubscribeAsync("news"));
        var arrival = subscriber.Host.RunAsync(_ => news.ReadAsync().AnyAsync().AsTask());
        for (var sent = 0; sent < 3; sent++)
        {
            await publisher.Host.RunAsync(async own =>
            {
                await own.Session.Topics.PublishAsync("news", message);
                return true;
            });
        }

        await Expect.WithinAsync(Drill.Planned, arrival);
        await drill.SettleAsync();

        async Task<bool> SendMalformedCallAsync(WetwareRuntime own, DrillNode other)
        {
            var remote = await own.Running!.Layers.Access.Pool.GetAsync(other.Peer, [Endpoints.ParseDial(other.Address)]);
            var stream = isRaft ? remote.Consensus.Capability : remote.Gossip.Capability;
            var request = stream.NewRequest(isRaft ? Protocol.Wire.Consensus.TypeId : Protocol.Wire.Gossip.TypeId, methodId: 0);
            request.Params.SetData("no struct"u8);
            await request.SendStreamingAsync();
            await stream.WhenStreamIdleAsync();
            return true;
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
