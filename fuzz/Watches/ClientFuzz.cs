using System.CommandLine;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host;
using Wetware.Linearizability;
using Wetware.Testing;
using Wetware.Tooling;

namespace Wetware.Fuzz.Watches;

/// <summary>
/// Transactions over several keys and queues, watches and readers, on a test cluster whose nodes are killed, paused and cut off.
/// Snapshots are frequent, so logs are compacted and nodes restart from snapshots.
/// </summary>
internal static class ClientFuzz
{
    public static Command Command()
    {
        var (seed, faults) = (new SeedOption(), new CountOption("--faults", 30, "The number of faults.", min: 1));
        var command = new Command("clients", "Transactions, watches and readers on real nodes with faults.") { seed, faults };
        command.SetAction((parsed, _) => RunAsync(seed.Of(parsed), parsed.GetValue(faults)));
        return command;
    }

    private static async Task<int> RunAsync(ulong seed, int faults)
    {
        Console.WriteLine($"fuzz clients --seed {seed} --faults {faults}");
        await using var cluster = await TestCluster.StartAsync(3, static (options, _) => options with { SnapshotEntries = 40 });
        var (random, journal) = (new Prng(seed), await cluster.Session.Queues.OpenAsync("journal"));
        MessageQueue[] lanes = [await cluster.Session.Queues.OpenAsync("even"), await cluster.Session.Queues.OpenAsync("odd")];
        var (writers, observers) = (new Transactions(cluster.Session, journal, lanes), new Observers(cluster.Session, journal));
        using var writing = new CancellationTokenSource();
        var clients = Enumerable.Range(0, 3).Select(client => writers.RunAsync(client, random.Fork(), writing.Token)).ToArray();
        for (var fault = 0; fault < faults; fault++)
        {
            await Task.Delay(500);
            await StrikeAsync(
                cluster,
                (seed + (ulong)fault) % 3,
                random.Chance(0.7) ? await cluster.GetLeaderAsync() : cluster.Nodes[random.Between(0, 2)]
            );
        }

        await writing.CancelAsync();
        await Task.WhenAll(clients);
        var result = await writers.EndAsync();
        var order = await journal.ScanAsync().Select(static message => Transaction.Decode(message.Payload)).ToArrayAsync();
        var trouble = await observers.FindFaultAsync(order);
        Console.WriteLine($"{order.Length} transactions; {result}\nwatches and readers: {trouble ?? "complete and in order"}");
        return result.Verdict == Verdict.Linearizable && trouble is null ? 0 : 1;
    }

    private static async Task StrikeAsync(TestCluster cluster, ulong kind, WetwareNode node)
    {
        cluster.Partition(kind == 0 ? [node] : []);
        await (
            kind switch
            {
                1 => cluster.PauseAsync(node),
                2 => cluster.KillAsync(node),
                _ => Task.CompletedTask,
            }
        );
        await cluster.GetLeaderAsync();
        await Task.Delay(500);
        cluster.Heal();
        await (kind == 2 ? cluster.RestartAsync(node) : Task.CompletedTask);
    }
}
