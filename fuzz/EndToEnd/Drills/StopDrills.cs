using Wetware.Protocol.Health;
using Wetware.Protocol.Members;
using Wetware.Testing.Deterministic.Os;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>Graceful stops, and the handover of votes.</summary>
internal static class StopDrills
{
    private const string Risk = "stops with votes";

    public static Task RestartsAsync(Drill drill) => RestartAsync(drill, nodes: 3);

    public static Task RestartsWithSpareAsync(Drill drill) => RestartAsync(drill, nodes: 4);

    /// <summary>Most crashes of a leader cost less than an election timeout, and a reset of its connections costs no election.</summary>
    public static async Task CrashesAsync(Drill drill)
    {
        await drill.StartAsync(drill.Pick(3, 5), groups: 2);
        var gaps = new List<double>();
        while (gaps.Count < 5)
        {
            var leader = drill.Leader;
            var term = leader.Groups[0].Term;
            await Task.Delay(1_500);
            Kernel
                .Current.Network.Connections.FindAll(socket => socket.Process.Computer == leader.Host.Computer)
                .ForEach(static socket => socket.Reset());
            await drill.ServeAsync(Drill.Planned, static () => Task.Delay(1_000));
            Expect.Equal(term, leader.Groups[0].Term);
            var killed = drill.Cluster.Elapsed;
            leader.Host.Kill();
            await drill.Session.Keys.PutAsync("key", "1"u8);
            gaps.Add((drill.Cluster.Elapsed - killed).TotalSeconds);
            leader.Host.Start();
            await drill.SettleAsync();
        }

        Violation.Unless(gaps.Order().ElementAt(2) < 0.4, $"writes paused for {string.Join(", ", gaps)} s");
    }

    private static async Task RestartAsync(Drill drill, int nodes)
    {
        drill.AddMachine();
        await drill.StartAsync(nodes, groups: 2);
        foreach (var node in (DrillNode[])[drill.Leader, drill.PickFollower()])
        {
            var before = await drill.GroupAsync(3);
            await drill.ServeAsync(Drill.Planned, () => Expect.WithinAsync(nodes == 3 ? 0.8 : 3, node.Host.StopAsync()));
            Expect.Equal(nodes - 3, node.CountLogged("stops once other members"));
            await Expect.UntilAsync(0.3, () => drill.Nodes.Exists(static other => other.Leads));
            var after = await drill.Session.Groups.ListAsync();

            // In group 1 and the state machine's group, a learner (if there is one) takes over the vote. Group 3 has no learner and keeps
            // its voters, because no data is copied for a restart.
            Expect.That(after.Take(2).All(group => group.Voters.Length == 3 && group.Voters.Contains(node.Id) == (drill.Nodes.Count == 3)));
            Expect.Same(before.Voters, after[2].Voters);
            Expect.Equal(0, node.CountLogged(Risk));
            node.Host.Start();
            await drill.SettleAsync();
        }
    }

    public static async Task LeavingAsync(Drill drill)
    {
        drill.Options = drill.Options with { LeaveOnStop = true };
        drill.AddMachine();
        await drill.StartAsync(4, groups: 2);
        while (drill.Nodes.Count > 1)
        {
            var node = drill.PickVoter();
            await drill.ServeAsync(Drill.Planned, () => Expect.WithinAsync(8, node.Host.StopAsync()));
            drill.Nodes.Remove(node);
            Expect.That((await drill.Session.Groups.ListAsync()).All(group => !group.Voters.Contains(node.Id)));
            Expect.Equal(0, node.CountLogged(Risk));
            await drill.SettleAsync();
        }

        await Expect.WithinAsync(2, drill.Nodes[0].RestartAsync());
        Expect.Equal(1, drill.Nodes[0].CountLogged(Risk));
        await drill.SettleAsync();
    }

    public static Task StopBesideFailureAsync(Drill drill) => StopBesideAsync(drill, leaves: false);

    public static Task LeaveBesideFailureAsync(Drill drill) => StopBesideAsync(drill, leaves: true);

    private static async Task StopBesideAsync(Drill drill, bool leaves)
    {
        drill.Options = drill.Options with { LeaveOnStop = leaves };
        await drill.StartAsync(drill.Options.LeaveOnStop ? 3 : 4, groups: 5);
        var down = drill.PickFollower();
        down.Host.Kill();
        await drill.ServeAsync(Drill.Failover, static () => Task.Delay(3_000));
        var stopping = drill.PickVoter();
        Expect.That(
            (await drill.Session.Members.CanStopAsync(stopping.Id)).Risks.All(static risk => risk.Subject.Group != GroupInfo.First)
        );
        await drill.ServeAsync(Drill.Failover, () => Expect.WithinAsync(15, stopping.Host.StopAsync()));
        await Expect.WithinAsync(Drill.Planned, drill.Traffic.SendAsync(drill.Session));
        down.Host.Start();
        stopping.Host.Start();
        await drill.SettleAsync(seconds: 40);
    }

    public static async Task UnsafeStopAsync(Drill drill)
    {
        await drill.StartAsync(drill.Pick(2, 5), groups: 2);
        var stopped = drill.Nodes[(drill.Nodes.Count / 2)..];
        foreach (var node in stopped)
        {
            await Expect.WithinAsync(10, node.Host.StopAsync());
            Expect.Equal(node == stopped[^1] ? 1 : 0, node.CountLogged(Risk));
        }

        await Task.Delay(3_000);
        Expect.That(!await drill.Nodes[0].HasAsync(ConditionKind.NotJoined));
        await Expect.UntilAsync(8, () => drill.Nodes[0].SaysAsync(ConditionKind.NotJoined, "voters must be up"));
        await Task.Delay(5_000);
        Expect.Equal(1, drill.Nodes[0].CountLogged("start them again with"));
        Expect.That(!await drill.Nodes[0].IsReadyAsync() && !await drill.Nodes[0].HasAsync(ConditionKind.MajorityLost));
        await Expect.WithinAsync(5, drill.Nodes[0].RestartAsync());
        stopped.ForEach(static node => node.Host.Start());
        await drill.SettleAsync();
    }

    /// <summary>
    /// The member that is to take over a stopping node's replica dies. In a second stop, the network is too slow for the stop timeout.
    /// </summary>
    public static async Task FailedHandoverAsync(Drill drill)
    {
        drill.Options = drill.Options with { LeaveOnStop = true };
        await drill.StartAsync(5, groups: 2);
        await drill.Session.Keys.In(new(2)).PutAsync("large", new byte[200_000].AsMemory());
        var group = await drill.GroupAsync(2);
        var leaving = drill.NodeOf(drill.Pick(group.Voters.AsEnumerable()));
        var stop = leaving.Host.StopAsync();
        var others = drill.Nodes.FindAll(node => !group.Voters.Contains(node.Id));
        await Expect.UntilAsync(5, () => others.Exists(static node => node.Groups.Count > 1));
        var substitute = others.Find(static node => node.Groups.Count > 1)!;
        substitute.Host.Kill();
        await drill.ServeAsync(Drill.Failover, () => Expect.WithinAsync(15, stop));
        Expect.That(!(await drill.GroupAsync(2)).Voters.Contains(leaving.Id));
        drill.Nodes.Remove(leaving);
        await substitute.RestartAsync(substitute.Options with { StopTimeout = TimeSpan.FromSeconds(0.4) });
        await drill.SettleAsync(voters: 4);
        drill.Cluster.Latency = TimeSpan.FromSeconds(0.1);
        await Expect.WithinAsync(4, substitute.Host.StopAsync());
        drill.Cluster.Latency = TimeSpan.FromMilliseconds(0.25);
        Expect.Equal(1, substitute.CountLogged("the timeout of the stop"));
        substitute.Host.Start();
        await drill.AddAsync();
        await drill.SettleAsync(seconds: 30);
    }

    /// <summary>A stopping voter waits until a dead voter has been replaced. Otherwise the group would lose its majority.</summary>
    public static async Task StopDuringRepairAsync(Drill drill)
    {
        drill.Options = drill.Options with { ReplaceDeadAfter = TimeSpan.FromSeconds(3) };
        await drill.StartAsync(4, groups: 2);
        var voters = (await drill.GroupAsync(2)).Voters.Select(drill.NodeOf).ToArray();
        var substitute = drill.Besides(voters)[0];
        substitute.Host.DiskLatency = TimeSpan.FromSeconds(0.05);
        voters[2].Host.Kill();
        drill.Nodes.Remove(voters[2]);

        // The replacement takes half a second, which a slower poll could miss.
        for (var polls = 0; substitute.Groups.Count < 2; polls++)
        {
            Expect.That(polls < 1_500);
            await Task.Delay(10);
        }

        await voters[1].Host.StopAsync();
        substitute.Host.DiskLatency = TimeSpan.FromMilliseconds(1);
        await Expect.WithinAsync(Drill.Failover, drill.Traffic.SendAsync(drill.Session));
        voters[1].Host.Start();
        await drill.SettleAsync();
    }
}
