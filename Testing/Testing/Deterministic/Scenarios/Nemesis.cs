using Wetware.Testing.Deterministic.Os;

namespace Wetware.Testing.Deterministic.Scenarios;

/// <summary>Generates faults and operator steps, applies each at its time, and undoes it.</summary>
internal sealed class Nemesis(SimulatedCluster cluster, Deployment deployment, Kernel kernel)
{
    private const int SecondsPerFault = 3;

    /// <summary>A fault is drawn this much more often than a step, which takes longer.</summary>
    private const int FaultWeight = 2;

    private readonly List<(SimulatedFaults Kind, SimulatedHost? Host)> _active = [];

    public List<(string Name, Func<Task> Run)> OwnSteps { get; } = [];

    public async Task RunAsync(TimeSpan duration, SimulatedFaults kinds)
    {
        if (deployment.Nodes.Count == 0)
        {
            throw new InvalidOperationException("first await StartNodesAsync or StartCopiesAsync");
        }

        var choices = Enum.GetValues<SimulatedFaults>()
            .Where(kind => int.IsPow2((int)kind) && kinds.HasFlag(kind))
            .SelectMany(static kind => Enumerable.Repeat(($"{kind}", kind), SimulatedFaults.Infrastructure.HasFlag(kind) ? FaultWeight : 1))
            .Concat(OwnSteps.Select(static step => (step.Name, SimulatedFaults.None)))
            .ToList();
        var plan =
            choices.Count == 0
                ? []
                : cluster.Generate(PlannedStep.Any(duration, choices), (int)Math.Ceiling(duration.TotalSeconds / SecondsPerFault));
        var faults = new List<Task>();
        var operation = Task.CompletedTask;
        var handover = Task.CompletedTask;
        var reached = 0;
        foreach (var step in plan.OrderBy(static step => step.AtMilliseconds))
        {
            await Task.Delay(step.AtMilliseconds - reached).ConfigureAwait(false);
            reached = step.AtMilliseconds;
            if (step.IsFault)
            {
                await (step.IsMild ? Task.CompletedTask : handover).ConfigureAwait(false);
                faults.Add(InjectAsync(step));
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

        await Task.WhenAll([.. faults, operation, Task.Delay((int)duration.TotalMilliseconds - reached)]).ConfigureAwait(false);
        await deployment.WhenReadyAsync().ConfigureAwait(false);
    }

    private Task OperateAsync(PlannedStep step)
    {
        kernel.Write("*", $"step: {step.Name}");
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

    private async Task InjectAsync(PlannedStep step)
    {
        var host = (step.Target == 0 ? deployment.Leader : null) ?? deployment.Nodes[step.Target % deployment.Nodes.Count];
        var key = (step.Kind, step.Kind == SimulatedFaults.Delay ? null : host);
        if (_active.Contains(key))
        {
            return;
        }

        _active.Add(key);
        kernel.Write("*", $"fault: {step.Name} of {host} for {step.Milliseconds} ms");
        var undo = Apply(step, host);
        await Task.Delay(step.Milliseconds).ConfigureAwait(false);
        kernel.Write("*", $"fault ends: {step.Name} of {host}");
        undo();
        _active.Remove(key);
    }

    /// <summary>Returns what undoes the fault.</summary>
    private Action Apply(PlannedStep step, SimulatedHost host)
    {
        var others = deployment.Nodes.FindAll(other => other != host);
        switch (step.Kind)
        {
            case SimulatedFaults.Kill:
                host.Kill();
                return () => Restart(host);
            case SimulatedFaults.PowerLoss:
                List<SimulatedHost> dark = step.Detail < 20 ? [host, .. others] : [host];
                dark.ForEach(static one => one.PowerOff());
                return () => dark.ForEach(Restart);
            case SimulatedFaults.Pause:
                host.Pause();
                return host.Resume;
            case SimulatedFaults.Partition:
                var running = cluster.Hosts.Where(other => other != host && other.IsRunning).ToList();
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

    private void Restart(SimulatedHost host)
    {
        if (deployment.Nodes.Contains(host))
        {
            host.Start();
        }
    }

    private Action Cut(List<(SimulatedHost From, SimulatedHost To)> links)
    {
        links.ForEach(link => cluster.Cut(link.From, link.To));
        return () => links.ForEach(link => kernel.Network.Cuts.Remove((link.From.Computer, link.To.Computer)));
    }

    private void ResetConnections(SimulatedHost host) =>
        kernel.Network.Connections.FindAll(socket => socket.Process.Computer == host.Computer).ForEach(static socket => socket.Reset());
}
