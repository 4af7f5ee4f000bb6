using System.Buffers;
using Wetware.Client;
using Wetware.Protocol.Health;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>A key expires while its group can commit nothing. The first read afterwards must not find it.</summary>
internal static class ExpiryDrills
{
    private static readonly TimeSpan s_brief = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_hang = TimeSpan.FromSeconds(12);

    /// <summary>The longest stop starts a grace period, in which only a read into a buffer hides an expired key.</summary>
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
    /// The followers answer heartbeats, but cannot store the command that advances the clock. The leader must still answer reads: both
    /// before it learns of their fault, when the command waits, and afterwards, when it refuses the command.
    /// </summary>
    public static async Task ExpiryWithHungDisksAsync(Drill drill)
    {
        await StartAsync(drill, nodes: 3);
        var leader = drill.Leader;
        var followers = drill.Nodes.FindAll(node => node != leader);
        await drill.Session.Keys.PutAsync("brief", "1"u8, new() { TimeToLive = TimeSpan.FromSeconds(1) });
        await Task.Delay(500);
        followers.ForEach(static node => node.Host.DiskLatency = s_hang);
        await Task.Delay(1_000);
        await Expect.WithinAsync(3, GetAsync());
        await Expect.UntilAsync(2, () => leader.HasAsync(ConditionKind.QuorumCannotStore));
        await Expect.WithinAsync(0.5, GetAsync());
        followers.ForEach(static node => node.Host.DiskLatency = TimeSpan.FromMilliseconds(1));

        // A simulated write that has begun can take several times the latency.
        await drill.SettleAsync(seconds: 150);
        await ReadAsync(drill);

        async Task GetAsync() => Expect.That(await leader.Host.RunAsync(static node => node.Session.Keys.GetAsync("lasting")) is not null);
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
            Expect.That(await keys.GetAsync("lasting", value) > 0);
        }
    }

    private static KeyClient[] KeysOf(Drill drill) => [drill.Session.Keys, drill.Session.Keys.In(new(2))];
}
