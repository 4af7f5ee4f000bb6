using Wetware.Fuzz.Raft;
using Wetware.Host.Startup.Layers;
using Wetware.Protocol.Members;
using Wetware.Testing.Deterministic.Os;
using Wetware.Testing.Simulations;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>
/// After each drill, the cluster has all its data, serves at once through each node, comes to rest, and keeps its costly invariants.
/// </summary>
internal static class FinalCheck
{
    private const int IdleSeconds = 3;

    /// <summary>The maximum simulator steps per idle node and second: about twice what heartbeats and gossip need.</summary>
    private const int IdleStepsPerNodeSecond = 300;

    private static readonly string[] s_alarms =
    [
        "have not reached their places",
        "is an older copy, from",
        "no other member can connect",
        "If there is no cluster yet",
        "no leader can be elected",
        "two clusters have",
        "no majority can store them",
        "but no longer has them",
    ];

    public static async Task RunAsync(Drill drill)
    {
        await Expect.WithinAsync(Drill.Failover, drill.Traffic.SendAsync(drill.Session));
        await Task.Delay(1_000);
        foreach (var node in drill.Nodes)
        {
            await Expect.WithinAsync(Drill.Planned, node.Host.RunAsync(own => drill.Traffic.SendAsync(own.Session)));
            Expect.Equal(0, node.CountLogged("the node continues without it"));
            Expect.Same([], s_alarms.Where(alarm => !drill.HasTrouble && node.CountLogged(alarm) > 0));
        }

        await drill.Traffic.AuditAsync(drill.Session);
        await RestAsync(drill);
        foreach (var node in drill.Nodes)
        {
            await Expect.WithinAsync(5, CheckInvariantsAsync(node));
        }

        await Expect.WithinAsync(1, drill.Client.DisposeAsync().AsTask());
        await drill.Client.DisposeAsync();
        await Expect.UntilAsync(3, () =>
            !Kernel.Current.Network.Connections.Exists(socket => socket.Process.Computer == drill.Cluster.Self.Computer)
        );
    }

    /// <summary>
    /// Each commit leaves a record that only the periodic flush writes. If programs renew their locks just after that flush, the log is
    /// flushed for moments only, so this looks often.
    /// </summary>
    private static async Task CheckInvariantsAsync(DrillNode node)
    {
        while (
            !await node.Host.RunAsync(static own => own.Consensus.Loop.CallAsync(GroupInfo.First, () => TryCheckInvariants(own.Consensus)))
        )
        {
            await Task.Delay(2);
        }
    }

    /// <summary>Returns false, and checks nothing, while the log has records to flush.</summary>
    private static bool TryCheckInvariants(ConsensusLayer consensus)
    {
        if (!LogInvariants.IsFlushed(consensus.StoredLog))
        {
            return false;
        }

        LogInvariants.Check(consensus.StoredLog);
        foreach (var state in consensus.States.All)
        {
            QueueRecount.Check(state.Queues.Current);
        }

        return true;
    }

    private static async Task RestAsync(Drill drill)
    {
        // Each new leader commits one tick within five seconds, which wakes its group.
        await Task.Delay(5_000);
        await Expect.UntilAsync(5, Sleeps);
        var before = Describe();
        var steps = Kernel.Current.Steps;
        await Task.Delay(TimeSpan.FromSeconds(IdleSeconds));
        Expect.Equal(before, Describe());
        Expect.That(Sleeps());
        var rate = (Kernel.Current.Steps - steps) / IdleSeconds / drill.Nodes.Count;
        Violation.Unless(rate < IdleStepsPerNodeSecond, $"an idle node takes {rate} steps a second");

        bool Sleeps() =>
            drill.Nodes.TrueForAll(static node => node.Host.Node!.Consensus.Loop.Groups.All.Skip(1).All(static group => group.IsAsleep));

        string Describe() =>
            $"{drill.Dials} dials; "
            + string.Join(
                "; ",
                drill.Nodes.Select(static node => $"{node} in the terms {string.Join(' ', node.Groups.Select(static one => one.Term))}")
            );
    }
}
