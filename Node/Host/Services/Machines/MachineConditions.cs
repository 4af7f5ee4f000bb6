using Wetware.Host.Consensus;
using Wetware.Host.Machines;
using Wetware.Protocol.Health;

namespace Wetware.Host.Services.Machines;

/// <summary>The conditions of this node's replica of a machine. It never waits for the machine's thread. Safe for concurrent use.</summary>
internal sealed class MachineConditions(RaftGroup group, MachineSlot slot)
{
    private readonly Lock _gate = new();
    private (MachineRunner? Runner, Task Reached) _barrier = (null, Task.CompletedTask);

    /// <summary>The present conditions; none if the group has no machine.</summary>
    public IEnumerable<HealthCondition> Read()
    {
        switch (slot.State)
        {
            case DormantMachine dormant:
                yield return New(ConditionKind.MachineUnregistered, dormant.Trouble);
                break;
            case MachineRunner { Trouble.Length: > 0 } stopped:
                yield return New(ConditionKind.MachineStopped, stopped.Trouble);
                break;
            case MachineRunner runner when !HasCaughtUp(runner):
                yield return New(ConditionKind.MachineBehind, $"machine '{slot.Name}' is loading its state, or replaying its log");
                break;
        }
    }

    private HealthCondition New(ConditionKind kind, string message) =>
        new(kind, new(group.Id, slot.Name), message) { Replica = group.Topology.Node };

    /// <summary>Once the group has caught up, an empty call queues behind the snapshot and all entries so far.</summary>
    private bool HasCaughtUp(MachineRunner runner)
    {
        lock (_gate)
        {
            if (_barrier.Runner != runner && group.Topology.IsReady)
            {
                _barrier = (runner, runner.CallAsync(static _ => true));
            }

            return _barrier.Runner == runner && _barrier.Reached.IsCompletedSuccessfully;
        }
    }
}
