using System.Globalization;
using Wetware.Bench.Start;
using Wetware.Client;
using Wetware.Fuzz.Processes;

namespace Wetware.Bench.Clusters;

/// <summary>
/// Fills a queue with small messages, acks them all, and compares the nodes' resident memory before the messages, with them, and
/// afterwards.
/// </summary>
internal sealed class LiveMemory(Cluster cluster)
{
    private const string Queue = "small";
    private const int Batch = 1_000;
    private const int Consumers = 4;
    private const int Megabyte = 1_000_000;

    /// <summary>How long the nodes have time to give memory back.</summary>
    private static readonly TimeSpan s_minute = TimeSpan.FromMinutes(1);

    public async Task RunAsync(int messages, CancellationToken cancellationToken)
    {
        var before = Resident();
        await using var client = await WetwareClient.ConnectAsync(cluster.Addresses, WetwareClientOptions.Default, cancellationToken);
        var queue = await client.Session.Queues.OpenAsync(Queue, cancellationToken: cancellationToken);
        for (var published = 0; published < messages; published += Batch)
        {
            var transaction = client.Session.Queues.Transaction();
            for (var i = 0; i < Batch; i++)
            {
                transaction.Publish(queue, new byte[100]);
            }

            await transaction.CommitAsync(cancellationToken);
        }

        var full = Resident();
        var left = (messages + Batch - 1) / Batch * Batch;
        using var empty = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await Task.WhenAll(Enumerable.Range(0, Consumers).Select(_ => AckAsync()));
        await Task.Delay(s_minute, cancellationToken);
        var after = Resident();
        Row("before", before);
        Row(string.Create(CultureInfo.InvariantCulture, $"with {messages:N0} messages of 100 bytes"), full);
        Row("a minute after the last of them was acked", after);
        if (after.Max() > (before.Max() + full.Max()) / 2)
        {
            throw new ProcessFailure("a node has kept most of the memory of the messages");
        }

        async Task AckAsync()
        {
            var held = new List<Lease>();
            try
            {
                await foreach (var lease in queue.ConsumeAsync(new() { Prefetch = Batch }, empty.Token))
                {
                    held.Add(lease);
                    if (held.Count == Batch / 2 || Volatile.Read(ref left) < Batch * Consumers)
                    {
                        var transaction = client.Session.Queues.Transaction();
                        held.ForEach(one => transaction.Ack(one));
                        await transaction.CommitAsync(cancellationToken);
                        if (Interlocked.Add(ref left, -held.Count) <= 0)
                        {
                            await empty.CancelAsync();
                        }

                        held.Clear();
                    }
                }
            }
            catch (OperationCanceledException) when (empty.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
            {
                // All messages are acked.
            }
        }
    }

    private double[] Resident() => [.. cluster.Hosts.Select(static host => (double)host.MemoryBytes / Megabyte)];

    private static void Row(string when, double[] measured) =>
        Report.Row(
            $"resident memory of a node {when}, median / worst",
            string.Create(CultureInfo.InvariantCulture, $"{measured.Order().ElementAt(measured.Length / 2):0} / {measured.Max():0} MB")
        );
}
