using System.CommandLine;
using System.Diagnostics;
using System.Text;
using Wetware.Client;
using Wetware.Fuzz.Processes;
using Wetware.Tooling;

namespace Wetware.Bench.Wasm;

/// <summary>
/// <c>bench singleton</c>: a singleton is a program of which a lock lets only one instance run in the cluster. This measures the time from
/// the kill of its node until a client has a message from the next instance. It fails if that exceeds the lock's time to live plus two
/// seconds, or if a message follows one with a higher fencing token.
/// </summary>
internal static class SingletonBench
{
    private const string Name = "singleton";
    private const int MarginSeconds = 2;

    public static Command Command()
    {
        var kills = new CountOption("--kills", 8, "How often the node is killed. Every second time, it is also the leader.", min: 1);
        var seconds = new CountOption("--ttl", 5, "Seconds that the lock lives.", min: 1);
        var command = new Command(Name, "The failover of a detached singleton, on three 'ww start' processes.") { kills, seconds };
        command.SetAction((parsed, stop) => RunAsync(parsed.GetValue(kills), parsed.GetValue(seconds), stop));
        return command;
    }

    private static async Task<int> RunAsync(int kills, int seconds, CancellationToken stop)
    {
        using var cluster = new Cluster([], hasSmallDisks: false, hasLan: false);
        for (var i = 0; i < 3; i++)
        {
            cluster.Add();
            await cluster.SettledAsync(stop);
        }

        await using var client = await WetwareClient.ConnectAsync(cluster.Addresses, WetwareClientOptions.Default, stop);
        var beats = await client.Session.Queues.OpenAsync("beats", default, stop);
        using var module = new MemoryStream();
        await typeof(SingletonBench).Assembly.GetManifestResourceStream("service.wasm")!.CopyToAsync(module, stop);
        var spec = new ProgramSpec(Name)
        {
            Count = 1,
            LockTimeToLive = TimeSpan.FromSeconds(seconds),
            Arguments = ["beat"],
            Grants = ["queues"],
        };
        await client.Session.Programs.StartAsync(spec, module.ToArray(), stop);
        await AwaitSuccessorAsync(beats, 0, seconds, stop);

        var times = new List<(bool IsLeader, double Seconds)>();
        for (var i = 0; i < kills; i++)
        {
            var views = await cluster.SettledAsync(stop);
            var instance = (await client.Session.Programs.WhenStartedAsync(Name, stop)).Instances[0];
            var victim = Array.FindIndex(views, view =>
                view.Node.ToString().StartsWith(Core.NodeName.Of(instance.Node), StringComparison.Ordinal)
            );
            await client.Session.Members.TransferAsync(views[(victim + (i % 2)) % 3].Node, TimeSpan.FromSeconds(30), stop);

            // The kills fall on different moments between two renewals of the lock.
            await Task.Delay(spec.LockTimeToLive * Random.Shared.NextDouble() / 4, stop);
            var clock = Stopwatch.StartNew();
            cluster.Hosts[victim].Kill();
            await AwaitSuccessorAsync(beats, instance.FencingToken, seconds, stop);
            times.Add((i % 2 == 0, clock.Elapsed.TotalSeconds));
            cluster.Start(cluster.Hosts[victim]);
        }

        Console.WriteLine("| killed node | time to live | kills | runs again, median | slowest |\n| --- | --- | --- | --- | --- |");
        foreach (var some in times.GroupBy(static one => one.IsLeader, static one => one.Seconds))
        {
            var sorted = some.Order().ToArray();
            Console.WriteLine(
                FormattableString.Invariant(
                    $"| {(some.Key ? "leader" : "follower")} | {seconds} s | {sorted.Length} | {sorted[sorted.Length / 2]:0.0} s | {sorted[^1]:0.0} s |"
                )
            );
        }

        // A run with a single kill is a smoke run, which does not enforce the time limit.
        return kills == 1 || times.TrueForAll(one => one.Seconds <= seconds + MarginSeconds) ? 0 : 1;
    }

    private static async Task AwaitSuccessorAsync(MessageQueue beats, ulong token, int seconds, CancellationToken stop)
    {
        for (var clock = Stopwatch.StartNew(); clock.Elapsed.TotalSeconds < seconds + 60; await Task.Delay(50, stop))
        {
            var tokens = await beats
                .ScanAsync(cancellationToken: stop)
                .Select(static one => ulong.Parse(Encoding.UTF8.GetString(one.Payload.Span).Split(' ')[0]))
                .ToListAsync(stop);
            if (!tokens.SequenceEqual(tokens.Order()))
            {
                throw new ProcessFailure($"the singleton ran twice: its tokens are {string.Join(' ', tokens)}");
            }

            if (tokens.LastOrDefault() > token)
            {
                return;
            }
        }

        throw new ProcessFailure("the singleton does not run");
    }
}
