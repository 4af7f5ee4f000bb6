using Wetware.Testing.Deterministic.Os;

namespace Wetware.Testing.Deterministic.Scenarios;

/// <summary>Chooses the host that a fault hits.</summary>
internal sealed class FaultTargets(SimulatedCluster cluster, Deployment deployment, Kernel kernel)
{
    /// <summary>How long a fault waits for a host to take a lock or a message. Then it hits the one that took the last.</summary>
    private static readonly TimeSpan s_leaseWait = TimeSpan.FromSeconds(5);

    /// <summary>The nodes that faults may hit, also those that are down.</summary>
    public List<SimulatedHost> Nodes => deployment.Nodes.FindAll(static node => !node.IsSpared);

    /// <summary>The other hosts that faults may hit. A program that has ended, or that the scenario has stopped, is left alone.</summary>
    public List<SimulatedHost> Others =>
        [.. cluster.Hosts.Skip(1).Where(static host => host is { IsNode: false, IsSpared: false, IsRunning: true })];

    /// <summary>The host that has taken a lock or a message last; null for none.</summary>
    public SimulatedHost? LastHolder =>
        Nodes
            .Concat(Others)
            .Where(static host => host is { IsRunning: true, Computer.Process: { Lease: not null, IsPaused: false } })
            .MaxBy(static host => host.Computer.Process!.Lease!.At);

    /// <summary>Null if all hosts are spared.</summary>
    public SimulatedHost? Choose(PlannedStep step)
    {
        var others = Others;
        var all = step.HitsOther && others.Count > 0 ? others : [.. Nodes, .. others];
        var leader = step is { Target: 0, HitsOther: false } && deployment.Leader is { IsSpared: false } found ? found : null;
        return leader ?? (all.Count == 0 ? null : all[(step.Target + (step.HitsOther ? step.Detail : 0)) % all.Count]);
    }

    /// <summary>Waits until a host has just taken a lock or a message, and is a little into its work.</summary>
    public async Task<SimulatedHost?> CatchHolderAsync(PlannedStep step)
    {
        var taken = new TaskCompletionSource();
        kernel.Runtime.OnLease = process =>
        {
            if (LastHolder?.Computer == process.Computer)
            {
                kernel.Runtime.OnLease = null;
                cluster.Self.Computer.Process!.Queue("lease", () => taken.TrySetResult());
            }
        };
        await taken
            .Task.WaitAsync(s_leaseWait)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        kernel.Runtime.OnLease = null;

        // From nothing to a second, because the work may be short or long. Whoever holds the lock by then is hit.
        await Task.Delay((int)Math.Pow(1_000, step.Detail / 99.0) - 1).ConfigureAwait(false);
        return LastHolder;
    }
}
