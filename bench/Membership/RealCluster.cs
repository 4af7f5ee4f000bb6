using System.Diagnostics;
using System.Globalization;
using Wetware.Core;

namespace Wetware.Bench.Membership;

/// <summary>
/// Runs nodes as processes on loopback with real sockets. Measures how long it takes until each node knows all others, whether a node is
/// wrongly declared dead while the cluster is idle, and how long it takes until all nodes notice that one was killed or has left. Fails if
/// a node does not learn of all others, or if a running node is declared dead.
/// </summary>
internal static class RealCluster
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(150);

    public static async Task<int> RunAsync(int count, int atOnce, TimeSpan quiet, ulong seed)
    {
        var prng = new Prng(seed);
        Console.WriteLine($"\n{count} nodes as processes on loopback, seed {seed}");
        Console.WriteLine("| what | measured |");
        Console.WriteLine("| --- | --- |");
        var folder = Directory.CreateTempSubdirectory("ww-real-").FullName;
        var nodes = new List<WatchedNode>();
        using var limit = new CancellationTokenSource(s_patience + quiet);
        try
        {
            await StartAsync(nodes, count, atOnce, folder, limit.Token);
            await WaitQuietAsync(nodes, quiet, limit.Token);
            var killed = Take(nodes, ref prng);
            await GoneAsync("one killed with SIGKILL, until all know, median / worst", nodes, killed, killed.Process.Kill, limit.Token);
            var leaver = Take(nodes, ref prng);
            await GoneAsync("one stopped, until all know, median / worst", nodes, leaver, leaver.Process.End, limit.Token);
            await RejoinAsync(nodes, killed, folder, limit.Token);
            return FalseDeaths(nodes, [killed.Peer, leaver.Peer]);
        }
        catch (OperationCanceledException)
        {
            Console.WriteLine($"waited {(s_patience + quiet).TotalSeconds} s without success");
            return 1;
        }
        finally
        {
            nodes.ForEach(node => node.Dispose());
            Directory.Delete(folder, recursive: true);
        }
    }

    private static async Task StartAsync(List<WatchedNode> nodes, int count, int atOnce, string folder, CancellationToken cancellationToken)
    {
        var first = Launch(nodes, folder, 0, []);
        await first.BeginAsync(cancellationToken);
        var started = Stopwatch.GetTimestamp();
        foreach (var wave in Enumerable.Range(1, count - 1).Chunk(atOnce))
        {
            await Task.WhenAll(
                wave.Select(i => Launch(nodes, folder, i, [first.Address])).ToArray().Select(node => node.BeginAsync(cancellationToken))
            );
        }

        var up = Stopwatch.GetTimestamp();
        var full = await Task.WhenAll(nodes.Select(node => node.WhenFullAsync(count, cancellationToken)));
        Row($"{count - 1} others started, {atOnce} at a time, until the last is up", Seconds(started, up));
        Row("after that, until all views are complete", Seconds(up, full.Max()));
    }

    private static async Task WaitQuietAsync(List<WatchedNode> nodes, TimeSpan quiet, CancellationToken cancellationToken)
    {
        var before = nodes.Select(node => node.Process.Usage.Processor).ToArray();
        await Task.Delay(quiet, cancellationToken);
        var used = nodes.Select((node, i) => (node.Process.Usage.Processor - before[i]).TotalSeconds).Order().ToArray();
        var memory = nodes.Select(node => node.Process.Usage.ResidentBytes / 1e6).Order().ToArray();
        Row($"false deaths in {quiet.TotalSeconds:0} s", nodes.Sum(node => node.Left().Count).ToString(CultureInfo.InvariantCulture));
        Row(
            "share of one processor per node meanwhile, median / worst",
            Pair(used[used.Length / 2] / quiet.TotalSeconds * 100, used[^1] / quiet.TotalSeconds * 100, "%")
        );
        Row("resident memory per node, median / worst", Pair(memory[memory.Length / 2], memory[^1], "MB"));
    }

    private static async Task GoneAsync(
        string what,
        List<WatchedNode> nodes,
        WatchedNode gone,
        Action go,
        CancellationToken cancellationToken
    )
    {
        var at = Stopwatch.GetTimestamp();
        go();
        var known = await Task.WhenAll(nodes.Select(node => node.WhenLeftAsync(gone.Peer, cancellationToken)));
        Array.Sort(known);
        Row(what, Pair((known[known.Length / 2] - at) / (double)Stopwatch.Frequency, (known[^1] - at) / (double)Stopwatch.Frequency, "s"));
    }

    private static async Task RejoinAsync(List<WatchedNode> nodes, WatchedNode killed, string folder, CancellationToken cancellationToken)
    {
        var others = nodes.ToArray();
        var again = Launch(nodes, folder, killed.Number, [others[0].Address]);
        await again.BeginAsync(cancellationToken);
        var up = Stopwatch.GetTimestamp();
        Invariant.Check(again.Peer == killed.Peer);
        var full = await Task.WhenAll(nodes.Select(node => node.WhenFullAsync(nodes.Count, cancellationToken)));
        Row("the killed one started again, until it knows all and all know it", Seconds(up, full.Max()));
    }

    private static int FalseDeaths(List<WatchedNode> nodes, string[] expected)
    {
        var deaths = nodes.SelectMany(node => node.Left()).Where(peer => !expected.Contains(peer)).ToArray();
        Row("false deaths in all", deaths.Length.ToString(CultureInfo.InvariantCulture));
        return deaths.Length == 0 ? 0 : 1;
    }

    private static WatchedNode Launch(List<WatchedNode> nodes, string folder, int number, string[] join)
    {
        var node = new WatchedNode(
            number,
            new Child(["membership", "real-node", Path.Combine(folder, $"{number}"), .. join], isOneOfMany: true)
        );
        nodes.Add(node);
        return node;
    }

    /// <summary>Takes a random node except the first one, whose address the others use.</summary>
    private static WatchedNode Take(List<WatchedNode> nodes, ref Prng prng)
    {
        var at = prng.Between(1, nodes.Count - 1);
        var node = nodes[at];
        nodes.RemoveAt(at);
        return node;
    }

    private static void Row(string what, string measured) => Console.WriteLine($"| {what} | {measured} |");

    private static string Seconds(long from, long to) =>
        string.Create(CultureInfo.InvariantCulture, $"{Math.Max(0, to - from) / (double)Stopwatch.Frequency:0.00} s");

    private static string Pair(double median, double worst, string unit) =>
        string.Create(CultureInfo.InvariantCulture, $"{median:0.00} / {worst:0.00} {unit}");
}
