using Wetware.Client;
using Wetware.Fuzz.EndToEnd.Drills.Serializability;
using Wetware.Linearizability;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>Transactions over several keys and queues, with watches and readers, while nodes are killed, paused and cut off.</summary>
internal static class TransactionDrills
{
    private const int Faults = 4;

    /// <summary>The history is strictly serializable, and each watch and reader sees all of it, once and in order.</summary>
    public static async Task TransactionsAsync(Drill drill)
    {
        await drill.StartAsync(3);
        var journal = await drill.Session.Queues.OpenAsync("journal");
        MessageQueue[] lanes = [await drill.Session.Queues.OpenAsync("even"), await drill.Session.Queues.OpenAsync("odd")];
        var writers = new Transactions(drill.Session, journal, lanes);
        var observers = new Observers(drill.Session, journal);
        using var writing = new CancellationTokenSource();
        var clients = Enumerable.Range(0, 3).Select(client => writers.RunAsync(client, drill.Random.Fork(), writing.Token)).ToArray();
        for (var fault = 0; fault < Faults; fault++)
        {
            await Task.Delay(300);
            await StrikeAsync(drill, drill.Random.Chance(0.7) ? drill.Leader : drill.Pick(drill.Nodes));
        }

        await writing.CancelAsync();
        await Task.WhenAll(clients);
        var result = await writers.EndAsync();
        Violation.Unless(result.Verdict == Verdict.Linearizable, $"the transactions are not strictly serializable: {result}");
        var order = await journal.ScanAsync().Select(static message => Transaction.Decode(message.Payload)).ToArrayAsync();
        Expect.That(order.Length > Faults);
        var trouble = await observers.FindFaultAsync(order);
        Violation.Unless(trouble is null, $"{trouble}");
        await drill.SettleAsync();
    }

    private static async Task StrikeAsync(Drill drill, DrillNode node)
    {
        drill.Pick<Action>(() => drill.Isolate(node), () => node.Host.Pause(), () => node.Host.Kill())();
        await Expect.UntilAsync(Drill.Failover, () => drill.Besides(node).Exists(static other => other.Leads));
        await Task.Delay(300);
        drill.Cluster.Heal();
        if (!node.Host.IsRunning)
        {
            node.Host.Start();
        }

        await Expect.UntilAsync(Drill.Failover, node.IsReadyAsync);
        await Expect.UntilAsync(Drill.Failover, () => drill.Nodes.Count(static one => one.Leads) == 1);
    }
}
