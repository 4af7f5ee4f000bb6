using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Machines;
using Wetware.Host.Services.Groups;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Replication;
using Wetware.Protocol;
using Wetware.Protocol.Health;
using Wetware.Raft.Log;

namespace Wetware.Host.Services.Machines;

/// <summary>This node's replicas of machines, by group. A group without a machine gets no timer and no task. Safe for concurrent use.</summary>
internal sealed class MachineReplicas(
    RaftLoop loop,
    WriteAheadLog log,
    MachinePublisher publisher,
    MachinePeers peers,
    TimeSpan timeout,
    ILogger logger
) : IMachineReplicas
{
    private readonly ConcurrentDictionary<GroupId, (MachineSlot Slot, Lazy<Served> Served, MachineConditions Conditions)> _groups = new();

    /// <summary>Follows a replica of a placement group until it ends. Must be called on the loop.</summary>
    public void Add(ReplicaQueues replica, MachineSlot slot)
    {
        var served = new Lazy<Served>(() => Serve(replica, slot));
        var entry = _groups[replica.Group.Id] = (slot, served, new MachineConditions(replica.Group, slot));
        replica.Ended.Register(() => _groups.TryRemove(new(replica.Group.Id, entry)));
        slot.History = new MachineHistory(loop, log, replica.Group.Id, logger, replica.Ended);
        slot.Watch(state => served.Value.Observe(state));
    }

    /// <summary>The conditions of all replicas. It waits for no machine.</summary>
    public IEnumerable<HealthCondition> ReadConditions() => _groups.SelectMany(static one => one.Value.Conditions.Read());

    /// <summary>Whether an entry or a snapshot has brought a machine to this node's replica of a group.</summary>
    public bool HasMachine(GroupId group) => _groups.TryGetValue(group, out var one) && one.Slot.State is not null;

    public bool IsDown(GroupId group) =>
        _groups.TryGetValue(group, out var one)
        && one.Slot.State is { } state
        && !(MachineReplica.IsResponsive(state) && state is MachineRunner { IsTrusted: true });

    public Task CheckpointAsync(GroupId group, CancellationToken stop) => Find(group)?.Checks.CheckpointAsync(stop) ?? Task.CompletedTask;

    /// <inheritdoc cref="MachineUpkeep.FireTimersAsync"/>
    public Task<bool> FireTimersAsync(GroupId group, ulong time, CancellationToken stop) =>
        Find(group)?.Upkeep.FireTimersAsync(time, stop) ?? Task.FromResult(true);

    public ValueTask<Outcome> ServeAsync(GroupRequest request, Recipient recipient, CancellationToken stop) =>
        _groups.TryGetValue(request.Group, out var one)
            ? one.Served.Value.Calls.ServeAsync(request, recipient, stop)
            : new(Outcome.Dropped($"this node has no replica of group {request.Group}"));

    private Served? Find(GroupId group) => _groups.TryGetValue(group, out var one) && one.Slot.State is not null ? one.Served.Value : null;

    private Served Serve(ReplicaQueues replica, MachineSlot slot)
    {
        var others = new OtherReplicas(loop, replica.Group, peers);
        var upkeep = new MachineUpkeep(loop, replica, slot, publisher, others);
        var checks = new MachineChecks(loop, replica, slot, others, logger);
        replica.Ended.Register(upkeep.Dispose);
        replica.Ended.Register(checks.Dispose);
        return new(new(loop, replica, slot, checks, others, timeout), upkeep, checks);
    }

    private sealed record Served(MachineReplica Calls, MachineUpkeep Upkeep, MachineChecks Checks)
    {
        public void Observe(IMachineState state)
        {
            var runner = state as MachineRunner;
            var progress = runner?.Latest ?? default;
            Upkeep.Observe(state, progress);
            if (runner is not null)
            {
                Checks.Observe(runner, progress);
            }
        }
    }
}
