using System.CommandLine;
using System.Diagnostics;
using Wetware.Bench.Reports;
using Wetware.Bench.Start;
using Wetware.Host;
using Wetware.Measuring.Reports;
using Wetware.Tooling;

namespace Wetware.Bench.StateMachines;

/// <summary>Commands with new idempotency keys for a machine on one node, and then a restart, after which no key may be new.</summary>
internal static class RecordBench
{
    private const string Name = "count";
    private const int Callers = 2_000;
    private const int Stages = 10;
    private const int Repeats = 20_000;

    public static Command Command()
    {
        var keys = new CountOption("--keys", 20_000_000, "The number of keys.", min: Repeats);
        var command = new Command("records", "A machine's rate and memory while its idempotency keys grow.") { keys };
        return command.WithReport((parsed, stop) => RunAsync(parsed.GetValue(keys) / Stages, stop));
    }

    private static async Task RunAsync(int stageKeys, CancellationToken stop)
    {
        using var folder = new TemporaryFolder();
        var data = folder.Take();
        var options = WetwareOptions.Default with
        {
            DataFolder = data,
            Listen = ["/ip4/127.0.0.1/tcp/0"],
            FoundAfter = TimeSpan.Zero,
            Machines = [new(Name, static () => new WetwareMember.Counter())],
        };
        var keys = Stages * stageKeys;
        List<string[]> rows = [];
        await using (var node = await WetwareNode.StartAsync(options, cancellationToken: stop))
        {
            await RequireCountAsync(node, 0, stop);
            for (var first = 0; first < keys; first += stageKeys)
            {
                var rate = await SendAsync(node, first, stageKeys, step: 1, stop);
                var parts = new DirectoryInfo(Path.Combine(data, "log")).GetFiles("*.part").Sum(static file => file.Length);
                rows.Add([
                    Spread.Format(first + stageKeys),
                    Spread.Format(rate, "/s"),
                    $"{GC.GetTotalMemory(forceFullCollection: true) >> 20} MiB",
                    $"{parts >> 20} MiB",
                ]);
            }
        }

        Console.WriteLine(
            $"One node with the default options, {Callers} callers in its process, and replies of 8 bytes. There is no warm-up.\n"
        );
        Table.Print(["live keys", "commands", "live heap of the process", "records on disk"], rows);
        var started = Stopwatch.GetTimestamp();
        await using var again = await WetwareNode.StartAsync(options, cancellationToken: stop);
        await RequireCountAsync(again, keys, stop);
        var restart = Stopwatch.GetElapsedTime(started);
        var repeats = await SendAsync(again, 0, Repeats, keys / Repeats, stop);
        await RequireCountAsync(again, keys, stop);
        Console.WriteLine(
            $"A restart took {Spread.Format(restart.TotalSeconds, " s")}. Then {Repeats} repeats ran at {Spread.Format(repeats, "/s")}, and none was applied."
        );
    }

    /// <returns>The commands per second.</returns>
    private static async Task<double> SendAsync(WetwareNode node, int first, int count, int step, CancellationToken stop)
    {
        var machine = node.Session.Machines.Get(Name);
        var started = Stopwatch.GetTimestamp();
        await Task.WhenAll(Enumerable.Range(0, Callers).Select(CallAsync));
        return count / Stopwatch.GetElapsedTime(started).TotalSeconds;

        async Task CallAsync(int caller)
        {
            for (var i = caller; i < count; i += Callers)
            {
                await machine.ExecuteAsync("order"u8, idempotencyKey: $"order-{first + (i * step)}", stop);
            }
        }
    }

    private static async Task RequireCountAsync(WetwareNode node, long expected, CancellationToken stop)
    {
        var count = BitConverter.ToInt64(await node.Session.Machines.Get(Name).QueryAsync([], stop));
        if (count != expected)
        {
            throw new InvalidDataException($"the machine has applied {count} commands for {expected} keys");
        }
    }
}
