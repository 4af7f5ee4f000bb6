using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>The limits of a queue on its concurrency and its rate, which hold for all consumers together.</summary>
internal static class LeaseLimitDrills
{
    private const int Messages = 300;

    private static readonly QueueOptions s_limits = new(AttemptsMax: 2) { ConcurrencyMax = 5, RateMax = 12 };

    /// <summary>Longer than any outage of the drill, so that no lease expires.</summary>
    private static readonly TimeSpan s_visibility = TimeSpan.FromMinutes(2);

    /// <summary>
    /// The limits are refused below their level. After the rollout, they hold through kills, partitions, restarts and a split, and each
    /// message is handled. The handlers of one queue count the concurrency. The leases of another show their times on the cluster's clock.
    /// </summary>
    public static async Task LeaseLimitsAsync(Drill drill)
    {
        await StartAndLimitAsync(drill);
        var handled = await drill.Session.Queues.FindAsync("handled");
        var timed = await drill.Session.Queues.OpenAsync("timed", s_limits);
        await handled.PublishBatchAsync(new ReadOnlyMemory<byte>[Messages]);
        await timed.PublishBatchAsync(new ReadOnlyMemory<byte>[Messages]);

        var starts = new List<ulong>();
        var attempts = new uint[Messages];
        var (running, runningMax) = (0, 0);
        using var stop = new CancellationTokenSource();
        var workers = drill.Nodes.ConvertAll(WorkAsync);
        for (var fault = 0; fault < 3; fault++)
        {
            await Task.Delay(drill.Pick(500, 1_300, 2_000));
            await DisturbAsync(drill);
        }

        await drill.Session.Groups.SplitAsync(new GroupId(1), new() { Queues = ["handled", "timed"] }, Drill.Timeout);
        await Expect.UntilAsync(120, async () => (await handled.StatsAsync()).Acked + (await timed.StatsAsync()).Acked == 2 * Messages);
        await stop.CancelAsync();
        await Task.WhenAll(workers);

        Expect.Equal((int)s_limits.ConcurrencyMax, runningMax);
        Expect.That(attempts.Index().All(static message => message.Item == (FailsOnce((ulong)message.Index) ? 2 : 1)));
        starts.Sort();
        Expect.Equal(Messages + (Messages / 10), starts.Count);
        Expect.That(starts.Zip(starts.Skip((int)s_limits.RateMax)).All(static pair => pair.Second - pair.First > 1_000));
        await drill.SettleAsync();

        async Task WorkAsync(DrillNode node)
        {
            await using var client = await drill.ConnectAsync(node, outageSeconds: 60);
            var options = new HandlerOptions
            {
                Concurrency = 4,
                Visibility = s_visibility,
                RetryDelay = TimeSpan.FromMilliseconds(100),
                OnError = static _ => { },
            };
            if (drill.Coin())
            {
                options = options with { Prefetch = 50 };
            }

            var handling = (await client.Session.Queues.FindAsync("handled")).ProcessAsync(HandleAsync, options, stop.Token);
            await Task.WhenAll(handling, LeaseAsync(await client.Session.Queues.FindAsync("timed"), starts, stop.Token));
        }

        async ValueTask HandleAsync(QueueMessage message, CancellationToken lost)
        {
            attempts[message.Offset] = message.Attempts;
            runningMax = Math.Max(runningMax, ++running);
            await Task.Delay(message.Offset % 100 < 50 ? 700 : 10, CancellationToken.None);
            running--;
            if (FailsOnce(message.Offset) && message.Attempts == 1)
            {
                throw new IOException("the first attempt fails");
            }
        }
    }

    /// <summary>The limits, and the starts that count against the rate, outlast a snapshot, a split and a restore. Waiting writes nothing.</summary>
    public static async Task StoredLimitsAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(3);
        var options = s_limits with { RateMax = 1, RatePeriodMilliseconds = 3_600_000 };
        var queue = await drill.Session.Queues.OpenAsync("hourly", options);
        await queue.PublishBatchAsync(new ReadOnlyMemory<byte>[2]);
        await using (var first = await queue.ConsumeAsync().FirstAsync())
        {
            await first.AckAsync();
        }

        foreach (var node in drill.Nodes)
        {
            await node.SnapshotAsync();
            await node.RestartAsync();
            await drill.SettleAsync();
        }

        await drill.Session.Groups.SplitAsync(new GroupId(1), new() { Queues = [queue.Name] }, Drill.Timeout);
        await drill.RestoreAsync(await drill.Leader.BackUpAsync());
        queue = await drill.Session.Queues.FindAsync(queue.Name);
        Expect.Equal(options, queue.Options);

        var waiting = queue.ConsumeAsync().FirstAsync().AsTask();
        await Task.Delay(TimeSpan.FromSeconds(8));
        var entries = drill.Leader.Groups[1].Commit;
        await Task.Delay(TimeSpan.FromSeconds(25));
        Expect.That(!waiting.IsCompleted);
        Expect.Equal(entries, drill.Leader.Groups[1].Commit);

        await drill.Session.Queues.UpdateAsync(queue.Name, static before => before with { RatePeriodMilliseconds = 1_000 });
        await Expect.WithinAsync(1, waiting);
        await (await waiting).AckAsync();
        await drill.SettleAsync();
    }

    private static bool FailsOnce(ulong offset) => offset % 10 == 3;

    private static async Task StartAndLimitAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(3);
        await drill.Session.Queues.OpenAsync("handled");
        await drill.Session.Queues.UpdateAsync("handled", static _ => s_limits);
    }

    private static async Task DisturbAsync(Drill drill)
    {
        var node = drill.PickVoter();
        switch (drill.Pick("kill", "partition", "rollout"))
        {
            case "kill":
                node.Host.Kill();
                await Task.Delay(drill.Pick(0, 3_000));
                node.Host.Start();
                break;
            case "partition":
                drill.Isolate(node);
                await Task.Delay(3_000);
                drill.Cluster.Heal();
                break;
            default:
                foreach (var member in drill.Nodes)
                {
                    await member.RestartAsync();
                    await drill.SettleAsync();
                }

                break;
        }

        await drill.SettleAsync();
    }

    /// <summary>Asks for more messages than any limit allows, and records when each lease has started.</summary>
    private static async Task LeaseAsync(MessageQueue queue, List<ulong> starts, CancellationToken stop)
    {
        using var source = new LeaseSource(queue, s_visibility);
        try
        {
            while (true)
            {
                var batch = await source.LeaseAsync(count: 100, LeaseSharing.Idle, rides: false, stop);
                Expect.That(batch.Messages.Count <= s_limits.ConcurrencyMax);
                starts.AddRange(batch.Messages.Select(static message => message.Deadline - (ulong)s_visibility.TotalMilliseconds));
                foreach (var lease in batch.Messages.ConvertAll(message => source.Keep(message)))
                {
                    var fails = FailsOnce(lease.Offset) && lease.Attempts == 1;
                    await (fails ? lease.NackAsync(default, CancellationToken.None) : lease.AckAsync(CancellationToken.None));
                }

                await RestAsync();
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // All messages are acked.
        }

        async Task RestAsync()
        {
            try
            {
                await queue.RestAsync(stop);
            }
            catch (WetwareException failure) when (failure.IsTransient)
            {
                // The next lease waits for the end of the outage.
            }
        }
    }
}
