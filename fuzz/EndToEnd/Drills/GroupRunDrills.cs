using Wetware.Client;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>The backlogs of message groups, which consumers lease in runs.</summary>
internal static class GroupRunDrills
{
    private const int Groups = 3;
    private const int Messages = 1_500;

    /// <summary>
    /// Handlers fail, postpone and commit transactions, a message kills each consumer that gets it, and the leader dies. No group ever has
    /// two messages in progress, skips one, or goes back behind a committed one. Only the poison message dies.
    /// </summary>
    public static async Task GroupRunsAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(3);
        var queue = await drill.Session.Queues.OpenAsync("tenants", new(AttemptsMax: 4));
        await Task.WhenAll(
            Enumerable.Range(0, Messages).Select(i => queue.PublishAsync(new byte[1], new() { Group = $"{i % Groups}" }).AsTask())
        );
        var poison = drill.Pick(700, 851, 1_002);
        var leaderDiesAt = drill.Pick(200, 450, 1_300);

        // For each group, by the place of a message in it: the next one that has never succeeded, and the first that may still come.
        var frontier = new int[Groups];
        var floor = new int[Groups];
        var runner = new int?[Groups];
        var poisoned = new Queue<int>();
        List<string> faults = [];
        var workers = Enumerable
            .Range(0, 2)
            .Select(number => drill.Cluster.StartHost($"worker{number}", (_, stop) => WorkAsync(number, stop)))
            .ToList();
        await Expect.WithinAsync(240, SuperviseAsync());

        Violation.Unless(faults.Count == 0, string.Join("; ", faults.Take(3)));
        Expect.Same([(ulong)poison], await queue.ScanAsync().Select(static dead => dead.Offset).ToListAsync());
        Expect.That(frontier.All(static next => next == Messages / Groups));
        await Task.WhenAll(workers.Select(static worker => worker.StopAsync()));

        async Task SuperviseAsync()
        {
            var hasKilled = false;
            for (var turn = 1; turn % 100 != 0 || await queue.StatsAsync() is not { Ready: 0, Leased: 0, Waiting: 0, Delayed: 0 }; turn++)
            {
                await Task.Delay(2);
                while (poisoned.TryDequeue(out var number))
                {
                    workers[number].Kill();
                    runner.AsSpan().Replace(number, null);
                    workers[number].Start();
                }

                if (!hasKilled && frontier.Sum() >= leaderDiesAt)
                {
                    hasKilled = true;
                    var leader = drill.Leader;
                    leader.Host.Kill();
                    leader.Host.Start();
                }
            }
        }

        async Task WorkAsync(int number, CancellationToken stop)
        {
            await using var client = await drill.ConnectAsync(drill.Pick(drill.Nodes));
            var own = await client.Session.Queues.FindAsync(queue.Name, stop);
            var options = new HandlerOptions
            {
                Concurrency = 4,
                Visibility = TimeSpan.FromSeconds(10),
                RetryDelay = TimeSpan.Zero,
                OnError = static _ => { },
            };
            await own.ProcessAsync((message, lost) => HandleAsync(number, client.Session, message, lost), options, stop);
        }

        async ValueTask HandleAsync(int number, WetwareSession session, QueueMessage message, CancellationToken lost)
        {
            var (place, group) = Math.DivRem((int)message.Offset, Groups);
            var next = (frontier[group] * Groups) + group == poison ? frontier[group] + 1 : frontier[group];
            if (runner[group] is not null || place > next || place < floor[group])
            {
                faults.Add($"message {message.Offset} starts at place {place}, outside {floor[group]} to {next}, or beside another one");
            }

            runner[group] = number;
            if (message.Offset == (ulong)poison)
            {
                poisoned.Enqueue(number);
                await Task.Delay(Timeout.Infinite, lost);
            }

            await Task.Yield();
            runner[group] = null;
            if (message.Deliveries == 1 && place % 97 == 96)
            {
                throw new IOException("down");
            }

            if (message.Deliveries == 1 && place % 211 == 210)
            {
                await message.Lease.PostponeAsync(TimeSpan.Zero, lost);
                return;
            }

            frontier[group] = Math.Max(frontier[group], place + 1);
            if (place % 61 == 60)
            {
                await session.Queues.Transaction().Ack(message.Lease).Put($"tenant/{group}", new byte[1]).CommitAsync(lost);
                floor[group] = Math.Max(floor[group], place + 1);
            }
        }
    }
}
