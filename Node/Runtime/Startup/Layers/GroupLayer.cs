using System.Collections.Concurrent;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Control.Digests;
using Wetware.Host.Control.Groups;
using Wetware.Host.Control.Members;
using Wetware.Host.Control.State;
using Wetware.Host.Control.Upgrades;
using Wetware.Host.Platform;
using Wetware.Host.Platform.Net;
using Wetware.Host.Replication;
using Wetware.Host.Services;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Local;
using Wetware.Protocol.Queues;
using Wetware.Queue;

namespace Wetware.Host.Startup.Layers;

/// <summary>
/// The control plane: the members, the placement of Raft groups and application state machines, upgrades and readiness. While there is only
/// the first group (group 1), it runs no task and writes nothing.
/// </summary>
internal sealed class GroupLayer : IAsyncDisposable
{
    private readonly NodeEnvironment _env;
    private readonly PeerPool _pool;
    private readonly ConsensusLayer _consensus;
    private readonly ReplicationLayer _replication;
    private readonly Lazy<MachineLayer> _machines;
    private readonly LevelSync _levels;
    private readonly GroupUpkeep _upkeep;
    private readonly ConcurrentDictionary<GroupId, QueueUpkeep> _queues = new();

    // The values that the Raft loop has last seen in the first group, to detect changes.
    private ulong _keysRevision;
    private ulong _directoryRevision;
    private int _level;

    public GroupLayer(
        NodeEnvironment env,
        AccessLayer access,
        MembershipLayer membership,
        ConsensusLayer consensus,
        ReplicationLayer replication
    )
    {
        _env = env;
        _pool = access.Pool;
        _consensus = consensus;
        _replication = replication;
        var first = consensus.Group;
        var directory = replication.Directory;
        var peers = replication.Peers;

        Members = new(env, consensus, access.Pool, new GossipedHosts(membership.Gossip.Table), directory);
        var sites = new GroupSites(first.Directory, () => Members.DescribeAsync(first.Id), env.Options.ReplaceDeadAfter);
        Homes = new(replication.KeysOf(GroupDirectory.Service), Router, FindLedAsync);
        _machines = new(() => new(env, consensus, replication, Homes, sites));
        Admin = new(directory, peers, sites, Homes, Router);
        Surveyor = new(directory, peers, sites, () => Machines.FindEligibleAsync());
        Recovery = new(directory, Surveyor, Router, RestartMachineAsync);
        Handover = new(consensus.Loop, first, Surveyor, env.Options.LeaveOnStop, env.Logger);
        Upgrade = new(first, consensus.Folder, peers, Router, directory, env.Logger);
        Digests = new(consensus.Loop, peers, env.Options.Release);
        _levels = env.Own(new LevelSync(consensus.Loop.Groups, Router, consensus.Folder, Upgrade, env.Jobs));
        _upkeep = new(env, consensus, replication, Surveyor, _levels);

        var monitor = env.Own(new ClusterMonitor(first, Surveyor, env.Jobs));
        monitor.Missing += consensus.LinkMonitor.SetMissing;
        CommandBudget = new(env.Options.Budget, consensus.States.Memory, monitor.AlarmsOf);
        Readiness = env.Own(new ReadinessMonitor(env.Options.Machines, consensus, replication, this));
        consensus.Health.AddReports(() => monitor.Conditions.Select(one => Machines.Coverage.Explain(one)));
        consensus.Health.Add(() => _machines.IsValueCreated ? Machines.Coverage.Conditions : []);
        consensus.Health.Add(Members.ReadConditions);
        consensus.Health.Add(() => _queues.SelectMany(static one => one.Value.Conditions));
        consensus.Health.Add(Readiness.ReadConditions);
        Router.First.Replica.Post(WatchFirstGroup);
        if (env.Options.Machines.Count > 0)
        {
            Machines.Wake();
        }
    }

    public MemberHandler Members { get; }

    public CommandBudget CommandBudget { get; }

    public QueueDirectory Homes { get; }

    public GroupAdmin Admin { get; }

    public GroupRecovery Recovery { get; }

    public MachineLayer Machines => _machines.Value;

    public GroupSurveyor Surveyor { get; }

    public VoteHandover Handover { get; }

    public ReadinessMonitor Readiness { get; }

    public ClusterUpgrade Upgrade { get; }

    public DigestExchange Digests { get; }

    private GroupRouter Router => _replication.Router;

    /// <summary>Lists all Raft groups except group 1.</summary>
    public async Task<IEnumerable<GroupId>> ListAsync() =>
        (await _replication.Directory.ReadAsync().ConfigureAwait(false)).Select(static place => place.Id);

    public async ValueTask DisposeAsync()
    {
        await Machines.DisposeAsync().ConfigureAwait(false);
        foreach (var local in Router.Local)
        {
            End(local);
        }
    }

    private void WatchFirstGroup()
    {
        _queues[_consensus.Group.Id] = new(_replication.First, Router, _env.Logger);
        _consensus.States.Watch(ChangeReplica);
        _consensus.Queues.Observed += Observe;
        Observe(_consensus.Queues.Current);
        Readiness.Observe(_directoryRevision);
        _consensus.Group.WatchMembers(() =>
        {
            if (_directoryRevision > 0)
            {
                _upkeep.MembersChanged();
            }
        });
    }

    /// <summary>
    /// Registers a new replica with the router, with its queues and its application state machine. A null state unregisters the replica.
    /// </summary>
    private void ChangeReplica(RaftGroup group, GroupState? state)
    {
        if (state is null)
        {
            End(Router.Remove(group.Id));
            return;
        }

        var replica = new GroupReplica(group, _consensus, _pool);
        var queues = new ReplicaQueues(replica, state.Queues, _replication.Payloads);
        _queues[group.Id] = new(queues, Router, _env.Logger);
        Router.Add(new(replica, queues, Machines.Replicas.Add(replica, state.Application)));
        _levels.Wake();
    }

    private void End(LocalGroup local)
    {
        _queues.TryRemove(local.Group.Id, out var upkeep);
        upkeep?.Dispose();
        local.Replica.Dispose();
    }

    private void Observe(QueueMachine state)
    {
        if (state.Level != _level)
        {
            _level = state.Level;
            _levels.Observe(_level);
        }

        if (state.Revision == _keysRevision)
        {
            return;
        }

        var revision = state.RevisionOf(GroupDirectory.Version);
        _keysRevision = state.Revision;
        if (revision != _directoryRevision)
        {
            _directoryRevision = revision;
            _upkeep.DirectoryChanged();
            Readiness.Observe(revision);
            Machines.Wake();
        }
    }

    /// <summary>
    /// The groups other than the first that have a leader and can take new queues. A group with a state machine is left out: it gets a
    /// queue only if the queue's creator names that group.
    /// </summary>
    private async Task<List<GroupId>> FindLedAsync()
    {
        if (!(await ListAsync().ConfigureAwait(false)).Any())
        {
            return [];
        }

        var all = await Admin.ListAsync(CancellationToken.None).ConfigureAwait(false);
        var machines = await Machines.FindEligibleAsync().ConfigureAwait(false);
        return [.. from one in all.Skip(1) where one.Leader != NodeId.None && !machines.ContainsKey(one.Id) select one.Id];
    }

    private async Task<QueueOperation[]> RestartMachineAsync(GroupId group)
    {
        var machines = new Services.Machines.MachineDirectory(_replication.KeysOf(Client.ServiceNames.Machines));
        return (await machines.ListAsync().ConfigureAwait(false)).Find(one => one.Group == group) is { } record
            ? machines.Put(record with { Switched = 0 })
            : [];
    }
}
