using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>Checks that no ordinary way through a backlog waits for a commit or a round trip for each item.</summary>
internal static class ItemCosts
{
    private const int Items = 2_000;

    /// <summary>A window opens in about ten leases, each 128 acks can take an entry, and so can the end of each run.</summary>
    private const double EntriesMax = 0.05;

    /// <summary>Sixteen handlers that wait for a commit share its entry. A lease for them can take a second one.</summary>
    private const double WaitingEntriesMax = 0.15;

    /// <summary>The client sends about one packet for each entry, and some for its polls.</summary>
    private const double PacketsPerEntryMax = 1.4;

    public static async Task RequireAsync(Drill drill)
    {
        string?[] none = [null];
        await DrainAsync(drill, "a loop", default, none, LoopAsync);
        await DrainAsync(drill, "a loop over one group", default, ["one"], LoopAsync);
        await DrainAsync(drill, "a handler of one group", default, ["one"], HandleAsync);
        await DrainAsync(drill, "a handler of 16 groups", default, [.. Enumerable.Range(0, 16).Select(static i => $"{i}")], HandleAsync);
        await DrainAsync(drill, "a busy group among other messages", default, ["busy", null, null, null], HandleAsync);
        await DrainAsync(drill, "a distant RateMax", new() { RateMax = 1_000_000 }, none, HandleAsync);
        await DrainAsync(drill, "a distant ConcurrencyMax", new() { ConcurrencyMax = 10_000 }, none, HandleAsync);
        await DrainAsync(drill, "the lowest distant ConcurrencyMax", new() { ConcurrencyMax = 64 }, none, HandleAsync, WaitingEntriesMax);
        await DrainAsync(drill, "a near ConcurrencyMax", new() { ConcurrencyMax = 20 }, none, HandleAsync, WaitingEntriesMax);
        await DrainAsync(drill, "a handler with a transaction", default, none, queue => HandleAsync(queue, CommitAsync), WaitingEntriesMax);

        using var channel = await drill.Session.Channels.MakeAsync(Items);
        var values = Enumerable.Range(0, Items).Select(BitConverter.GetBytes).ToArray();
        await CountAsync(drill, "a value through a channel", EntriesMax, async () =>
        {
            Expect.Equal(Items, await channel.SendLeadingAsync(values, default));
            for (var next = 0; next < Items; )
            {
                foreach (var item in await channel.ReceiveSomeAsync(Items, default))
                {
                    Expect.Equal(next++, BitConverter.ToInt32(item.Data.Span));
                }
            }
        });

        async ValueTask CommitAsync(QueueMessage message) =>
            await drill.Session.Queues.Transaction().Ack(message.Lease).Put("total", new byte[1]).CommitAsync();
    }

    private static async Task DrainAsync(
        Drill drill,
        string what,
        QueueOptions options,
        string?[] groups,
        Func<MessageQueue, Task> drain,
        double entriesMax = EntriesMax
    )
    {
        var queue = await drill.Session.Queues.OpenAsync("backlog", options);
        foreach (var group in groups)
        {
            await queue.PublishBatchAsync(new ReadOnlyMemory<byte>[Items / groups.Length], options: new() { Group = group });
        }

        await CountAsync(drill, $"a message of {what}", entriesMax, () => drain(queue));
        Expect.Equal((ulong)Items, (await queue.StatsAsync()).Acked);
        await drill.Session.Queues.DeleteAsync(queue.Name);
    }

    private static async Task CountAsync(Drill drill, string what, double entriesMax, Func<Task> work)
    {
        var client = drill.Cluster.Self.Computer;
        var before = drill.Leader.Groups[0].Commit.Value;
        client.Counts = default;
        await work();
        CostDrills.Require(drill, $"entries for {what}", (drill.Leader.Groups[0].Commit.Value - before) / (double)Items, entriesMax);
        CostDrills.Require(
            drill,
            $"packets of the client for {what}",
            client.Counts.Sends / (double)Items,
            PacketsPerEntryMax * entriesMax
        );
    }

    private static async Task LoopAsync(MessageQueue queue)
    {
        await foreach (var lease in queue.ConsumeAsync().Take(Items))
        {
            lease.Complete();
        }
    }

    private static Task HandleAsync(MessageQueue queue) => HandleAsync(queue, static _ => default);

    private static async Task HandleAsync(MessageQueue queue, Func<QueueMessage, ValueTask> work)
    {
        using var stop = new CancellationTokenSource();
        var handled = 0;
        await queue.ProcessAsync(CountedAsync, new() { Concurrency = 16 }, stop.Token);

        async ValueTask CountedAsync(QueueMessage message, CancellationToken lost)
        {
            await work(message);
            if (++handled == Items)
            {
                await stop.CancelAsync();
            }
        }
    }
}
