namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>A backup of several groups must be a consistent cut: the state of the whole cluster at one moment.</summary>
internal static class CutDrills
{
    private const double PauseSecondsMax = 0.25;

    public static Task ConsistentCutAsync(Drill drill) => RestoreAsync(drill, drill.Pick(1, 3, 4), async history =>
        {
            var backup = await drill.Pick(drill.Nodes).BackUpAsync();
            Expect.Between(0, PauseSecondsMax, history.Slowest.TotalSeconds);
            return backup;
        });

    /// <summary>The backup's pause of writes is too short for the network's round trips, so the first attempts to cut fail.</summary>
    public static Task DistantCutAsync(Drill drill) => RestoreAsync(drill, 3, async _ =>
        {
            var latency = drill.Cluster.Latency;
            drill.Cluster.Latency = TimeSpan.FromMilliseconds(drill.Random.Between(20, 90));
            var backup = await drill.Pick(drill.Nodes).BackUpAsync();
            drill.Cluster.Latency = latency;
            return backup;
        });

    /// <summary>
    /// A member other than the one that takes the backup is lost during the cut. The backup may fail, but one that succeeds is consistent.
    /// </summary>
    public static Task DisturbedCutAsync(Drill drill) => RestoreAsync(drill, 3, async _ =>
        {
            var node = drill.Pick(drill.Nodes);
            var backup = node.BackUpAsync();
            var lost = await LoseDuringCutAsync(drill, drill.Pick(drill.Besides(node)));
            await Task.Delay(drill.Pick(100, 1_000, 5_000));
            Revive(drill, lost);
            return await Expect.FailureOfAsync(backup) is null ? await backup : await node.BackUpAsync();
        });

    /// <summary>
    /// The node that takes the backup is lost during the cut. The leaders of the groups must resume writes by themselves.
    /// </summary>
    public static async Task AbandonedCutAsync(Drill drill)
    {
        await drill.StartAsync(4, groups: 2);
        var node = drill.Learner;
        await drill.Session.Groups.MoveAsync(new(2), [.. drill.Besides(node).Select(static one => one.Id)], Drill.Timeout);
        await drill.ReconnectAsync(drill.Leader);
        await drill.SettleAsync();
        drill.Cluster.Latency = TimeSpan.FromMilliseconds(2);
        var backup = Expect.FailureOfAsync(node.BackUpAsync());
        await LoseDuringCutAsync(drill, node);
        await drill.ServeAsync(PauseSecondsMax, () => Expect.UntilAsync(15, () => !drill.Besides(node).Exists(IsReserved)));
        Revive(drill, node);
        await backup;

        // A killed process has no node to call until its start has returned.
        await Expect.UntilAsync(10, () => node.Host.Node is not null);
        await (drill.Coin() ? node : drill.Pick(drill.Nodes)).BackUpAsync();
        await drill.SettleAsync();
    }

    /// <summary>
    /// Takes a backup while three clients write in sequence to random groups, restores it, and checks it against their history.
    /// </summary>
    private static async Task RestoreAsync(Drill drill, int nodes, Func<WriteHistory, Task<byte[]>> backUp)
    {
        if (drill.Coin())
        {
            drill.AddMachine();
        }

        await drill.StartAsync(nodes, groups: drill.Random.Between(2, 4));
        var machines = (await drill.Session.Machines.ListAsync()).Select(static machine => machine.Group);
        var history = new WriteHistory(
            drill,
            [.. (await drill.Session.Groups.ListAsync()).Select(static group => group.Id).Except(machines)]
        );
        await history.OpenAsync();
        using var stop = new CancellationTokenSource();
        var chains = Task.WhenAll(Enumerable.Range(0, 3).Select(_ => history.RunChainAsync(drill.Session, stop.Token)));
        await Task.Delay(drill.Random.Between(50, 200));
        var begun = history.Mark();
        var backup = await backUp(history);
        await Task.Delay(100);
        await stop.CancelAsync();
        await chains;
        await drill.RestoreAsync(backup);
        await drill.SettleAsync();
        await history.CheckAsync(drill.Session, begun);
        drill.Traffic.CallsMachine = false;
    }

    /// <summary>Kills, freezes or cuts off a node within a few round trips after the cut has begun.</summary>
    private static async Task<DrillNode> LoseDuringCutAsync(Drill drill, DrillNode node)
    {
        var deadline = drill.Cluster.Elapsed + Drill.Timeout;
        while (!drill.Nodes.Exists(IsReserved))
        {
            Expect.That(drill.Cluster.Elapsed < deadline);
            await Task.Delay(1);
        }

        await Task.Delay(drill.Random.Between(0, 1 + (int)(8 * drill.Cluster.Latency.TotalMilliseconds)));
        drill.HasTrouble = true;
        drill.Pick<Action>(node.Host.Kill, node.Host.Pause, () => drill.Isolate(node))();
        return node;
    }

    private static void Revive(Drill drill, DrillNode node)
    {
        drill.Cluster.Heal();
        if (!node.Host.IsRunning)
        {
            node.Host.Start();
        }
    }

    private static bool IsReserved(DrillNode node) =>
        node.Host.Node?.Consensus.Loop.Groups.All.Any(static group => group.Snapshots.Reservations > 0) == true;
}
