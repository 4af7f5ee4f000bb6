using Wetware.Testing.Deterministic.Os;

namespace Wetware.Testing.Deterministic.Scenarios;

/// <summary>Chooses the host that a fault hits.</summary>
internal sealed class FaultTargets(SimulatedCluster cluster, Deployment deployment, Kernel kernel)
{
    /// <summary>
    /// How long a fault that is aimed at a lease holder waits for a host to take a lock or a message. After that, it hits the previous
    /// holder.
    /// </summary>
    private static readonly TimeSpan s_leaseWait = TimeSpan.FromSeconds(5);

    /// <summary>The nodes that faults may hit, also those that are down.</summary>
    public List<SimulatedHost> Nodes => deployment.Nodes.FindAll(static node => !node.IsSpared);

    /// <summary>
    /// The hosts without a node that faults may hit. A program that has ended, or that the scenario has stopped, is left alone.
    /// </summary>
    public List<SimulatedHost> Others =>
        [.. cluster.Hosts.Skip(1).Where(static host => host is { IsNode: false, IsSpared: false, IsRunning: true })];

    /// <summary>Those of <see cref="Others"/> that a fault may hit now. One that does not use Wetware is probably a mock, with its state in memory.</summary>
    private List<SimulatedHost> Exposed =>
        Others.FindAll(host => host.WantsFaults || host.Computer.UsesWetware || deployment.Nodes.Count == 0);

    /// <summary>Chooses the host for a fault; null if all hosts are exempt from faults.</summary>
    public SimulatedHost? Choose(PlannedStep step)
    {
        var others = Exposed;
        var all = step.HitsOther && others.Count > 0 ? others : [.. Nodes, .. others];
        var leader = step is { Target: 0, HitsOther: false } && deployment.Leader is { IsSpared: false } found ? found : null;
        return leader ?? (all.Count == 0 ? null : all[(step.Target + (step.HitsOther ? step.Detail : 0)) % all.Count]);
    }

    /// <summary>
    /// Picks one of the classes of lease (a kind and a rough length) that the run uses, preferring those that are short enough; null if
    /// there is none.
    /// </summary>
    public TakenLease? ChooseLease(PlannedStep step, Predicate<TimeSpan> isShortEnough)
    {
        var held = kernel.Runtime.Leases.Latest.Where(lease => HostOf(lease) is not null).ToList();
        var choices = held.Exists(lease => isShortEnough(lease.Length)) ? held.FindAll(lease => isShortEnough(lease.Length)) : held;
        return choices.Count == 0 ? null : choices[step.AtMilliseconds / 2 % choices.Count];
    }

    /// <summary>
    /// Waits until a host takes a lease of the same class as the example, and then a random time for its work to begin. Returns the host to
    /// hit.
    /// </summary>
    public async Task<SimulatedHost?> CatchHolderAsync(PlannedStep step, TakenLease example)
    {
        var leases = kernel.Runtime.Leases;
        var taken = new TaskCompletionSource();
        leases.OnTaken = lease =>
        {
            if (lease.Sort == example.Sort && HostOf(lease) is not null)
            {
                leases.OnTaken = null;
                cluster.Self.Computer.Process!.Queue("lease", () => taken.TrySetResult());
            }
        };
        await taken
            .Task.WaitAsync(s_leaseWait)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        leases.OnTaken = null;

        // Wait from 0 to 1 s, because the work that the holder does under the lease may be short or long. The fault hits the latest holder
        // of that class of lease at the end of the wait.
        await Task.Delay((int)Math.Pow(1_000, step.Detail / 99.0) - 1).ConfigureAwait(false);
        var holder = HostOf(leases.LatestLike(example));

        // A node may hold the lease on behalf of an HTTP client. If the fault is meant for a client, choose a host as usual.
        return holder is { IsNode: true } && step.HitsOther ? Choose(step) : holder;
    }

    private SimulatedHost? HostOf(TakenLease lease) =>
        Nodes.Concat(Others).FirstOrDefault(host => host.IsRunning && host.Computer.Process == lease.Holder && !lease.Holder.IsPaused);
}
