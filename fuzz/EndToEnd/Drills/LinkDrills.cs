using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Host.Health;
using Wetware.Protocol.Health;
using Wetware.Testing.Deterministic.Os;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>A node without a leader says why, and gives only the advice that fits.</summary>
internal static class LinkDrills
{
    private const string Restart = "start them again";

    private static readonly ConditionKind[] s_causes =
    [
        ConditionKind.LinkRefused,
        ConditionKind.LinkUnreachable,
        ConditionKind.LinkLosesLargePackets,
        ConditionKind.MemberStopped,
    ];

    /// <summary>Also checks that the error of a write does not mention a wrong clock, which is not its cause.</summary>
    public static async Task StoppedVotersAsync(Drill drill)
    {
        await StartAsync(drill);
        var node = drill.PickFollower();
        node.Host.StepClock(TimeSpan.FromMinutes(10));
        await node.ShowsAsync(ConditionKind.ClockSkew);
        var others = drill.Besides(node);
        others[0].Host.Kill();
        others[1].Host.Pause();
        await ExplainsAsync(node, ConditionKind.MemberStopped, "(2 stopped)");
        var error = await ReadErrorAsync(node);
        Expect.Says($"member {others[0].Id} is stopped (nothing listens", error);
        Expect.Says("it is frozen", error);
        Expect.That(await node.HasAsync(ConditionKind.ClockSkew) && !error.Contains("clock", StringComparison.Ordinal));

        node.Host.StepClock(TimeSpan.FromMinutes(-10));
        others[0].Host.Start();
        others[1].Host.Resume();
        await drill.SettleAsync(seconds: 60);
    }

    public static async Task DeadLinkAsync(Drill drill)
    {
        await StartAsync(drill);
        var node = drill.PickVoter();
        drill.Isolate(node);
        await ExplainsAsync(node, ConditionKind.LinkUnreachable, "(2 unreachable)");
        await Task.Delay(20_000);
        Expect.Equal(0, node.CountLogged(Restart));
        var other = drill.Besides(node)[0];
        var members = await GatherAsync(other);
        Expect.Same([node.Id], members.Where(static one => !one.HasAnswered).Select(static one => one.Node));
        Expect.That(
            members
                .SelectMany(static one => one.Links)
                .All(link => link.State == (link.To == node.Id ? LinkState.Unreachable : LinkState.Up))
        );

        drill.Cluster.Heal();
        await drill.SettleAsync(seconds: 90);
    }

    public static async Task RefusedLinkAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(3);
        var node = drill.PickVoter();
        var options = node.Options;
        await node.RestartAsync(options with { Insecure = false });
        await ExplainsAsync(node, ConditionKind.LinkRefused, "(2 refused)");
        await Task.Delay(20_000);
        Expect.Equal(0, node.CountLogged(Restart));
        Expect.Equal(LinkState.Refused, (await GatherAsync(drill.Besides(node)[0]))[0].Links.Single(link => link.To == node.Id).State);

        await node.RestartAsync(options);
        await drill.SettleAsync(seconds: 90);
    }

    /// <summary>
    /// A link drops packets above a size limit. A low limit blocks the TLS handshake. With a higher limit, elections succeed, but the next
    /// large write stalls.
    /// </summary>
    public static async Task LargePacketLossAsync(Drill drill)
    {
        await StartAsync(drill);
        var bytesMax = drill.Pick(500, 1_400, 4_000);
        var node = drill.PickFollower();
        foreach (var other in drill.Besides(node))
        {
            Kernel.Current.Network.PacketBytesMax[(other.Host.Computer, node.Host.Computer)] = bytesMax;
        }

        await drill.Leader.Host.RunAsync(static own => own.Session.Keys.PutAsync("large", new byte[20_000].AsMemory()));
        await ExplainsAsync(node, ConditionKind.LinkLosesLargePackets, "(2 losing large packets)");
        await Task.Delay(20_000);
        Expect.Equal(0, node.CountLogged(Restart));

        Kernel.Current.Network.PacketBytesMax.Clear();
        await drill.SettleAsync(seconds: 120);

        // Raft can use the leader's connection while the node's own still waits for TCP. Say a packet was first lost 6.7 s before the
        // repair: TCP sent it again after 6.2 s, and next does so after 12.6 s. The keepalive timeout ends a longer wait. It is 10 s,
        // and its first check comes within 2.5 s.
        await Expect.WithinAsync(12.5 + Drill.Planned, node.Host.RunAsync(own => drill.Traffic.SendAsync(own.Session)));
    }

    /// <summary>Every node shows each link in both directions, even the link between two followers, which Raft does not use.</summary>
    public static async Task WholeClusterAsync(Drill drill)
    {
        await StartAsync(drill);
        var one = drill.PickFollower();
        var other = drill.Besides(one, drill.Leader)[0];
        await ShowAsync(LinkState.Up);
        Kernel.Current.Network.PacketBytesMax[(one.Host.Computer, other.Host.Computer)] = 4_000;
        await ShowAsync(LinkState.LosingLargePackets);
        Kernel.Current.Network.PacketBytesMax.Clear();
        drill.Cluster.Cut(one.Host, other.Host);
        await ShowAsync(LinkState.Unreachable);
        drill.Cluster.Heal();
        await ShowAsync(LinkState.Up);
        await drill.SettleAsync(seconds: 60);

        async Task ShowAsync(LinkState between)
        {
            // Wait until any link probe from before the change has ended, and its cached result has expired.
            await Task.Delay(5_000);
            foreach (var node in drill.Nodes)
            {
                var members = await GatherAsync(node);
                Expect.Same(
                    drill.Nodes.Select(static each => each.Id),
                    members.Where(static each => each.HasAnswered).Select(static each => each.Node)
                );
                foreach (var member in members)
                {
                    Expect.That(member.FreeBytes > 1 << 30 && member.CertificateEnd.HasValue != drill.Options.Insecure);
                    Expect.Equal(2, member.Links.Length);
                    foreach (var link in member.Links)
                    {
                        var isBetween = member.Node != drill.Leader.Id && link.To != drill.Leader.Id;
                        Expect.Equal(isBetween ? between : LinkState.Up, link.State);
                    }
                }
            }
        }
    }

    /// <summary>A member is removed while it runs or while it is down, and its former cluster may have no leader either.</summary>
    public static async Task RemovedMemberAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(4);
        var removed = drill.PickFollower();
        await drill.ReconnectAsync(drill.Leader);
        if (drill.Coin())
        {
            removed.Host.Kill();
        }

        await drill.Session.Members.RemoveAsync(removed.Id, Drill.Timeout);
        drill.Nodes.Remove(removed);
        await drill.SettleAsync();
        removed.Host.Start();
        await Expect.PassesAsync(15, IsToldAsync);
        var stopped = drill.Nodes[1..];
        stopped.ForEach(static node => node.Host.Kill());
        await Task.Delay(30_000);
        await IsToldAsync();
        Expect.That(removed.Seen.All(static one => !one.Remedy.Contains("recover", StringComparison.Ordinal)));
        Expect.Equal(0, removed.CountLogged("recover "));
        stopped.ForEach(static node => node.Host.Start());
        await drill.SettleAsync(seconds: 40);

        await drill.Session.Members.AddAsync(removed.Peer, Drill.Timeout);
        drill.Nodes.Add(removed);
        await drill.SettleAsync(seconds: 40);

        async Task IsToldAsync()
        {
            var conditions = await removed.GetConditionsAsync();
            Expect.Says("an operator removed this node", new HealthReport(conditions).Problem);
            Expect.Says(
                $"ww member add {removed.Peer}",
                conditions.FirstOrDefault(static one => one.Kind == ConditionKind.NoLeader)?.Remedy
            );
        }
    }

    private static async Task StartAsync(Drill drill)
    {
        drill.HasTrouble = true;
        if (drill.Coin())
        {
            drill.Close(PeerKey.Create());
        }

        await drill.StartAsync(3);
    }

    /// <summary>Waits until a node reports this cause for each of the other two voters, and reports no other cause.</summary>
    private static Task ExplainsAsync(DrillNode node, ConditionKind cause, string summary) => Expect.PassesAsync(20, async () =>
        {
            var conditions = await node.GetConditionsAsync();
            Expect.Same([cause, cause], conditions.Select(static one => one.Kind).Where(s_causes.Contains));
            var noLeader = conditions.FirstOrDefault(static one => one.Kind == ConditionKind.NoLeader);
            Expect.Says(summary, noLeader?.Message);
            Expect.Equal(ConditionDefaults.Of(cause).Remedy, noLeader?.Remedy);
        });

    private static Task<List<MemberHealth>> GatherAsync(DrillNode node) =>
        node.Host.RunAsync(static own => own.Session.Members.HealthAsync(CancellationToken.None));

    private static async Task<string> ReadErrorAsync(DrillNode node)
    {
        var write = node.Host.RunAsync(static own => own.Session.Keys.PutAsync("refused", new byte[1].AsMemory()));
        return (await Expect.ThrowsAsync<WetwareException>(write)).Message;
    }
}
