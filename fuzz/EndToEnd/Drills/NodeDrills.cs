using Wetware.Client;
using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Host;
using Wetware.Host.Modules;
using Wetware.Protocol.Health;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>Drills for the health conditions that concern a node's process, its settings and its clock.</summary>
internal static class NodeDrills
{
    /// <summary>A leader that stops by itself is not ready while it hands its leadership over.</summary>
    public static async Task StopAfterFailureAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(3);
        var node = drill.Leader;
        var latency = drill.Cluster.Latency;
        drill.Cluster.Latency = TimeSpan.FromSeconds(0.1);
        await node.Host.RunAsync(static own =>
        {
            _ = own.Running!.WatchAsync(Task.FromException(new RestartException("a start completes a repair", null)));
            return Task.FromResult(true);
        });
        await Task.Delay(20);
        Expect.That(!await node.IsReadyAsync());
        Expect.That(await node.HasAsync(ConditionKind.Stopping));
        drill.Cluster.Latency = latency;
        await drill.SettleAsync();
    }

    public static async Task StopAndStartAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(4);
        var node = drill.Leader;
        var running = node.Host.Node!;
        drill.Cluster.Latency = TimeSpan.FromSeconds(0.05);
        var stop = node.Host.StopAsync();
        await node.ShowsAsync(ConditionKind.Stopping);
        await stop;
        drill.Cluster.Latency = TimeSpan.FromMilliseconds(0.25);
        drill.Note(running.Conditions);

        drill.Nodes.ForEach(static other => other.Host.Kill());
        await Expect.UntilAsync(10, () => drill.Client.Outage?.Kind == ConditionKind.Disconnected);
        drill.Note([drill.Client.Outage!]);
        drill.Nodes.ForEach(static other => other.Host.Start());
        await drill.SettleAsync(seconds: 40);

        // The client reports its last check, and checks a node without a leader every 0.1 s.
        await Expect.UntilAsync(0.2, () => drill.Client.Outage is null);
    }

    /// <summary>A voter that restarts within milliseconds counts for the majority as soon as it is ready.</summary>
    public static async Task QuickRestartsAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(3);
        var leader = drill.Leader;
        var followers = drill.Besides(leader);
        await drill.ReconnectAsync(leader);
        for (var round = 0; round < 4; round++)
        {
            var restarted = followers[round % 2];
            var other = followers[1 - (round % 2)];
            if (drill.Coin())
            {
                await restarted.Host.StopAsync();
            }
            else
            {
                restarted.Host.Kill();
            }

            restarted.Host.Start();
            await Expect.UntilAsync(3, restarted.IsReadyAsync);
            await other.Host.StopAsync();
            await Expect.WithinAsync(0.4, drill.Traffic.SendAsync(drill.Session));
            Expect.That(leader.Leads);
            other.Host.Start();
            await drill.SettleAsync();
        }
    }

    public static async Task MissingVoterAsync(Drill drill)
    {
        await drill.StartAsync(3);
        var down = drill.PickFollower();
        var leader = drill.Leader;
        await down.Host.StopAsync();
        await leader.ShowsAsync(ConditionKind.VoterDown);
        drill.Note((await drill.Session.Members.CanStopAsync(leader.Id)).Risks);

        down.Host.Start();
        await drill.SettleAsync();
        Expect.That((await drill.Session.Members.CanStopAsync(leader.Id)).CanStop);
    }

    public static async Task SlowReturnAsync(Drill drill)
    {
        await drill.StartAsync(3, groups: 3);
        var node = drill.PickFollower();
        node.LoseDisk();
        await drill.Traffic.SendAsync(drill.Session);
        node.Host.DiskLatency = TimeSpan.FromSeconds(0.2);
        await node.RestartAsync(node.Options with { Join = [drill.Leader.Address] });
        await Task.WhenAll(node.ShowsAsync(ConditionKind.CatchingUp, 60), node.ShowsAsync(ConditionKind.ReplicaPending, 60));
        node.Host.DiskLatency = TimeSpan.FromMilliseconds(1);
        await drill.SettleAsync(seconds: 60);
    }

    public static async Task ClonedKeyAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(3);
        var original = drill.PickVoter();
        var key = await original.Host.RunAsync(static _ => File.ReadAllTextAsync($"{DrillNode.Folder}/identity.pem"));
        var options = drill.Options with { Join = [original.Address] };
        var clone = new DrillNode(drill, options with { IdentityFile = "key.pem" })
        {
            BeforeStart = () => PrivateFile.Write("key.pem", key),
        };
        await original.ShowsAsync(ConditionKind.DuplicateMember);

        clone.LoseDisk();
        await clone.RestartAsync(options);
        drill.Nodes.Add(clone);
        await drill.SettleAsync(seconds: 90);
    }

    public static async Task OpenClusterAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(3);
        await drill.Leader.ShowsAsync(ConditionKind.OpenAccess);

        await Task.WhenAll(drill.Nodes.Select(static node => node.Host.StopAsync()));
        drill.Close(PeerKey.Create());
        foreach (var node in drill.Nodes)
        {
            node.BeforeStart = () => drill.Certify(MembershipCertificate.NodeRole);
            await node.RestartAsync(drill.Options with { Join = node.Options.Join });
        }

        await Expect.UntilAsync(20, drill.Nodes[0].IsReadyAsync);
        await drill.ReconnectAsync(drill.Nodes[0]);
        await drill.SettleAsync();
    }

    public static async Task DeadJobAsync(Drill drill)
    {
        await drill.StartAsync(3);
        var node = drill.PickVoter();
        await node.RestartAsync(node.Options with { Modules = [new FailsOnce()] });
        await node.ShowsAsync(ConditionKind.JobFailed);
        node.Messages.Clear();
        await node.RestartAsync();
        await drill.SettleAsync();
    }

    /// <summary>A node reports a condition kind that its client does not know, as a node of a later release would.</summary>
    public static async Task LaterReleaseAsync(Drill drill)
    {
        var later = new HealthCondition((ConditionKind)60_000, default, "something new") { Severity = ConditionSeverity.Info };
        drill.Options = drill.Options with { Modules = [new Reports(later)] };
        await drill.StartAsync(1);
        drill.Note((await drill.Session.StatusAsync()).SelectMany(static group => group.Conditions));
        await drill.Leader.ShowsAsync(later.Kind);
    }

    public static async Task FullMemoryAsync(Drill drill)
    {
        drill.Options = drill.Options with { MemoryBudgetBytes = 128 << 20 };
        var node = await drill.AddAsync();
        await drill.StartAsync(1);
        for (var batch = 0; !await node.HasAsync(ConditionKind.MemoryFull); batch++)
        {
            Expect.That(batch < 300);
            var transaction = drill.Session.Queues.Transaction();
            for (var i = 0; i < 1_000; i++)
            {
                transaction = transaction.Put($"{batch}/{i}".PadLeft(1_000), default);
            }

            await Expect.FailureOfAsync(transaction.CommitAsync().AsTask());
        }

        await Expect.FailsAsync(FailureReason.Exhausted, drill.Session.Keys.PutAsync("key", "1"u8).AsTask());
        await node.RestartAsync(node.Options with { MemoryBudgetBytes = 512 << 20 });
        await drill.SettleAsync(seconds: 40);
    }

    public static async Task SkewedClockAsync(Drill drill)
    {
        await drill.StartAsync(3);
        var node = drill.PickVoter();
        var step = TimeSpan.FromMinutes(drill.Pick(-30, 30));
        node.Host.StepClock(step);
        await node.ShowsAsync(ConditionKind.ClockSkew);
        node.Host.StepClock(-step);
        await drill.SettleAsync();
    }

    /// <summary>All nodes start once with their clocks a month ahead.</summary>
    public static async Task WrongDateAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(drill.Pick(1, 3));
        var step = TimeSpan.FromDays(30);
        drill.Nodes.ForEach(static node => node.Host.Kill());
        drill.Nodes.ForEach(node => node.Host.StepClock(step));
        drill.Nodes.ForEach(static node => node.Host.Start());
        await drill.Nodes[0].ShowsAsync(ConditionKind.ClockGap);

        drill.Nodes.ForEach(node => node.Host.StepClock(-step));
        await drill.Nodes[0].ShowsAsync(ConditionKind.ClockAhead);
        await drill.SettleAsync(seconds: 60);
    }

    public static async Task BlockedOutboxAsync(Drill drill)
    {
        await drill.StartAsync(3, groups: 2);
        var far = await drill.Session.Queues.Placed(QueuePlacement.In(new(2))).OpenAsync("far", new(MessagesMax: 1));
        await far.PublishAsync("first"u8);
        await drill.Session.Queues.Transaction().Put("key", default).Publish(far, default).CommitAsync();
        await drill.Leader.ShowsAsync(ConditionKind.OutboxBlocked);

        await foreach (var lease in far.ConsumeAsync().Take(2))
        {
            await lease.AckAsync();
        }

        await drill.SettleAsync();
    }

    public static async Task UndeliverableMessageAsync(Drill drill)
    {
        await drill.StartAsync(1, groups: 2);
        var queues = drill.Session.Queues;
        var far = await queues.Placed(QueuePlacement.In(new(2))).OpenAsync("far", new() { BytesMax = 10 });
        var source = await queues.OpenAsync("source");
        await Subscriptions.AddAsync(
            queues.Commands,
            [(await queues.DescribeAsync("source"), [await queues.DescribeAsync("far")])],
            default
        );
        await source.PublishAsync(new byte[11]);
        await drill.Nodes[0].ShowsAsync(ConditionKind.MessageUndeliverable);

        await queues.UpdateAsync("far", static options => options with { BytesMax = 11 });
        await queues.DeadLettersOf(far).RetryAllAsync();
        Expect.Equal(1UL, (await far.StatsAsync()).Ready);
        await drill.SettleAsync();
    }

    private sealed class FailsOnce : IWetwareModule
    {
        private int _starts;

        public ModuleInstance Create(ModuleContext node) => new Instance(fails: _starts++ == 0);
    }

    private sealed class Reports(HealthCondition condition) : IWetwareModule
    {
        public ModuleInstance Create(ModuleContext node)
        {
            node.AddConditions(() => [condition]);
            return new Instance(fails: false);
        }
    }

    private sealed class Instance(bool fails) : ModuleInstance
    {
        public override string Name => "drill";

        public override Task RunAsync(WetwareSession session, CancellationToken stopping) =>
            fails ? Task.FromException(new InvalidOperationException("the job has a bug")) : Task.CompletedTask;
    }
}
