using System.Diagnostics;
using System.Globalization;

namespace Wetware.Bench.Start;

/// <summary>Starts many nodes at the same moment, with the address of a running one.</summary>
internal static class ManyAtOnce
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(150);

    /// <summary>
    /// How long the nodes are observed after all know each other. By then, any suspicion of failure raised during the start is resolved.
    /// </summary>
    private static readonly TimeSpan s_after = TimeSpan.FromSeconds(8);

    /// <returns>Whether all nodes found each other, and none was declared dead.</returns>
    public static async Task<bool> RunAsync(WwProgram program, int count, CancellationToken cancellationToken)
    {
        using var folder = new TemporaryFolder();
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(s_patience);
        var nodes = new List<WwNode>();
        try
        {
            nodes.Add(new WwNode(program, folder.Take(), null, count));
            await nodes[0].ReadyAsync(limit.Token);
            var started = Stopwatch.GetTimestamp();
            nodes.AddRange(Enumerable.Range(1, count - 1).Select(_ => new WwNode(program, folder.Take(), nodes[0].Address, count)));
            await Task.WhenAll(nodes.Skip(1).Select(node => node.ReadyAsync(limit.Token)));
            Report.Row($"{count - 1} nodes that start at once and join one, until the last is ready", Since(started));
            await Task.WhenAll(nodes.Select(node => node.FullAsync(limit.Token)));
            Report.Row($"the same, until all {count} know all", Since(started));
            await Task.Delay(s_after, limit.Token);
            var deaths = nodes.Sum(node => node.Left);
            Report.Row("live nodes that were declared dead, counted at each node", deaths.ToString(CultureInfo.InvariantCulture));
            return deaths == 0;
        }
        catch (OperationCanceledException)
        {
            Console.WriteLine($"FAILED: {count} nodes did not find one another within {s_patience.TotalSeconds} s");
            return false;
        }
        finally
        {
            await Task.WhenAll(nodes.Select(node => node.DisposeAsync().AsTask()));
        }
    }

    private static string Since(long started) =>
        string.Create(CultureInfo.InvariantCulture, $"{Stopwatch.GetElapsedTime(started).TotalSeconds:0.0} s");
}
