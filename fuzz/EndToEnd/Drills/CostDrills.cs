using Wetware.Client;
using Wetware.Testing.Deterministic.Os;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>What a publish costs three nodes and their client, in counts that do not depend on the hardware.</summary>
internal static class CostDrills
{
    private const int Nodes = 3;
    private const int Batches = 200;

    /// <summary>A batch takes one sync on each node and two packets on each link. Its payloads reach each disk once.</summary>
    public static async Task BatchCostAsync(Drill drill)
    {
        // Add the nodes before StartAsync, which may lower SnapshotEntries. Frequent snapshots would distort the counts.
        while (drill.Nodes.Count < Nodes)
        {
            await drill.AddAsync();
        }

        await drill.StartAsync(Nodes);
        await drill.ReconnectAsync(drill.Leader);
        var queue = await drill.Session.Queues.OpenAsync("counted");

        // For five seconds after a query, a follower is told of each commit at once.
        await Task.Delay(6_000);

        var single = await MeasureAsync(drill, queue, messages: 1, bytes: 256);
        Require(drill, "syncs for a batch and node", single.Syncs / (double)(Batches * Nodes), 1.1);
        Require(drill, "packets for a batch", single.Sends / (double)Batches, 6.8);

        var small = await MeasureAsync(drill, queue, messages: 256, bytes: 256);
        Require(drill, "bytes sent for a byte of 256 and a node", small.BytesSent / (Batches * 256 * 256.0 * Nodes), 1.06);
        Require(drill, "bytes written for a byte of 256 and a node", small.BytesWritten / (Batches * 256 * 256.0 * Nodes), 1.2);

        var large = await MeasureAsync(drill, queue, messages: 16, bytes: 10_240);
        Require(drill, "bytes written for a byte of 10 KB and a node", large.BytesWritten / (Batches * 16 * 10_240.0 * Nodes), 1.2);

        // The client copies a payload three times. Each node copies it to its log and to its queue, and the leader also to the entry and
        // to the request for each follower. That makes twelve. A very low count means that the simulator does not see the copies.
        var copies = large.BytesCopied / (Batches * 16 * 10_240.0);
        Violation.Unless(copies > Nodes, "the copies were not counted");
        Require(drill, "copies of a message of 10 KB", copies, 12.6);
        await queue.PurgeAsync();
    }

    private static async Task<IoCounts> MeasureAsync(Drill drill, MessageQueue queue, int messages, int bytes)
    {
        var batch = new ReadOnlyMemory<byte>[messages];
        Array.Fill(batch, new byte[bytes]);
        var computers = drill.Nodes.Select(static node => node.Host.Computer).Append(drill.Cluster.Self.Computer).ToList();

        // The log and the leader adapt to the load during the first batches.
        await PublishAsync(Batches / 2);
        computers.ForEach(static computer => computer.Counts = default);
        await PublishAsync(Batches);
        return computers.Aggregate(default(IoCounts), static (sum, computer) => sum + computer.Counts);

        async Task PublishAsync(int batches)
        {
            for (var i = 0; i < batches; i++)
            {
                await queue.PublishBatchAsync(batch);
            }
        }
    }

    public static void Require(Drill drill, string what, double count, double limit)
    {
        var text = FormattableString.Invariant($"{count:0.000} {what}; the limit is {limit:0.###}");
        drill.Cluster.Log(text);
        Violation.Unless(count <= limit, text);
    }
}
