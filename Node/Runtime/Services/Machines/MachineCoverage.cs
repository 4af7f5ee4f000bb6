using Wetware.Host.Consensus;
using Wetware.Protocol.Health;

namespace Wetware.Host.Services.Machines;

/// <summary>
/// Reports application state machines that too few nodes can run, based on this node's copy of the directory that lists the machines and
/// the nodes that have registered each. Safe for concurrent use.
/// </summary>
internal sealed class MachineCoverage(MachineDirectory directory, RaftGroup first)
{
    /// <summary>The fewest voters that survive the loss of one.</summary>
    private const int TolerantVotersMin = 3;

    private volatile (MachineRecord Record, int Hosts)[] _machines = [];

    public IEnumerable<HealthCondition> Conditions =>
        from machine in _machines
        where machine.Hosts is > 0 and < TolerantVotersMin && first.Status.Voters.Length >= TolerantVotersMin
        select new HealthCondition(
            ConditionKind.MachineUnderReplicated,
            new(machine.Record.Group, machine.Record.Name),
            $"machine '{machine.Record.Name}' is registered on only {machine.Hosts} of the nodes, and stops if one of them does"
        );

    /// <summary>Called when the directory has changed.</summary>
    public async Task RefreshAsync()
    {
        var records = await directory.ListAsync().ConfigureAwait(false);
        var hosts = await directory.ListHostsAsync().ConfigureAwait(false);
        _machines = [.. records.Select(record => (record, hosts.Count(host => record.Has(host.Name))))];
    }

    /// <summary>Adds the name of a group's state machine to the condition that the group has lost its majority.</summary>
    public HealthCondition Explain(HealthCondition condition) =>
        condition.Kind == ConditionKind.GroupUnavailable
        && Array.Find(_machines, machine => machine.Record.Group == condition.Subject.Group).Record is { } lost
            ? condition with
            {
                Message = $"machine '{lost.Name}' is down, because its group has {condition.Message}",
            }
            : condition;
}
