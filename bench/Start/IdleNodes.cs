using System.Diagnostics;

namespace Wetware.Bench.Start;

/// <summary>An idle cluster of three nodes: measures how fast a node starts, and a command is answered.</summary>
internal static class IdleNodes
{
    private const int Nodes = 3;
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);

    public static async Task RunAsync(WwProgram program, int runs, CancellationToken cancellationToken)
    {
        using var folder = new TemporaryFolder();
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(s_patience);
        var nodes = new List<Child>();
        try
        {
            var started = Stopwatch.GetTimestamp();
            var address = await StartAsync(program, folder, nodes, null, limit.Token);
            Report.Row("`ww start`, until it is ready", [Stopwatch.GetElapsedTime(started).TotalMilliseconds], "ms");
            while (nodes.Count < Nodes)
            {
                await StartAsync(program, folder, nodes, address, limit.Token);
            }

            Report.Row(
                "`ww ls` against a running node, median / worst",
                await program.TimeAsync(runs, limit.Token, "ls", "--join", address),
                "ms"
            );
        }
        finally
        {
            nodes.ForEach(node => node.Dispose());
        }
    }

    private static async Task<string> StartAsync(
        WwProgram program,
        TemporaryFolder folder,
        List<Child> nodes,
        string? join,
        CancellationToken cancellationToken
    )
    {
        var node = program.Start(WwNode.Arguments(folder.Take(), join));
        nodes.Add(node);
        return WwNode.AddressIn(await node.LineAsync(cancellationToken));
    }
}
