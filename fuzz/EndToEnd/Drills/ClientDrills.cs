using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Backup;
using Wetware.Host.Sessions;
using Wetware.Protocol;
using Wetware.Rpc;
using Pings = Wetware.Bench.Rpc.Generated.Bench;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>Failover, timeouts and command sessions of clients.</summary>
internal static class ClientDrills
{
    public static Task LostLeaderAsync(Drill drill) => FailOverAsync(drill, () => drill.Leader);

    public static Task LostFollowerAsync(Drill drill) => FailOverAsync(drill, drill.PickFollower);

    public static async Task FrozenNodeAsync(Drill drill)
    {
        await drill.StartAsync(1);
        await using var client = await drill.ConnectAsync(drill.Nodes[0], outageSeconds: 2);
        await using var unused = await drill.ConnectAsync(drill.Nodes[0], outageSeconds: 2);
        await client.Session.Keys.PutAsync("key", "1"u8);
        drill.Nodes[0].Host.Pause();
        var sent = client.Session.Keys.PutAsync("key", "2"u8).AsTask();

        // This client has never written, so it must first open a command session. The frozen node does not answer, so the put is never
        // sent.
        var unsent = unused.Session.Keys.PutAsync("key", "3"u8).AsTask();
        await Task.Delay(1_900);
        Expect.That(!sent.IsCompleted);
        await Expect.WithinAsync(
            1.5,
            Task.WhenAll(Expect.FailsAsync(FailureReason.OutcomeUnknown, sent), Expect.FailsAsync(FailureReason.Unavailable, unsent))
        );
        await Expect.UntilAsync(6, () => client.Closed.IsCompleted);
        await Expect.WithinAsync(1, client.DisposeAsync().AsTask());

        // Each connection attempt has a longer timeout than the previous one.
        drill.Cluster.Latency = TimeSpan.FromSeconds(0.3);
        drill.Cluster.Heal();
        await drill.Traffic.SendAsync(drill.Session);
        drill.Cluster.Latency = TimeSpan.FromMilliseconds(0.25);
        await unused.Session.Keys.PutAsync("key", "4"u8);
    }

    /// <summary>
    /// An isolated node refuses a query before its client has failed over. The client must retry the query at another node.
    /// </summary>
    public static async Task RefusedQueryAsync(Drill drill)
    {
        drill.Options = drill.Options with { ProposalTimeout = TimeSpan.FromSeconds(0.5) };
        await drill.StartAsync(3);
        var node = drill.PickFollower();
        await drill.ReconnectAsync(node);
        await using var kept = await drill.ConnectAsync(node, outageSeconds: 1);
        kept.KeepNode();
        drill.Isolate(node);
        var embedded = node.Host.RunAsync(static own => own.Session.Keys.PutAsync("key", "1"u8).AsTask());
        var asking = Task.WhenAll(drill.Session.Keys.GetAsync("key"), drill.Session.Queues.ListAsync());
        await Expect.WithinAsync(2, Expect.FailsAsync(FailureReason.Unavailable, kept.Session.Keys.GetAsync("key")));
        await Expect.WithinAsync(4, asking);
        drill.Cluster.Heal();
        await embedded;
        await drill.SettleAsync();
    }

    /// <summary>A client makes few connection attempts, both in a failover and while the cluster has no majority.</summary>
    public static async Task DialsAsync(Drill drill)
    {
        await drill.StartAsync(3);
        var lost = drill.PickFollower();
        await drill.ReconnectAsync(lost);
        await Task.Delay(2_000);
        var dials = drill.Dials;
        lost.Host.Kill();
        await drill.Traffic.SendAsync(drill.Session);
        Expect.That(drill.Dials - dials <= 3);
        var current = drill.Nodes.Single(node => node.Peer == drill.Session.Peer);
        drill.Besides(current, lost)[0].Host.Kill();
        dials = drill.Dials;
        var closed = drill.Client.Closed;
        await Task.Delay(10_000);
        Expect.That(drill.Dials - dials is > 5 and < 45 && !closed.IsCompleted);
        drill.Nodes.ForEach(static node => node.Host.Start());
        await drill.SettleAsync();
    }

    /// <summary>
    /// After a restore, a command that was in flight fails with an unknown outcome, because the backup might contain it. A command that
    /// began during the outage cannot be in the backup, so the client sends it.
    /// </summary>
    public static async Task RestoreAsync(Drill drill)
    {
        await drill.StartAsync(1);
        var node = drill.Nodes[0];
        var queue = await drill.Session.Queues.OpenAsync("across");
        var backup = await node.BackUpAsync();
        var incarnation = drill.Client.Incarnation;
        node.Host.Pause();
        var sent = drill.Session.Keys.PutAsync("sent", "1"u8).AsTask();
        await Task.Delay(200);
        node.LoseDisk();
        await Task.Delay(500);
        var unsent = queue.PublishAsync("2"u8).AsTask();
        node.BeforeStart = () =>
        {
            File.WriteAllBytes("backup", backup);
            Restorer.Restore("backup", drill.Options);
        };
        node.Host.Start();
        await Expect.FailsAsync(FailureReason.OutcomeUnknown, sent);
        await unsent;
        Expect.Equal(1UL, (await queue.StatsAsync()).Ready);
        Expect.That(drill.Client.Incarnation != incarnation);
        await drill.SettleAsync();
    }

    /// <summary>
    /// The session of a node in a .NET host accepts calls before the node starts, and refuses them once the host is disposed.
    /// </summary>
    public static async Task HostedSessionAsync(Drill drill)
    {
        await drill.StartAsync(1);
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.AddWetware(_ => drill.Options with { Namespace = "other", FoundAfter = TimeSpan.Zero, Services = [new PingService()] });
        using var application = builder.Build();
        var session = application.Services.GetRequiredService<WetwareSession>();
        var unknown = PingAsync("other");
        var early = Task.WhenAll(PingAsync("ping"), PingAsync("ping"), session.Keys.PutAsync("key", "1"u8).AsTask(), session.StatusAsync());
        using var cancellation = new CancellationTokenSource(500);
        var canceled = session.Keys.GetAsync("key", cancellation.Token);
        await Task.Delay(1_000);
        Expect.That(canceled.IsCanceled && !early.IsCompleted && session.Release == Release.Current);
        await application.StartAsync();
        await Expect.WithinAsync(2, Task.WhenAll(early, PingAsync("ping"), Expect.FailsAsync(FailureReason.NotFound, unknown)));
        var watch = session.Keys.WatchAsync("silent").CountAsync().AsTask();
        await application.StopAsync();
        await ((IAsyncDisposable)application).DisposeAsync();
        await Expect.WithinAsync(1, Expect.FailureOfAsync(watch));
        Expect.That(await Expect.FailureOfAsync(PingAsync("ping")) is ObjectDisposedException);

        async Task PingAsync(string name)
        {
            using var answer = session.GetService<Pings.Client>(name).Ping(7);
            Expect.Equal(7UL, (await answer).X);
        }
    }

    private static async Task FailOverAsync(Drill drill, Func<DrillNode> choose)
    {
        await drill.StartAsync(3);
        (Action<DrillNode> Apply, double LeaderSeconds, double FollowerSeconds)[] faults =
        [
            (static node => node.Host.Kill(), 3, 1),
            (static node => node.Host.Pause(), 4, 7),
            (drill.Isolate, 5, 5),
        ];
        foreach (var (apply, leaderSeconds, followerSeconds) in faults)
        {
            var node = choose();
            var seconds = node.Leads ? leaderSeconds : followerSeconds;
            await drill.ReconnectAsync(node);
            await drill.Traffic.SendAsync(drill.Session);
            var counting = Task.WhenAll(
                Enumerable
                    .Range(0, 5)
                    .Select(number =>
                        drill.Session.Keys.PutAsync($"{Guid.NewGuid()}", [(byte)number], new() { ExpectedRevision = 0 }).AsTask()
                    )
            );
            await Task.Delay(drill.Random.Between(0, 3));
            var dials = drill.Dials;
            apply(node);
            await Expect.WithinAsync(seconds, Task.WhenAll(counting, drill.Traffic.SendAsync(drill.Session)));
            Expect.That(drill.Session.Peer != node.Peer);
            Expect.That(drill.Dials - dials <= 6);
            drill.Cluster.Heal();
            node.Host.Start();
            await drill.SettleAsync();
        }
    }

    public static async Task KeptNodeAsync(Drill drill)
    {
        await drill.StartAsync(3);
        var node = drill.PickFollower();
        await drill.ReconnectAsync(node);
        var closed = drill.Client.Closed;

        // Neither a short silence nor an election makes the client switch nodes.
        node.Host.Pause();
        await Task.Delay(3_000);
        node.Host.Resume();
        await Task.Delay(1_000);
        await drill.Session.Members.TransferAsync(node.Id, Drill.Timeout);
        drill.Client.KeepNode();
        drill.Isolate(node);
        var waiting = drill.Traffic.SendAsync(drill.Session);
        await Task.Delay(drill.Pick(4_000, 12_000));
        Expect.That(!waiting.IsCompleted && !closed.IsCompleted && drill.Session.Peer == node.Peer);
        drill.Cluster.Heal();
        await waiting;
        await drill.SettleAsync();
    }

    public static async Task OutageAsync(Drill drill)
    {
        await drill.StartAsync(2);
        var node = drill.Pick(drill.Nodes);
        var other = drill.Besides(node)[0];
        await using var client = await drill.ConnectAsync(node, outageSeconds: 3);
        var queue = await client.Session.Queues.OpenAsync("attempts");
        await queue.PublishAsync(BitConverter.GetBytes(0L));
        other.Host.Pause();
        await GivesUpAsync(FailureReason.OutcomeUnknown, queue.PublishAsync(BitConverter.GetBytes(1L)).AsTask());
        using var cancellation = new CancellationTokenSource(500);
        var canceled = Task.WhenAll(
            queue.PublishAsync(BitConverter.GetBytes(2L), default, cancellation.Token).AsTask(),
            queue.StatsAsync(cancellation.Token)
        );
        await Expect.WithinAsync(1, Expect.FailureOfAsync(canceled));
        Expect.That(canceled.IsCanceled);
        drill.Nodes.ForEach(static one => one.Host.Kill());
        await Task.Delay(500);
        await Task.WhenAll(
            GivesUpAsync(FailureReason.Unavailable, queue.StatsAsync()),
            GivesUpAsync(FailureReason.OutcomeUnknown, queue.PublishAsync(BitConverter.GetBytes(3L)).AsTask())
        );
        var abandoned = queue.StatsAsync();
        await Expect.WithinAsync(1, Task.WhenAll(client.DisposeAsync().AsTask(), Expect.FailureOfAsync(abandoned)));
        Expect.That(
            abandoned.IsFaulted
                && await Expect.FailureOfAsync(Task.Run(() => client.Session.Keys.GetAsync("key"))) is ObjectDisposedException
        );
        var patient = drill.Traffic.SendAsync(drill.Session);
        var dials = drill.Dials;
        await Task.Delay(6_000);
        Expect.That(drill.Dials - dials < 25);
        drill.Nodes.ForEach(static one => one.Host.Start());
        await Expect.WithinAsync(Drill.Failover, patient);
        var stored = await Effects.ReadAsync(drill.Session, queue.Name);
        Expect.Same(stored.Except([3]), stored);
        await drill.SettleAsync();

        static async Task GivesUpAsync(FailureReason reason, Task call)
        {
            await Task.Delay(2_800);
            Expect.That(!call.IsCompleted);
            await Expect.WithinAsync(2, Expect.FailsAsync(reason, call));
        }
    }

    public static async Task SessionsAsync(Drill drill)
    {
        await drill.StartAsync(1);
        var queue = await drill.Session.Queues.OpenAsync("burst");
        var count = 1_100;
        await BurstAsync();

        // The cluster closes idle sessions.
        await Task.Delay(TimeSpan.FromMinutes(11));
        await drill.Nodes[0].Host.RunAsync(node => drill.Traffic.SendAsync(node.Session));
        await BurstAsync();
        Expect.That(
            await Expect.FailureOfAsync(Task.Run(async () => await queue.PublishAsync("late"u8, default, new(canceled: true))))
                is OperationCanceledException
        );
        Expect.Equal(2 * (ulong)count, (await queue.StatsAsync()).Ready);

        Task BurstAsync() =>
            Expect.WithinAsync(
                10,
                Task.WhenAll(
                    Enumerable
                        .Range(0, count)
                        .Select(_ => drill.Session.Queues.Transaction().Publish(queue, new byte[1]).CommitAsync().AsTask())
                )
            );
    }

    /// <summary>An application gets its session before its client has connected.</summary>
    public static async Task EarlyCallsAsync(Drill drill)
    {
        await drill.StartAsync(1);
        var node = drill.Nodes[0];
        node.Host.Kill();
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["Wetware:Join"] = node.Address;
        builder.AddWetwareClient(static options => options with { Insecure = true, OutageMax = TimeSpan.FromSeconds(6) });
        using var application = builder.Build();
        var session = application.Services.GetRequiredService<WetwareSession>();
        await application.StartAsync();
        var health = application.Services.GetRequiredService<HealthCheckService>();
        var early = session.Members.ListAsync();
        await Task.Delay(5_500);
        Expect.That(!early.IsCompleted);
        await Expect.WithinAsync(1, Expect.FailsAsync(FailureReason.Unavailable, early));
        for (var restart = 0; restart < 2; restart++)
        {
            var waiting = Task.WhenAll(
                drill.Traffic.SendAsync(session),
                session.Keys.PutAsync("key", "1"u8).AsTask(),
                session.Groups.ListAsync()
            );
            await Task.Delay(300);
            node.Host.Start();
            await waiting;
            await Expect.UntilAsync(2, async () => (await health.CheckHealthAsync()).Status == HealthStatus.Healthy);
            node.Host.Kill();
            await Expect.UntilAsync(2, async () => (await health.CheckHealthAsync()).Status == HealthStatus.Unhealthy);
        }

        var abandoned = session.Keys.GetAsync("key");
        await application.StopAsync();
        await ((IAsyncDisposable)application).DisposeAsync();
        await Expect.WithinAsync(1, Expect.FailureOfAsync(abandoned));
        node.Host.Start();
        await drill.SettleAsync();
    }

    private sealed class PingService : IWetwareService
    {
        public string Name => "ping";

        public Capability Open(PeerId account) => Capability.Serve(new Schedules.Node(isSlow: false));
    }
}
