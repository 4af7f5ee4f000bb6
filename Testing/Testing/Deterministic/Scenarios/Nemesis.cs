using Wetware.Testing.Deterministic.Os;

namespace Wetware.Testing.Deterministic.Scenarios;

/// <summary>
/// Generates faults and operator steps (such as a rolling restart), and applies each at its time. It undoes each fault when that fault's
/// duration is over.
/// </summary>
internal sealed class Nemesis(SimulatedCluster cluster, Deployment deployment, Kernel kernel, TimeSpan timeLimit)
{
    private const int SecondsPerFault = 3;

    /// <summary>A fault is chosen this many times as often as an operator step, because such a step takes longer.</summary>
    private const int FaultWeight = 2;

    /// <summary>A fault aimed at a lease holder lasts 1.5 lease lengths plus this time, so that another holder can take over.</summary>
    private static readonly TimeSpan s_takeover = TimeSpan.FromSeconds(5);

    private readonly FaultTargets _targets = new(cluster, deployment, kernel);
    private readonly List<(SimulatedFaults Kind, SimulatedHost? Host)> _active = [];

    public List<(string Name, Func<Task> Run)> OwnSteps { get; } = [];

    public List<InjectedFault> Injected { get; } = [];

    /// <summary>For each host without a node that faults may hit: whether its program was still running when any fault began.</summary>
    public Dictionary<string, bool> Exposure { get; } = [];

    public bool HasRun { get; private set; }

    public async Task RunAsync(TimeSpan duration, SimulatedFaults kinds)
    {
        var hasOtherHosts = _targets.Others.Count > 0;
        if (deployment.Nodes.Count == 0 && !hasOtherHosts)
        {
            throw new InvalidOperationException(
                "no host can get a fault; first await StartNodesAsync or StartCopiesAsync, or start a host"
            );
        }

        HasRun = true;
        kernel.Write("*", "InjectFaultsAsync begins", isOfApplication: true);
        var targets = _targets.Others;
        var earlierHosts = cluster.Hosts.Count;
        kinds &= deployment.Nodes.Count == 0 ? SimulatedFaults.Infrastructure : SimulatedFaults.All;
        var choices = Enum.GetValues<SimulatedFaults>()
            .Where(kind => int.IsPow2((int)kind) && kinds.HasFlag(kind))
            .SelectMany(static kind => Enumerable.Repeat(($"{kind}", kind), SimulatedFaults.Infrastructure.HasFlag(kind) ? FaultWeight : 1))
            .Concat(OwnSteps.Select(static step => (step.Name, SimulatedFaults.None)))
            .ToList();
        var plan =
            choices.Count == 0
                ? []
                : cluster.Generate(
                    PlannedStep.Any(duration, choices, hasOtherHosts),
                    (int)Math.Ceiling(duration.TotalSeconds / SecondsPerFault)
                );
        var faults = new List<Task>();
        var operation = Task.CompletedTask;
        var handover = Task.CompletedTask;
        var reached = 0;
        var hasOutlasted = false;
        foreach (var step in plan.OrderBy(static step => step.AtMilliseconds))
        {
            await Task.Delay(step.AtMilliseconds - reached).ConfigureAwait(false);
            reached = step.AtMilliseconds;
            if (step.IsFault)
            {
                await (step.IsMild ? Task.CompletedTask : handover).ConfigureAwait(false);

                // At most one fault of a plan outlasts a lease, because the run must wait for its end. A mild fault (one during which a
                // stopping node can still transfer its votes) is not stretched if the plan has operator steps, which may overlap it and
                // rely on its being short.
                var mayOutlast = !hasOutlasted && step.MayOutlastLease && (!step.IsMild || plan.All(static other => other.IsFault));
                var lease = mayOutlast ? _targets.ChooseLease(step, CanOutlast) : null;
                hasOutlasted |= lease is not null;
                faults.Add(lease is null ? InjectAsync(step, _targets.Choose(step)) : OutlastAsync(step, lease));
                continue;
            }

            await operation.ConfigureAwait(false);
            var givesUpDisks =
                step.Kind == SimulatedFaults.Scale
                    ? step.Nodes < deployment.Nodes.Count
                    : deployment.Options.LeaveOnStop || step.Kind is SimulatedFaults.Surge or SimulatedFaults.Wipe;
            await Task.WhenAll(givesUpDisks ? faults : []).ConfigureAwait(false);
            operation = OperateAsync(step);
            handover = givesUpDisks ? operation : handover;
        }

        targets.AddRange(cluster.Hosts.Skip(earlierHosts));
        foreach (var host in targets.Where(static host => host is { IsNode: false, IsSpared: false }))
        {
            Exposure.TryAdd(host.Name, false);
        }

        await Task.WhenAll([.. faults, operation, Task.Delay((int)duration.TotalMilliseconds - reached)]).ConfigureAwait(false);
        await deployment.WhenReadyAsync().ConfigureAwait(false);
    }

    private Task OperateAsync(PlannedStep step)
    {
        kernel.Write("*", $"step: {step.Name}", isOfApplication: true);
        return step.Kind switch
        {
            SimulatedFaults.None => OwnSteps.Find(own => own.Name == step.Name).Run(),
            SimulatedFaults.Scale => deployment.ScaleAsync(step.Nodes),
            SimulatedFaults.Surge => deployment.DeployAsync(Rollout.Surge),
            SimulatedFaults.Wipe when deployment.Nodes.Count >= (deployment.Options.LeaveOnStop ? 2 : 3) => deployment.DeployAsync(
                Rollout.Wipe
            ),
            _ => deployment.DeployAsync(Rollout.Restart),
        };
    }

    private static TimeSpan Beyond(TimeSpan lease) => (1.5 * lease) + s_takeover;

    private bool CanOutlast(TimeSpan lease) => lease < timeLimit && Beyond(lease) < (timeLimit - kernel.Now) / 2;

    private async Task OutlastAsync(PlannedStep step, TakenLease lease)
    {
        if (await _targets.CatchHolderAsync(step, lease).ConfigureAwait(false) is { } holder)
        {
            // Stretch the fault beyond the lease. If the lease is too long for the run, such as an hour, the fault keeps its generated
            // length.
            var length = Math.Max(step.Milliseconds, CanOutlast(lease.Length) ? (int)Beyond(lease.Length).TotalMilliseconds : 0);
            await InjectAsync(step with { Milliseconds = length }, holder).ConfigureAwait(false);
        }
    }

    private async Task InjectAsync(PlannedStep step, SimulatedHost? host)
    {
        var key = (step.Kind, step.Kind == SimulatedFaults.Delay ? null : host);
        if (host is null || _active.Contains(key))
        {
            return;
        }

        _active.Add(key);
        kernel.Write("*", $"fault: {step.Name} of {host} for {step.Milliseconds} ms", isOfApplication: true);
        Note(step, host);
        _targets.Others.ForEach(other => Exposure[other.Name] = true);
        var undo = Apply(step, host);
        await Task.Delay(step.Milliseconds).ConfigureAwait(false);
        kernel.Write("*", $"fault ends: {step.Name} of {host}", isOfApplication: true);
        undo();
        _active.Remove(key);
    }

    private void Note(PlannedStep step, SimulatedHost host) =>
        Injected.Add(new(host.Name, step.Kind, kernel.Now, TimeSpan.FromMilliseconds(step.Milliseconds)));

    /// <summary>Applies a fault to a host, and returns the action that undoes it.</summary>
    private Action Apply(PlannedStep step, SimulatedHost host)
    {
        var running = cluster.Hosts.Where(other => other != host && other.IsRunning).ToList();
        var others = deployment.Nodes.Count == 0 ? running : deployment.Nodes.FindAll(other => other != host);
        switch (step.Kind)
        {
            case SimulatedFaults.Kill:
                host.Kill();
                return Restarter(host);
            case SimulatedFaults.PowerLoss:
                List<SimulatedHost> dark = step.Detail < 20 ? [host, .. _targets.Nodes.Where(other => other != host)] : [host];
                dark.ForEach(static one => one.PowerOff());
                dark.Skip(1).ToList().ForEach(other => Note(step, other));
                var restarts = dark.ConvertAll(Restarter);
                return () => restarts.ForEach(static restart => restart());
            case SimulatedFaults.Pause:
                host.Pause();
                return host.Resume;
            case SimulatedFaults.Partition:
                var apart = step.Detail < 60 ? others : [running[step.Detail % running.Count]];
                return Cut([.. apart.Select(other => (host, other)), .. apart.Select(other => (other, host))]);
            case SimulatedFaults.OneWayPartition:
                return Cut(others.ConvertAll(other => step.Detail < 50 ? (host, other) : (other, host)));
            case SimulatedFaults.ConnectionReset:
                ResetConnections(host);
                return () => ResetConnections(host);
            case SimulatedFaults.ClockStep:
                var jump = TimeSpan.FromSeconds(Math.Pow(3_600, step.Detail / 99.0) * (step.Detail % 2 == 0 ? 1 : -1));
                host.StepClock(jump);
                return () => host.StepClock(-jump);
            case SimulatedFaults.Delay:
                return Set(value => cluster.Latency = value, cluster.Latency, TimeSpan.FromMilliseconds(1 + (step.Detail / 2)));
            case SimulatedFaults.FullDisk:
                return Set(value => host.FreeDiskBytes = value, host.FreeDiskBytes, step.Detail < 50 ? 0 : step.Detail << 10);
            case SimulatedFaults.FailingDisk:
                return Set(value => host.DiskErrorChance = value, host.DiskErrorChance, (1 + step.Detail) / 400.0);
            default:
                return Set(value => host.DiskLatency = value, host.DiskLatency, TimeSpan.FromMilliseconds(1.5 * (1 + step.Detail)));
        }
    }

    private static Action Set<T>(Action<T> set, T usual, T faulty)
    {
        set(faulty);
        return () => set(usual);
    }

    private Action Restarter(SimulatedHost host)
    {
        var orders = host.Orders;
        return () =>
        {
            if (host.IsNode ? deployment.Nodes.Contains(host) : host.Orders == orders)
            {
                host.Start();
            }
        };
    }

    private Action Cut(List<(SimulatedHost From, SimulatedHost To)> links)
    {
        links.ForEach(link => cluster.Cut(link.From, link.To));
        return () => links.ForEach(link => kernel.Network.Cuts.Remove((link.From.Computer, link.To.Computer)));
    }

    private void ResetConnections(SimulatedHost host) =>
        kernel.Network.Connections.FindAll(socket => socket.Process.Computer == host.Computer).ForEach(static socket => socket.Reset());
}
