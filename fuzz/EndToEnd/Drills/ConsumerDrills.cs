using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>Consumers with the README's options: what they cost, and how they get through crashes and upgrades.</summary>
internal static class ConsumerDrills
{
    private static readonly HandlerOptions s_readme = new() { Concurrency = 16, OnError = static _ => { } };

    /// <summary>The log entries of a service with a consumer on each of three nodes, and the <see cref="ItemCosts"/>.</summary>
    public static async Task ServiceCostAsync(Drill drill)
    {
        await drill.StartAsync(3);
        var queue = await drill.Session.Queues.OpenAsync("counted");
        var handled = 0;
        using var stop = new CancellationTokenSource();
        var consumers = drill.Nodes.ConvertAll(node =>
            node.Host.RunAsync(async own =>
            {
                await (await own.Session.Queues.OpenAsync(queue.Name)).ProcessAsync(HandleAsync, s_readme, stop.Token);
                return true;
            })
        );
        await Task.Delay(1_000);

        await CountAsync("a message at a light load", 20, 3.1, async () =>
        {
            for (var i = 0; i < 20; i++)
            {
                await queue.PublishAsync(new byte[1]);
                await Task.Delay(100);
            }
        });
        await CountAsync("a message that a copy publishes, at 200 a second", 300, 1.2, () => Task.WhenAll(
                drill.Nodes.Select(node =>
                    node.Host.RunAsync(async own =>
                    {
                        var local = await own.Session.Queues.OpenAsync(queue.Name);
                        await Task.Delay(5 * drill.Nodes.IndexOf(node));
                        for (var i = 0; i < 100; i++)
                        {
                            await Task.WhenAll(local.PublishAsync(new byte[1]).AsTask(), Task.Delay(15));
                        }

                        return true;
                    })
                )
            ));
        await CountAsync("a message of one group", 100, 0.3, () => PublishAsync(queue, 100, new() { Group = "one" }));
        await CountAsync("a message of a backlog", 8_000, 0.02, () => PublishAsync(queue, 8_000));
        await stop.CancelAsync();
        await Task.WhenAll(consumers);
        await ItemCosts.RequireAsync(drill);

        var before = Entries();
        await Task.WhenAll(Enumerable.Range(0, 100).Select(i => WriteAsync(drill.Session, queue, i)));
        CostDrills.Require(drill, "entries for an order, an idempotent publish, a hot put and a delete", (Entries() - before) / 100.0, 0.1);
        await queue.PurgeAsync();

        await drill.Session.Groups.GrowAsync(2, 3, TimeSpan.FromMinutes(1));
        var far = await drill.Session.Queues.Placed(QueuePlacement.In(new(2))).OpenAsync("far");
        for (var round = 1; round <= 3; round++)
        {
            before = drill.Leader.Groups[1].Commit.Value;
            await PublishWithKeysAsync(round);
            await Task.Delay(500);
        }

        CostDrills.Require(
            drill,
            "entries for an idempotent publish in group 2",
            (drill.Leader.Groups[1].Commit.Value - before) / 100.0,
            0.1
        );
        await PublishWithKeysAsync(1);
        await PublishWithKeysAsync(3);
        Expect.Equal(300UL, (await far.StatsAsync()).Accepted);
        await far.PurgeAsync();

        Task PublishWithKeysAsync(int round) =>
            Task.WhenAll(
                Enumerable.Range(0, 100).Select(i => far.PublishAsync(new byte[1], new() { IdempotencyKey = $"{round}/{i}" }).AsTask())
            );

        ulong Entries() => drill.Leader.Groups[0].Commit.Value;

        ValueTask HandleAsync(QueueMessage message, CancellationToken lost)
        {
            handled++;
            return default;
        }

        async Task CountAsync(string what, int messages, double limit, Func<Task> publish)
        {
            var first = Entries();
            handled = 0;
            await publish();
            await Expect.UntilAsync(10, () => handled == messages);
            await Task.Delay(500);
            CostDrills.Require(drill, $"entries for {what}", (Entries() - first) / (double)messages, limit);
        }
    }

    /// <summary>A crash does not slow the next consumer. A message that kills each consumer becomes the only dead letter.</summary>
    public static async Task CrashingConsumerAsync(Drill drill)
    {
        await drill.StartAsync(3);
        var queue = await drill.Session.Queues.OpenAsync("risky", new(AttemptsMax: 1));
        var poison = (ulong)drill.Pick(400, 555, 700);
        var running = 0;
        var isPoisoned = false;
        var isSlow = true;
        await PublishAsync(queue, s_readme.Concurrency);
        var worker = drill.Cluster.StartHost("worker", async (_, stop) =>
        {
            await using var client = await drill.ConnectAsync(drill.Pick(drill.Nodes));
            var own = await client.Session.Queues.FindAsync(queue.Name, stop);
            await own.ProcessAsync(HandleAsync, s_readme with { Visibility = TimeSpan.FromSeconds(2) }, stop);
        });
        await Expect.UntilAsync(5, () => running == s_readme.Concurrency);
        Restart();
        await Expect.UntilAsync(4, () => running == s_readme.Concurrency);
        isSlow = false;

        await PublishAsync(queue, 1_000);
        for (var crash = 0; ; crash++)
        {
            await Expect.WithinAsync(60, WhenPoisonedOrDoneAsync());
            if (!isPoisoned)
            {
                break;
            }

            // Two crashes make suspects. Nine more halve half of 1,024 down to one, and the last is its attempt.
            Expect.That(crash < 12);
            Expect.That(crash > 0 || (await queue.StatsAsync()).Leased > 100);
            Restart();
        }

        Expect.Same([poison], await queue.ScanAsync().Select(static dead => dead.Offset).ToListAsync());
        await worker.StopAsync();

        void Restart()
        {
            worker.Kill();
            running = 0;
            isPoisoned = false;
            worker.Start();
        }

        // It looks often, so that the process dies before it gives its prefetched messages back.
        async Task WhenPoisonedOrDoneAsync()
        {
            while (!isPoisoned && await queue.StatsAsync() is not { Ready: 0, Leased: 0 })
            {
                await Task.Delay(10);
            }
        }

        async ValueTask HandleAsync(QueueMessage message, CancellationToken lost)
        {
            running++;
            isPoisoned |= message.Offset == poison;
            while (isSlow || isPoisoned)
            {
                await Task.Delay(100, lost);
            }
        }
    }

    /// <summary>Writes of all kinds and an ordered consumer go on while the level is raised and the leader is killed.</summary>
    public static async Task BatchUpgradeAsync(Drill drill)
    {
        drill.HasTrouble = true;
        var current = drill.Options.Release;
        drill.Options = drill.Options with { Release = current with { LevelMax = ClusterLevel.Min } };
        await drill.StartAsync(3);
        var queue = await drill.Session.Queues.OpenAsync("orders");
        var seen = new List<ulong>();
        using var stop = new CancellationTokenSource();
        var consumer = queue.ProcessAsync(HandleAsync, s_readme with { Concurrency = 1 }, stop.Token);
        var written = 0;
        var upgrade = UpgradeAsync();
        for (; !upgrade.IsCompleted; written += 8)
        {
            await Task.WhenAll(Enumerable.Range(written, 8).Select(i => WriteAsync(drill.Session, queue, i)).Append(Task.Delay(150)));
        }

        await upgrade;
        await Expect.UntilAsync(30, async () => await queue.StatsAsync() is { Ready: 0, Leased: 0 });
        await stop.CancelAsync();
        await consumer;
        Expect.That(seen.SequenceEqual(Enumerable.Range(0, 2 * written).Select(static i => (ulong)i)));
        for (var i = 0; i < written; i += 7)
        {
            await Expect.FailsAsync(FailureReason.Conflict, WriteAsync(drill.Session, queue, i));
        }

        Expect.Equal(2UL * (ulong)written, (await queue.StatsAsync()).Accepted);

        ValueTask HandleAsync(QueueMessage message, CancellationToken lost)
        {
            seen.Add(message.Offset);
            return message.Offset % 100 == 50 ? new(Task.Delay(400, lost)) : default;
        }

        async Task UpgradeAsync()
        {
            foreach (var node in drill.Nodes)
            {
                await node.RestartAsync(node.Options with { Release = current });
                await Task.Delay(2_000);
            }

            await drill.Session.Upgrade.FinalizeAsync();
            await Task.Delay(drill.Pick(1_000, 1_050, 1_100));
            var leader = drill.Leader;
            leader.Host.Kill();
            leader.Host.Start();
            await Task.Delay(4_000);
        }
    }

    private static Task PublishAsync(MessageQueue queue, int count, PublishOptions options = default) =>
        queue.PublishBatchAsync(new ReadOnlyMemory<byte>[count], options: options).AsTask();

    /// <summary>Publishes two messages and changes some keys. A second call with the same number publishes none, and fails as a conflict.</summary>
    private static Task WriteAsync(WetwareSession session, MessageQueue queue, int number) =>
        Task.WhenAll(
            session
                .Queues.Transaction()
                .Expect($"order/{number}", 0)
                .Put($"order/{number}", new byte[1])
                .Publish(queue, new byte[1])
                .CommitAsync()
                .AsTask(),
            queue.PublishAsync(new byte[1], new() { IdempotencyKey = $"{number}" }).AsTask(),
            session.Keys.PutAsync("hot", new byte[1]),
            session.Keys.DeleteAsync($"absent/{number}")
        );
}
