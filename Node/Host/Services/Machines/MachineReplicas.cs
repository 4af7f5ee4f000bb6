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
internal sealed class MachineReplicas(RaftLoop loop, WriteAheadLog log, MachinePublisher publisher, TimeSpan timeout, ILogger logger)
    : IMachineReplicas
{
    private readonly ConcurrentDictionary<GroupId, (MachineSlot Slot, Lazy<MachineReplica> Replica, MachineConditions Conditions)> _groups =
        new();

    /// <summary>Follows a replica of a placement group until it ends. Must be called on the loop.</summary>
    public void Add(ReplicaQueues replica, MachineSlot slot)
    {
        var served = new Lazy<MachineReplica>(() =>
        {
            var upkeep = new MachineUpkeep(loop, replica, slot, publisher, logger);
            replica.Ended.Register(upkeep.Dispose);
            return new MachineReplica(loop, replica, slot, upkeep, timeout);
        });
        var entry = _groups[replica.Group.Id] = (slot, served, new MachineConditions(replica.Group, slot));
        replica.Ended.Register(() => _groups.TryRemove(new(replica.Group.Id, entry)));
        slot.History = new MachineHistory(loop, log, replica.Group.Id, logger, replica.Ended);
        slot.Watch(core => served.Value.Upkeep.Observe(core));
    }

    /// <summary>The conditions of all replicas. It waits for no machine.</summary>
    public IEnumerable<HealthCondition> ReadConditions() => _groups.SelectMany(static one => one.Value.Conditions.Read());

    /// <summary>Whether an entry or a snapshot has brought a machine to this node's replica of a group.</summary>
    public bool HasMachine(GroupId group) => _groups.TryGetValue(group, out var one) && one.Slot.State is not null;

    public bool IsDown(GroupId group) => _groups.TryGetValue(group, out var one) && one.Slot.State is { Trouble.Length: > 0 };

    public ValueTask<Outcome> ServeAsync(GroupRequest request, Recipient recipient, CancellationToken stop) =>
        _groups.TryGetValue(request.Group, out var one)
            ? one.Replica.Value.ServeAsync(request, recipient, stop)
            : new(Outcome.Dropped($"this node has no replica of group {request.Group}"));
}
