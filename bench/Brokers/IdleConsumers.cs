using System.Diagnostics;
using System.Threading.Channels;
using Wetware.Client;

namespace Wetware.Bench.Brokers;

/// <summary>What consumers cost while they wait, and how soon one of them gets a message.</summary>
internal static class IdleConsumers
{
    public const string Name = "1,000 idle consumers of 10 clients";

    private const int Messages = 3_000;

    /// <summary>How long the idle cost is measured. Each consumer renews its wait for a message at least once in this time.</summary>
    private static readonly TimeSpan s_rest = TimeSpan.FromSeconds(60);

    public static async Task RunAsync(WwBroker broker, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var clients = await Task.WhenAll(
            Enumerable
                .Range(0, 10)
                .Select(i => WetwareClient.ConnectAsync([broker.Addresses[i % 3]], WetwareClientOptions.Default, stop.Token))
        );
        var queues = await Task.WhenAll(clients.Select(client => client.Session.Queues.OpenAsync("idle", default, stop.Token)));
        var (arrivals, times) = (Channel.CreateUnbounded<long>(), new List<(double Sent, double Stored)>());
        var consumers = Task.WhenAll(Enumerable.Range(0, 1_000).Select(i => ConsumeAsync(queues[i % queues.Length])));
        while (times.Count < Messages)
        {
            var sent = Stopwatch.GetTimestamp();
            await queues[times.Count % queues.Length].PublishPooledAsync(new byte[256], default, stop.Token);
            var (stored, leased) = (Stopwatch.GetTimestamp(), await arrivals.Reader.ReadAsync(stop.Token));
            times.Add(
                (Stopwatch.GetElapsedTime(sent, leased).TotalMilliseconds, Stopwatch.GetElapsedTime(stored, leased).TotalMilliseconds)
            );
        }

        await Task.Delay(s_rest / 3, stop.Token);
        var before = await AppliedAsync();
        var (with, entries) = (await ShareAsync(s_rest), await AppliedAsync() - before);
        await stop.CancelAsync();
        await consumers.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAll(clients.Select(static client => client.DisposeAsync().AsTask()));
        await Task.Delay(s_rest / 10, cancellationToken);
        var without = await ShareAsync(s_rest / 3);
        Console.WriteLine($"{Name}: {entries} log entries; a node takes {with:0.0} % of a core, and {without:0.0} % without them");
        Console.WriteLine(
            $"one has its lease {Median(static time => time.Stored):0.0} ms after a publish has returned, "
                + $"{Median(static time => time.Sent):0.0} ms after it was called (medians)"
        );

        double Median(Func<(double Sent, double Stored), double> part) => times.Select(part).Order().ElementAt(Messages / 2);

        async Task<ulong> AppliedAsync() => (await clients[0].Session.StatusAsync(cancellationToken))[0].Applied.Value;

        async Task<double> ShareAsync(TimeSpan time)
        {
            var used = broker.Servers.Processor;
            await Task.Delay(time, cancellationToken);
            return 100 * (broker.Servers.Processor - used) / time / 3;
        }

        async Task ConsumeAsync(MessageQueue queue)
        {
            await foreach (var lease in queue.ConsumeAsync(null, stop.Token))
            {
                var leased = Stopwatch.GetTimestamp();
                await lease.AckPooledAsync(stop.Token);
                arrivals.Writer.TryWrite(leased);
            }
        }
    }
}
