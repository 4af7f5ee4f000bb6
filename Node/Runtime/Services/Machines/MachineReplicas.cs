using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Replication;
using Wetware.Host.Services.Machines.Runner;
using Wetware.Protocol;
using Wetware.Protocol.Health;
using Wetware.Protocol.Machines;
using Wetware.Raft.Log;

namespace Wetware.Host.Services.Machines;

/// <summary>
/// This node's replicas of application state machines, by group. A group without a machine gets no timer and no task. Safe for concurrent
/// use.
/// </summary>
internal sealed class MachineReplicas(WriteAheadLog log, MachinePublisher publisher, MachinePeers peers, RaftGroup first, ILogger logger)
{
    private readonly ConcurrentDictionary<GroupId, Hosted> _groups = new();

    /// <summary>
    /// Tracks a new replica of a group other than group 1, until the replica is removed. Must be called on the Raft loop.
    /// </summary>
    public IGroupService Add(GroupReplica replica, MachineSlot slot)
    {
        var id = replica.Group.Id;
        var served = new Lazy<Served>(() => Serve(replica, slot));
        var hosted = _groups[id] = new(replica, slot, served, new MachineConditions(replica.Group, slot));
        replica.Loop.Jobs.Guard.Register(() => _groups.TryRemove(new(id, hosted)), replica.Ended);
        slot.Watch(new MachineHistory(replica.Loop, log, id, logger, replica.Ended), state => served.Value.Observe(state));
        return hosted;
    }

    /// <summary>The conditions of all replicas. It waits for no machine.</summary>
    public IEnumerable<HealthCondition> ReadConditions() => _groups.SelectMany(static one => one.Value.Conditions.Read());

    /// <summary>Whether an entry or a snapshot has brought a machine to this node's replica of a group.</summary>
    public bool HasMachine(GroupId group) => _groups.GetValueOrDefault(group)?.Slot.State is not null;

    /// <summary>The replica that runs the machine that is registered under a name; null if there is none.</summary>
    public (GroupReplica Replica, MachineRunner Runner)? Find(string name)
    {
        foreach (var (_, hosted) in _groups)
        {
            if (hosted.Slot.State is MachineRunner runner && runner.Registration.Name == name)
            {
                return (hosted.Replica, runner);
            }
        }

        return null;
    }

    /// <inheritdoc cref="MachineUpkeep.FireTimersAsync"/>
    public Task<bool> FireTimersAsync(GroupId group, ulong time, CancellationToken stop) =>
        _groups.GetValueOrDefault(group)?.Running?.Upkeep.FireTimersAsync(time, stop) ?? Task.FromResult(true);

    private Served Serve(GroupReplica replica, MachineSlot slot)
    {
        var others = new OtherReplicas(replica.Loop, replica.Group, peers);
        var upkeep = new MachineUpkeep(replica.Loop, replica, slot, publisher);
        var checks = new MachineChecks(replica.Loop, replica, slot, others, logger);
        replica.Loop.Jobs.Guard.Register(upkeep.Dispose, replica.Ended);
        replica.Loop.Jobs.Guard.Register(checks.Dispose, replica.Ended);
        return new(new(replica, slot, others, first), upkeep, checks);
    }

    private sealed record Hosted(GroupReplica Replica, MachineSlot Slot, Lazy<Served> Served, MachineConditions Conditions) : IGroupService
    {
        public Served? Running => Slot.State is null ? null : Served.Value;

        public bool IsDown =>
            Slot.State is { } state && !(MachineReplica.IsResponsive(state) && state is MachineRunner { IsTrusted: true });

        /// <summary>
        /// Whether a request asks about this replica itself: for its status, or whether its build can read some commands. A learner answers
        /// such requests too, instead of leaving them to a voter.
        /// </summary>
        public bool IsAboutReplica(in GroupRequest request) =>
            MachineRequest.Read(request.Bytes.Span).Kind is MachineRequestKind.Status or MachineRequestKind.Validate;

        public ValueTask<Outcome> ServeAsync(GroupRequest request, Recipient recipient, CancellationToken stop) =>
            Served.Value.Calls.ServeAsync(request, recipient, stop);

        public Task CheckpointAsync(CancellationToken stop) => Running?.Checks.CheckpointAsync(stop) ?? Task.CompletedTask;

        public Task<bool> MayRaiseAsync(bool isLeader, CancellationToken stop) =>
            Slot.State is MachineRunner ? Served.Value.Checks.HasReplayedAsync(stop) : Task.FromResult(isLeader);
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
