using System.Globalization;
using Wetware.Bench.Start;
using Wetware.Client;
using Wetware.Fuzz.Processes;

namespace Wetware.Bench.Clusters;

/// <summary>
/// The longest time without a write when the leader is killed, paused or disconnected from the other nodes, for a client of that leader and
/// for those of the other nodes.
/// </summary>
internal sealed class WriteGaps(Cluster cluster)
{
    /// <summary>How long the clients write before a fault. In this time, they learn about all nodes.</summary>
    private static readonly TimeSpan s_before = TimeSpan.FromSeconds(1.5);
    private static readonly TimeSpan s_after = TimeSpan.FromSeconds(0.5);
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);

    private readonly Written _written = new();

    public async Task RunAsync(int rounds, bool isSmoke, CancellationToken cancellationToken)
    {
        await MeasureAsync(
            "is killed (SIGKILL)",
            static leader => leader.Kill(),
            leader => cluster.Start(leader),
            rounds,
            cancellationToken
        );
        if (!isSmoke)
        {
            await MeasureAsync(
                "is paused (SIGSTOP)",
                static leader => leader.Stop(),
                static leader => leader.Continue(),
                rounds,
                cancellationToken
            );
        }

        if (!isSmoke && cluster.Network is { } network)
        {
            await MeasureAsync(
                "is cut off from the others",
                leader => Others(leader).ForEach(other => network.Cut(leader.Number, other.Number)),
                leader => Others(leader).ForEach(other => network.Mend(leader.Number, other.Number)),
                rounds,
                cancellationToken
            );
        }

        await cluster.AgreedAsync(cancellationToken);
        var count = await _written.CheckAsync(cluster);
        Report.Row("acknowledged messages; lost or twice", string.Create(CultureInfo.InvariantCulture, $"{count}; 0"));
    }

    private async Task MeasureAsync(
        string what,
        Action<RealHost> fail,
        Action<RealHost> heal,
        int rounds,
        CancellationToken cancellationToken
    )
    {
        var (ofLeader, ofOthers) = (new double[rounds], new double[rounds]);
        for (var i = 0; i < rounds; i++)
        {
            var leader = await FindLeaderAsync(cancellationToken);
            var writers = await Task.WhenAll(
                Others(leader).Prepend(leader).Select(node => Writer.StartAsync(cluster, node, _written, cancellationToken))
            );
            await Task.Delay(s_before, cancellationToken);
            Array.ForEach(writers, static writer => writer.Reset());
            fail(leader);

            // A reply that was sent before the fault may still arrive, and must not count as progress.
            await Task.Delay(s_after, cancellationToken);
            await Task.WhenAll(writers.Select(writer => writer.ProgressAsync(s_patience, cancellationToken)));
            (ofLeader[i], ofOthers[i]) = (
                writers[0].Longest.TotalSeconds,
                writers.Skip(1).Max(static writer => writer.Longest.TotalSeconds)
            );
            heal(leader);
            await Task.WhenAll(writers.Select(static writer => writer.DisposeAsync().AsTask()));
        }

        Report.Row($"time without a write when the leader {what}: its own client, median / worst", ofLeader, "s");
        Report.Row("the same: the slowest client of the other nodes", ofOthers, "s");
    }

    /// <summary>
    /// Finds the leader of the last group. With several groups, first waits until that group is led by its preferred node.
    /// </summary>
    private async Task<RealHost> FindLeaderAsync(CancellationToken stop)
    {
        var views = await cluster.SettledAsync(stop);
        await using var client = await WetwareClient.ConnectAsync(cluster.Addresses, WetwareClientOptions.Default, stop);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        for (limit.CancelAfter(s_patience); ; await Task.Delay(s_after, limit.Token))
        {
            var group = (await client.Session.Groups.ListAsync(limit.Token))[^1];
            var place = Array.FindIndex(views, view => view.Node == group.Leader);
            if (place >= 0 && (cluster.Groups == 1 || (group is { IsMoving: false, Down: [] } && group.Leader == group.Wanted[0])))
            {
                return cluster.Hosts[place];
            }
        }
    }

    private List<RealHost> Others(RealHost host) => [.. cluster.Hosts.Where(other => other != host)];
}
