using System.Buffers;
using Wetware.Client;
using Wetware.Host.Services.Queues;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>A read finds a key until it expires, and never afterwards, even if its group could commit nothing at that time.</summary>
internal static class ExpiryDrills
{
    /// <summary>A simulated sync takes from half the disk's latency to less than this multiple, and cannot be cut short.</summary>
    private const int SyncFactorMax = 11;

    private static readonly TimeSpan s_brief = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_hang = TimeSpan.FromSeconds(70);

    /// <summary>The longest stop starts a grace period, in which reads skip an expired key.</summary>
    public static async Task ExpiryInStopAsync(Drill drill)
    {
        await StartAsync(drill, drill.Pick(1, 3));
        var stop = TimeSpan.FromMinutes(drill.Pick(1, 90, 480));
        drill.Nodes.ForEach(static node => node.Host.Kill());
        drill.Nodes.ForEach(node => node.Host.StepClock(stop));
        drill.Nodes.ForEach(static node => node.Host.Start());
        await ReadAsync(drill);
    }

    public static async Task ExpiryWithoutQuorumAsync(Drill drill)
    {
        await StartAsync(drill, nodes: 3);
        drill.Nodes.ForEach(drill.Isolate);
        await Task.Delay(s_brief + TimeSpan.FromSeconds(2));
        drill.Cluster.Heal();
        await ReadAsync(drill);
    }

    /// <summary>
    /// The disks of both followers hang, or that of the only node, so the command that advances the clock first waits and is then refused.
    /// The leader must answer reads throughout, but never with the expired key.
    /// </summary>
    public static async Task ExpiryWithHungDisksAsync(Drill drill)
    {
        await StartAsync(drill, drill.Pick(1, 3));
        var leader = drill.Leader;
        var term = leader.Groups[0].Term;
        var hung = drill.Nodes.Count == 1 ? drill.Nodes : drill.Besides(leader);
        await drill.ReconnectAsync(leader);
        await drill.Session.Keys.PutAsync("brief", "1"u8, new() { TimeToLive = TimeSpan.FromSeconds(1) });
        await Task.Delay(500);
        hung.ForEach(static node => node.Host.DiskLatency = s_hang);

        // A burst of commands uses up the appends that may wait for a disk, before the disk counts as stalled.
        var burst = Task.WhenAll(Enumerable.Range(0, drill.Pick(0, 300)).Select(ProposeAsync));
        await Task.Delay(1_000);
        var early = Expect.FailureOfAsync(FindsNoBriefAsync());
        await Expect.WithinAsync(3, GetAsync());
        await leader.ShowsAsync(drill.Nodes.Count == 1 ? ConditionKind.DiskStalled : ConditionKind.QuorumCannotStore, seconds: 2);
        for (var second = 0; second < 25; second++)
        {
            await Expect.WithinAsync(0.5, GetAsync());
            await Task.Delay(1_000);
        }

        Expect.That(leader.Leads && leader.Groups[0].Term == term);
        hung.ForEach(static node => node.Host.DiskLatency = TimeSpan.FromMilliseconds(1));
        if (await early is { } failure)
        {
            Expect.Says("a key has expired", failure.Message);
        }

        await Expect.PassesAsync(s_hang.TotalSeconds * SyncFactorMax, FindsNoBriefAsync);
        await burst;
        await drill.SettleAsync(seconds: s_hang.TotalSeconds * SyncFactorMax);
        await ReadAsync(drill);

        async Task GetAsync()
        {
            var own = leader.Host.RunAsync(static node => node.Session.Keys.GetAsync("lasting"));
            Expect.That(await drill.Session.Keys.GetAsync("lasting") is not null && await own is not null);
        }

        async Task FindsNoBriefAsync()
        {
            if (await drill.Session.Keys.GetAsync("brief") is not null)
            {
                // PassesAsync would retry a violation.
                throw new InvalidOperationException("a read has found the expired key");
            }
        }

        async Task ProposeAsync(int number)
        {
            await Task.Delay(number);
            await leader.Host.RunAsync(static node =>
                node.Consensus.Loop.ProposeAsync(GroupInfo.First, GroupCalls.Encode(QueueCommand.Tick), Drill.Timeout).AsTask()
            );
        }
    }

    /// <summary>
    /// A follower's time is a minute ahead of its leader's. It must serve a key that only it takes for expired. After a term of another
    /// leader, it must keep that key when it leads.
    /// </summary>
    public static async Task FollowerAheadAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(3);
        var ahead = drill.PickFollower();
        var third = drill.Besides(ahead, drill.Leader).Single();
        await drill.Session.Keys.PutAsync("lease", "1"u8, new() { TimeToLive = TimeSpan.FromSeconds(40) });
        await ahead.Host.RunAsync(static own => own.Consensus.Loop.CallAsync(GroupInfo.First, () =>
            {
                var group = own.Consensus.Group;
                var now = own.Consensus.Loop.Now;
                return group.ReadClock(now, floor: group.ReadClock(now) + 60_000);
            }));
        if (drill.Coin())
        {
            Expect.That(await ahead.Host.RunAsync(static own => own.Session.Keys.GetAsync("lease")) is not null);
        }

        foreach (var next in new[] { third, ahead })
        {
            await drill.Session.Members.TransferAsync(next.Id, Drill.Timeout);
            await drill.SettleAsync();
        }

        await drill.Traffic.SendAsync(drill.Session);
        Expect.That(await drill.Session.Keys.GetAsync("lease") is not null);
        await drill.Session.Keys.DeleteAsync("lease");
    }

    private static async Task StartAsync(Drill drill, int nodes)
    {
        drill.HasTrouble = true;
        drill.Options = drill.Options with { ClockGrace = TimeSpan.FromSeconds(20) };
        await drill.StartAsync(nodes, groups: 2);
        foreach (var keys in KeysOf(drill))
        {
            await keys.PutAsync("brief", "1"u8, new() { TimeToLive = s_brief });
            await keys.PutAsync("lasting", "1"u8, new() { TimeToLive = TimeSpan.FromDays(1) });
        }
    }

    private static async Task ReadAsync(Drill drill)
    {
        await Task.WhenAll(KeysOf(drill).Select(CheckAsync));
        await drill.SettleAsync(seconds: 60);

        static async Task CheckAsync(KeyClient keys)
        {
            var value = new ArrayBufferWriter<byte>();
            Expect.Equal(0UL, await keys.GetAsync("brief", value));
            Expect.That(await keys.GetAsync("brief") is null);
            Expect.That(await keys.GetAsync("lasting", value) > 0);
        }
    }

    private static KeyClient[] KeysOf(Drill drill) => [drill.Session.Keys, drill.Session.Keys.In(new(2))];
}
