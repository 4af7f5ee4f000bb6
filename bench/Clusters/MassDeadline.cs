using System.Diagnostics;
using System.Globalization;
using Wetware.Bench.Start;
using Wetware.Client;
using Wetware.Fuzz.Processes;

namespace Wetware.Bench.Clusters;

/// <summary>One client's items reach their deadline, while another client publishes at a fixed rate.</summary>
/// <param name="cluster">The cluster, which is empty.</param>
/// <param name="kind">What happens at the deadline.</param>
/// <param name="items">The number of messages or keys.</param>
internal sealed class MassDeadline(Cluster cluster, MassDeadline.Kind kind, int items)
{
    private const int Batch = 4096;
    private const int Callers = 2;
    private const double GoalMilliseconds = 100;

    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_warmUp = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(10);

    public enum Kind
    {
        /// <summary>Messages become ready at a date.</summary>
        Delays,

        /// <summary>
        /// Messages expire. A time to live counts from when the leader gets the message, so each deadline is late by the time that its
        /// batch took to arrive.
        /// </summary>
        Expiries,

        /// <summary>Keys expire. Each deadline is likewise late by the time that its batch took to arrive.</summary>
        Keys,
    }

    /// <returns>
    /// Whether the set-up ended before the deadline, no election happened, and the other client's p99 latency stayed below 100 ms.
    /// </returns>
    public async Task<bool> RunAsync(TimeSpan lead, CancellationToken cancellationToken)
    {
        await cluster.SettledAsync(cancellationToken);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(lead + s_patience);
        var stop = limit.Token;
        await using var client = await WetwareClient.ConnectAsync(cluster.Addresses, WetwareClientOptions.Default, stop);
        await using var other = await WetwareClient.ConnectAsync(cluster.Addresses, WetwareClientOptions.Default, stop);
        var queue = await client.Session.Queues.OpenAsync("mass", cancellationToken: stop);
        var otherQueue = await other.Session.Queues.OpenAsync("other", cancellationToken: stop);
        await PublishAsync(otherQueue, Task.Delay(s_warmUp, stop), stop);

        var revision = await ProbeAsync(client, stop);
        var deadline = DateTimeOffset.UtcNow + lead;
        await FillAsync(client.Session.Queues, queue, deadline, stop);
        var term = (await cluster.SettledAsync(stop)).Max(static view => view.Term.Value);
        var spare = deadline - DateTimeOffset.UtcNow;
        var before = await PublishAsync(otherQueue, Task.Delay(spare > s_poll ? spare - s_poll : TimeSpan.Zero, stop), stop);

        var done = AwaitDoneAsync(client, queue, revision, stop);
        var latencies = await PublishAsync(otherQueue, done, stop);
        var seconds = (await done - deadline).TotalSeconds;
        var elections = (await cluster.SettledAsync(stop)).Max(static view => view.Term.Value) - term;
        var level = (await cluster.AgreedAsync(stop))[0].Level;

        Row($"{kind}, {items:#,0}, level {level}: time left after the set-up (if negative, raise --lead)", $"{spare.TotalSeconds:0.0} s");
        Row($"{kind}: time until all are done", $"{seconds:0.0} s");
        Row($"{kind}: elections", $"{elections}");
        Latencies("before the deadline", before);
        Latencies("until all are done", latencies);
        return spare > TimeSpan.Zero && elections == 0 && P99(latencies) < GoalMilliseconds;
    }

    /// <summary>Publishes on a schedule, without waiting for replies. So a stall counts for every message that it delays.</summary>
    /// <returns>The milliseconds from the planned time of each message to its reply, sorted.</returns>
    private static async Task<double[]> PublishAsync(MessageQueue queue, Task until, CancellationToken stop)
    {
        var (sent, clock) = (new List<Task<double>>(), Stopwatch.StartNew());
        do
        {
            while (s_interval * sent.Count <= clock.Elapsed)
            {
                sent.Add(OneAsync(s_interval * sent.Count));
            }

            await Task.Delay(1, stop);
        } while (!until.IsCompleted);

        return [.. (await Task.WhenAll(sent)).Order()];

        async Task<double> OneAsync(TimeSpan planned)
        {
            await queue.PublishPooledAsync(new byte[100], cancellationToken: stop);
            return (clock.Elapsed - planned).TotalMilliseconds;
        }
    }

    private static Task<ulong> ProbeAsync(WetwareClient client, CancellationToken stop) =>
        client.Session.Keys.PutAsync("probe", default, cancellationToken: stop);

    private static void Row(FormattableString what, FormattableString measured) =>
        Report.Row(what.ToString(CultureInfo.InvariantCulture), measured.ToString(CultureInfo.InvariantCulture));

    private static double P99(double[] sorted) => sorted[sorted.Length * 99 / 100];

    private void Latencies(string when, double[] sorted) =>
        Row(
            $"{kind}: {sorted.Length:#,0} publishes of another client {when}, median / p99 / worst",
            $"{sorted[sorted.Length / 2]:0.0} / {P99(sorted):0.0} / {sorted[^1]:0.0} ms"
        );

    private Task FillAsync(QueueClient queues, MessageQueue queue, DateTimeOffset deadline, CancellationToken stop) =>
        Parallel.ForEachAsync(
            Enumerable.Range(0, items).Chunk(Batch),
            new ParallelOptions { MaxDegreeOfParallelism = Callers, CancellationToken = stop },
            async (numbers, cancellationToken) =>
            {
                var (transaction, payload) = (queues.Transaction(), new byte[8]);
                var left = TimeSpan.FromMilliseconds(Math.Max(1, (deadline - DateTimeOffset.UtcNow).TotalMilliseconds));
                var options = kind == Kind.Delays ? new PublishOptions { At = deadline } : new PublishOptions { TimeToLive = left };
                foreach (var number in numbers)
                {
                    _ =
                        kind == Kind.Keys
                            ? transaction.Put(string.Create(CultureInfo.InvariantCulture, $"mass/{number:D9}"), payload, left)
                            : transaction.Publish(queue, payload, options);
                }

                await transaction.CommitAsync(cancellationToken);
            }
        );

    /// <summary>Waits until all items have become ready or have expired, and returns that time.</summary>
    /// <param name="client">The owner of the items.</param>
    /// <param name="queue">Its queue.</param>
    /// <param name="revision">
    /// The revision of the keys before the set-up. Reads cannot tell whether an expired key has been removed yet. But each removal takes a
    /// revision, so the revision of a later put shows how many are gone.
    /// </param>
    /// <param name="stop">Ends the wait.</param>
    private async Task<DateTimeOffset> AwaitDoneAsync(WetwareClient client, MessageQueue queue, ulong revision, CancellationToken stop)
    {
        revision += (ulong)((items + Batch - 1) / Batch);
        for (var done = 0UL; done < (ulong)items; )
        {
            await Task.Delay(s_poll, stop);
            done = kind switch
            {
                Kind.Delays => (await queue.StatsAsync(stop)).Ready,
                Kind.Expiries => (await queue.StatsAsync(stop)).Dropped,
                _ => await ProbeAsync(client, stop) - ++revision,
            };
        }

        return DateTimeOffset.UtcNow;
    }
}
