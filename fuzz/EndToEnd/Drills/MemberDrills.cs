using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Host;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>Members come and go, automatically and on an operator's command.</summary>
internal static class MemberDrills
{
    public static async Task GrowthAsync(Drill drill)
    {
        await drill.StartAsync(1, groups: drill.Pick(2, 4, 6));
        await Expect.FailsAsync(FailureReason.Conflict, drill.Session.Members.RemoveAsync(drill.Leader.Id, Drill.Timeout));
        for (var count = drill.Pick(4, 5, 6); drill.Nodes.Count < count; )
        {
            await drill.ServeAsync(Drill.Planned, () => drill.AddAsync());
            await drill.SettleAsync();
        }

        Expect.Same([], drill.Nodes.SelectMany(static node => node.Messages).Where(static one => one.Level >= LogLevel.Error));
    }

    public static async Task MostVotersAsync(Drill drill)
    {
        await drill.StartAsync(1);
        drill.Nodes.AddRange([.. Enumerable.Range(0, drill.Pick(6, 8)).Select(_ => drill.Launch())]);
        await drill.SettleAsync();
    }

    public static async Task OrdersAsync(Drill drill)
    {
        await drill.StartAsync(4);
        var next = drill.PickFollower();
        await drill.ServeAsync(Drill.Planned, () => drill.Session.Members.TransferAsync(next.Id, Drill.Timeout));
        Expect.That(next.Leads);
        await Expect.FailsAsync(FailureReason.Conflict, drill.Session.Members.TransferAsync(drill.Learner.Id, Drill.Timeout));
        await Expect.FailsAsync(
            FailureReason.Conflict,
            drill.Session.Members.ReplaceAsync(next.Id, drill.PickFollower().Id, Drill.Timeout)
        );
        await Expect.WithinAsync(1.5, Expect.FailsAsync(FailureReason.Conflict, drill.Session.Members.PromoteAsync(new(1), Drill.Timeout)));
        var learner = drill.Learner;
        learner.Host.Pause();
        await Task.Delay(1_200);
        await drill.ReconnectAsync(next);
        await Expect.FailsAsync(
            FailureReason.TimedOut,
            drill.Session.Members.ReplaceAsync(drill.PickFollower().Id, NodeId.None, TimeSpan.FromSeconds(0.2))
        );
        await Expect.FailsAsync(FailureReason.TimedOut, drill.Session.Members.PromoteAsync(learner.Id, TimeSpan.FromSeconds(1)));
        await Expect.FailsAsync(
            FailureReason.TimedOut,
            drill.Session.Members.ReplaceAsync(drill.PickFollower().Id, learner.Id, TimeSpan.FromSeconds(1))
        );
        await Expect.FailsAsync(
            FailureReason.Conflict,
            drill.Session.Members.ReplaceAsync(drill.PickFollower().Id, NodeId.None, Drill.Timeout)
        );
        learner.Host.Resume();
        await drill.SettleAsync();
        foreach (var namesLearner in (bool[])[true, false])
        {
            var voter = drill.PickVoter();
            await drill.ServeAsync(Drill.Failover, () =>
                drill.Session.Members.ReplaceAsync(voter.Id, namesLearner ? drill.Learner.Id : NodeId.None, Drill.Timeout)
            );
            await drill.SettleAsync();
            Expect.Equal(voter, drill.Learner);
        }

        await Task.WhenAll(
            drill.Session.Members.PromoteAsync(drill.Learner.Id, Drill.Timeout),
            drill.Session.Members.PromoteAsync(drill.Learner.Id, Drill.Timeout)
        );
        await drill.SettleAsync(voters: 4);
        await drill.AddAsync();
        await drill.SettleAsync();
    }

    public static async Task RemovalAsync(Drill drill)
    {
        await drill.StartAsync(4, groups: 3);
        var removed = drill.PickVoter();
        await drill.ServeAsync(Drill.Failover, () => drill.Session.Members.RemoveAsync(removed.Id, Drill.Timeout));
        Expect.That((await drill.Session.Groups.ListAsync()).All(group => !group.Voters.Contains(removed.Id)));
        drill.Nodes.Remove(removed);
        await drill.SettleAsync();
        await Expect.UntilAsync(20, () => removed.Groups.Count == 1);
        await drill.Traffic.SendAsync(drill.Session);
        foreach (var node in drill.Nodes)
        {
            await node.SnapshotAsync();
            await node.RestartAsync();
            await Expect.UntilAsync(10, node.IsReadyAsync);
        }

        await removed.RestartAsync();
        await Expect.UntilAsync(20, async () =>
            await removed.HasAsync(ConditionKind.NotJoined) && removed.CountLogged("an operator removed") > 0
        );
        await drill.SettleAsync();
        await Task.Delay(2_000);
        Expect.That(!drill.Leader.Groups[0].HasMember(removed.Id));
        await drill.Session.Members.AddAsync(removed.Peer, Drill.Timeout);
        drill.Nodes.Add(removed);
        await drill.SettleAsync(seconds: 30);
        await drill.Session.Members.ReplaceAsync(drill.PickFollower().Id, removed.Id, Drill.Timeout);
        await drill.SettleAsync();
        await drill.Session.Members.ReplaceAsync(removed.Id, NodeId.None, Drill.Timeout);
        await drill.SettleAsync();
    }

    public static async Task VoterDownAsync(Drill drill)
    {
        await drill.StartAsync(3, groups: 2);
        var down = drill.PickVoter();
        down.Host.Kill();
        await drill.ServeAsync(Drill.Failover, static () => Task.Delay(4_000));
        var live = drill.Pick(drill.Besides(down));
        await Expect.FailsAsync(FailureReason.Conflict, drill.Session.Members.RemoveAsync(live.Id, Drill.Timeout));
        await Expect.FailsAsync(FailureReason.Conflict, drill.Session.Members.TransferAsync(down.Id, Drill.Timeout));
        await Expect.FailsAsync(FailureReason.Conflict, drill.Session.Members.ReplaceAsync(down.Id, NodeId.None, Drill.Timeout));
        await Expect.FailsAsync(
            FailureReason.Invalid,
            drill.Session.Groups.MoveAsync(new(2), [.. drill.Nodes.Select(static node => node.Id)], Drill.Timeout)
        );
        await Expect.FailsAsync(FailureReason.Conflict, drill.Session.Groups.RecoverAsync(new(2), Drill.Timeout));
        await Expect.FailsAsync(
            FailureReason.Exhausted,
            drill.Session.Groups.SplitAsync(GroupInfo.First, new() { Queues = ["q1"] }, Drill.Timeout)
        );
        var member = (await drill.Session.Members.ListAsync()).Single(one => one.Node == down.Id);
        Expect.That(member is { IsLive: false, Silent.TotalSeconds: > 1 and < 20, Behind: > 0 });
        Expect.Equal(drill.Leader.Groups[0].Commit.Value, member.Match.Value + member.Behind);
        Expect.Equal(2, (await drill.Session.Members.CanStopAsync(live.Id)).Risks.Count);
        Expect.That((await drill.Session.Members.CanStopAsync(down.Id)).CanStop);
        Expect.That(
            (await drill.Session.Groups.ListAsync()).All(group => group.Down.SequenceEqual([down.Id]) && group.Leader != NodeId.None)
        );
        drill.Nodes.Remove(down);
        if (drill.Coin())
        {
            await drill.Session.Members.RemoveAsync(down.Id, Drill.Timeout);
            await drill.SettleAsync();
            return;
        }
        // While a voter is down, new learners are not promoted. They are kept to replace that voter.
        await drill.AddAsync();
        await drill.AddAsync();
        await Task.Delay(1_000);
        Expect.Equal(3, drill.Leader.Groups[0].Voters.Length);
        await drill.Session.Members.ReplaceAsync(down.Id, NodeId.None, Drill.Timeout);
        await drill.SettleAsync();
    }

    public static async Task DeadMemberAsync(Drill drill)
    {
        drill.Options = drill.Options with { ReplaceDeadAfter = TimeSpan.FromSeconds(8) };
        drill.AddMachine();
        await drill.StartAsync(4, groups: 3);
        var dead = drill.Pick(drill.Leader, drill.PickFollower(), drill.Learner);
        var before = await drill.Session.Groups.ListAsync();
        var voted = dead.Votes;
        dead.Host.PowerOff();
        await Task.Delay(6_000);
        Expect.That(drill.Leader.Groups[0].HasMember(dead.Id));
        Expect.That(
            drill.Leader.Groups.All(replica =>
                before.Single(group => group.Id == replica.Group).Voters.Order().SequenceEqual(replica.Voters.Order())
            )
        );
        drill.Nodes.Remove(dead);
        await drill.SettleAsync();
        drill.Marks.Require(voted ? "VoterReplaced" : "LearnerForgotten");
        if (drill.Coin())
        {
            // The node has no data and no join address, so the members must contact it.
            dead.Host.Wipe();
            dead.Options = dead.Options with { Join = [] };
        }

        dead.Host.Start();
        drill.Nodes.Add(dead);
        await drill.SettleAsync(seconds: 40);
    }

    public static async Task NewDiskAsync(Drill drill)
    {
        drill.AddMachine();
        await drill.StartAsync(drill.Pick(3, 3, 4), groups: 2);
        foreach (var node in (DrillNode[])[drill.Leader, drill.Nodes[^1]])
        {
            var former = node.Id;
            var voted = node.Votes;
            node.LoseDisk();
            node.Options = node.Options with { Join = drill.Coin() ? [] : [drill.Pick(drill.Besides(node)).Address] };
            node.Host.Start();
            await Expect.UntilAsync(30, node.IsReadyAsync);
            Expect.Equal(voted, node.Votes);
            Expect.That((await drill.Session.Groups.ListAsync()).All(group => !group.Voters.Contains(former)));
            await drill.SettleAsync();
        }
    }

    public static async Task ZonesAsync(Drill drill)
    {
        foreach (var zone in drill.Pick("aab", "aaa", "aba", "baa"))
        {
            await drill.AddAsync(In(zone));
        }

        await drill.StartAsync(3, groups: 3);
        var added = await drill.AddAsync(In('c'));
        await Expect.UntilAsync(10, () => added.Votes);
        await drill.SettleAsync();
        Expect.Equal("a", drill.Learner.Zone);
        await drill.AddAsync(In(drill.Pick("abc".AsEnumerable())));
        await drill.SettleAsync();

        WetwareOptions In(char zone) => drill.Options with { Meta = new Dictionary<string, string> { ["zone"] = $"{zone}" } };
    }

    public static async Task NonVoterAsync(Drill drill)
    {
        await drill.StartAsync(2, groups: 2);
        var observer = await drill.AddAsync(drill.Options with { Votes = false });
        await Task.Delay(2_000);
        await drill.SettleAsync();
        await Expect.FailsAsync(
            FailureReason.Invalid,
            drill.Session.Groups.MoveAsync(new(2), [.. drill.Nodes.Select(static node => node.Id)], Drill.Timeout)
        );
        await Expect.FailsAsync(FailureReason.Conflict, drill.Session.Members.ReplaceAsync(drill.Leader.Id, NodeId.None, Drill.Timeout));
        var voter = await drill.AddAsync();
        await drill.SettleAsync();
        await voter.RestartAsync(voter.Options with { Votes = false });
        await Expect.UntilAsync(10, voter.IsReadyAsync);
        voter.Options = voter.Options with { Votes = true };
        await drill.Session.Members.TransferAsync(voter.Id, Drill.Timeout);
        observer.LoseDisk();
        observer.Host.Start();
        await drill.SettleAsync();
        Expect.That(drill.Nodes.TrueForAll(node => node.CountLogged("votes despite") == (node == voter ? 1 : 0)));
    }

    public static async Task WrongAddressAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(4);
        var hidden = drill.Pick(drill.PickFollower(), drill.Learner);
        var wrong = hidden.Options with { Advertise = [$"/ip4/{drill.Cluster.Self.Address}/tcp/1"] };
        await hidden.RestartAsync(wrong);
        var refused = new DrillNode(drill, wrong with { Join = [drill.Pick(drill.Besides(hidden)).Address] });
        await Expect.UntilAsync(30, () => hidden.HasAsync(ConditionKind.Unreachable));
        await Expect.UntilAsync(30, () => refused.SaysAsync(ConditionKind.NotJoined, "the leader cannot reach this node"));
        await Task.Delay(12_000);
        Expect.Equal(1, hidden.CountLogged("no other member can connect"));
        Expect.That(refused.CountLogged("not a member") is > 0 and <= 5 && !await refused.HasAsync(ConditionKind.Unreachable));
        await refused.Host.StopAsync();
        await hidden.RestartAsync(wrong with { Advertise = [] });
        await Task.Delay(55_000);
        await drill.SettleAsync();
        Expect.That(drill.Besides(hidden).TrueForAll(static node => node.CountLogged("can connect to this node") == 0));
    }

    /// <summary>Two members that have used the third as their relay must not depend on it afterwards.</summary>
    public static async Task RelayAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(3);
        var relay = drill.PickFollower();
        var leader = drill.Leader;
        var node = drill.Besides(relay, leader)[0];
        node.Host.Kill();
        await Task.Delay(500);
        drill.Cluster.Cut(leader.Host, node.Host);
        drill.Cluster.Cut(node.Host, leader.Host);
        node.Host.Start();
        await Expect.UntilAsync(30, node.IsReadyAsync);
        drill.Cluster.Heal();
        await Task.Delay(10_000);
        await drill.ReconnectAsync(leader);
        relay.Host.Pause();
        await Expect.WithinAsync(1, drill.Traffic.SendAsync(drill.Session));
        relay.Host.Resume();
        await drill.SettleAsync(seconds: 90);
    }
}
