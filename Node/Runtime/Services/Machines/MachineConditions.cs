using Wetware.Host.Consensus;
using Wetware.Host.Services.Machines.Runner;
using Wetware.Protocol.Health;

namespace Wetware.Host.Services.Machines;

/// <summary>
/// The health conditions of this node's replica of an application's state machine. It never waits for the machine's thread. Safe for
/// concurrent use.
/// </summary>
internal sealed class MachineConditions(RaftGroup group, MachineSlot slot)
{
    /// <summary>The present conditions, causes before their effects; none if the group has no machine.</summary>
    public IEnumerable<HealthCondition> Read() =>
        slot.State switch
        {
            { Fault: { } fault } => [New(fault)],
            MachineRunner runner => ReadRunning(runner).OfType<HealthCondition>(),
            _ => [],
        };

    private HealthCondition?[] ReadRunning(MachineRunner runner)
    {
        // Read IsChecked first. The checks after a start record any fault before they set it, so if it is true, the reads below see that
        // fault.
        var isChecked = runner.IsChecked;
        var progress = runner.Latest;
        return
        [
            OfDivergence(progress),
            OfSnapshots(runner),
            OfLiveness(runner, isChecked),
            OfUnreadable(progress),
            OfUpgrade(runner, progress),
        ];
    }

    private HealthCondition? OfDivergence(in MachineProgress progress)
    {
        if (progress.Doubt is not { } doubt)
        {
            return null;
        }

        // Without a majority it is only a warning: no build is known to be right, and the rollout of a fix must be able to proceed.
        return New(ConditionKind.MachineDiverged, DivergenceAdvice.Finding(slot.Name, doubt)) with
        {
            Severity = doubt.IsOutvoted ? ConditionSeverity.Error : ConditionSeverity.Warning,
            Remedy = DivergenceAdvice.Remedy(slot.Name, doubt),
        };
    }

    private HealthCondition? OfSnapshots(MachineRunner runner) =>
        runner.Saver switch
        {
            // Only a warning: all replicas have the same state, so an error would take every copy out of service for one value.
            { Fault: { IsOfValue: true } loss } => Warn(loss.Kind, loss.Message) with
            {
                Remedy = "change the type as the message says; until then, the log keeps all commands, and grows",
            },
            { Fault: { } fault } => New(fault),
            { IsUnverified: true } => Warn(
                ConditionKind.MachineSnapshotInvalid,
                $"the snapshots of machine '{slot.Name}' are too large to be verified"
            ) with
            {
                Remedy = "add memory for a second instance and raise VerifiedSnapshotBytesMax, or set that to 0",
            },
            _ => null,
        };

    private HealthCondition? OfLiveness(MachineRunner runner, bool isChecked)
    {
        if (runner.Liveness == MachineLiveness.Hung)
        {
            return New(
                ConditionKind.MachineHung,
                $"machine '{slot.Name}' hangs: its code has not returned, after entry {runner.Latest.Applied}"
            );
        }

        if (!isChecked)
        {
            return New(
                ConditionKind.MachineBehind,
                $"machine '{slot.Name}' is loading its state, replaying its log, or checking the result"
            );
        }

        return runner is { Liveness: MachineLiveness.Current, IsBacklogged: false }
            ? null
            : Warn(ConditionKind.MachineBehind, $"machine '{slot.Name}' is slow, and has applied only entry {runner.Latest.Applied}");
    }

    private HealthCondition? OfUnreadable(in MachineProgress progress) =>
        progress.Unreadable is { } entries
            ? New(
                ConditionKind.MachineUnreadableEntries,
                $"machine '{slot.Name}' has rejected commands that it cannot read, in the entries {entries}"
            )
            : null;

    private HealthCondition? OfUpgrade(MachineRunner runner, in MachineProgress progress) =>
        runner is { IsChecked: true, Registration: { HoldUpgrade: true } build } && build.Version > progress.Version
            ? New(
                ConditionKind.MachineUpgradeHeld,
                $"machine '{slot.Name}' has version {progress.Version}, and version {build.Version} is held"
            )
            : null;

    private HealthCondition Warn(ConditionKind kind, string message) => New(kind, message) with { Severity = ConditionSeverity.Warning };

    private HealthCondition New(MachineFault fault) => New(fault.Kind, fault.Message);

    private HealthCondition New(ConditionKind kind, string message) =>
        new(kind, new(group.Id, slot.Name), message) { Replica = group.Topology.Node };
}
