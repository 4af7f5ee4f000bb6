using Microsoft.Extensions.Logging;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Consensus;
using Wetware.Host.Loops;
using Wetware.Host.Net;
using Wetware.Host.Services.Digests;
using Wetware.Host.Services.Groups;
using Wetware.Host.Services.Members;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Access;
using Wetware.Host.Services.Queues.Replication;
using Wetware.Host.Services.Queues.Splits;
using Wetware.Host.Services.Upgrades;
using Wetware.Protocol.Queues;
using Wetware.Queue;

namespace Wetware.Host;

/// <summary>
/// The queues of all groups as this node reaches them, and the upkeep of their placement. While there is only the first group, it runs no
/// task and writes nothing.
/// </summary>
internal sealed class GroupStack : IAsyncDisposable
{
    private readonly ConsensusStack _consensus;
    private readonly GroupDirectory _directory;
    private readonly Lazy<GroupController> _controller;
    private readonly Lazy<FormerMember> _former;
    private readonly Lazy<MachineStack> _machines;
    private readonly BackgroundJob _following;
    private readonly BackgroundJob _placing;
    private readonly BackgroundJob _splitting;
    private readonly LevelSync _levels;
    private (ulong Keys, ulong Directory) _revisions;
    private int _level = Protocol.ClusterLevel.First;

    public GroupStack(
        RuntimeOptions options,
        ConsensusStack consensus,
        MembershipStack membership,
        PeerPool pool,
        MemberHandler handler,
        ILogger logger
    )
    {
        var (loop, first) = (consensus.Loop, consensus.Group);
        var proposer = NewProposer(first, () => consensus.Health.Note);
        var peers = new GroupPeers(consensus.Health, first, pool, node => membership.Find(node, first.Directory));
        var sites = new GroupSites(first.Directory, () => handler.DescribeAsync(first.Id), options.ReplaceDeadAfter);
        (_consensus, Commands) = (consensus, new QueueSender(proposer, first.Id));
        var keys = KeysOf(GroupDirectory.Service);
        _directory = new GroupDirectory(keys, KeysOf(GroupDirectory.Service, isLinear: false));
        Router = new GroupRouter(_directory, peers, options.ProposalTimeout);
        Router.Add(new ReplicaQueues(proposer, consensus.Machine, loop, first, Router, logger));
        Homes = new QueueDirectory(keys, Router, FindLedAsync);
        Admin = new GroupAdmin(_directory, peers, sites, Homes, Router);
        Backups = new ClusterBackups(consensus.Backups, _directory, peers, Router);
        Handler = new GroupHandler(loop, consensus.StoredLog, Router, _directory, Backups);
        Upgrade = new ClusterUpgrade(first, consensus.Folder, peers, Router, _directory, logger);
        Digests = new DigestExchange(loop, peers, options.Release);
        _levels = new LevelSync(loop.Groups, consensus.Folder, Upgrade, loop.Jobs);
        handler.WhyNeeded = Admin.WhyNeeded;
        _machines = new(() => new MachineStack(options, consensus, this, _directory, sites, logger));
        Router.Machines = new(() => Machines.Replicas);
        Surveyor = new GroupSurveyor(first, _directory, peers, sites, () => Machines.FindEligibleAsync());
        Monitor = new ClusterMonitor(first, Surveyor, loop.Jobs);
        Admission = new CommandAdmission(options.Budget, consensus.Queues.Memory, Monitor.AlarmsOf);
        Recovery = new GroupRecovery(_directory, Surveyor, Router, RestartMachineAsync);
        consensus.Health.Reported = () => Monitor.Conditions;
        consensus.Health.Add(() => Router.Replicas.SelectMany(static replica => replica.Conditions));
        Handover = new VoteHandover(loop, first, Surveyor, options.LeaveOnStop, logger);
        Readiness = new ReadinessMonitor(options.Machines, consensus, this);
        consensus.Health.Add(Readiness.ReadConditions);
        _controller = new(() => new GroupController(loop, first, _directory, peers, Router, Surveyor, logger));
        _former = new(() => new FormerMember(first, peers));
        _following = new BackgroundJob("the replicas of groups", TimeSpan.FromMilliseconds(500), FollowAsync, loop.Jobs);
        _placing = new BackgroundJob("the placement of groups", TimeSpan.FromSeconds(2), PlaceAsync, loop.Jobs);
        _splitting = new BackgroundJob("the split of a group", TimeSpan.FromMilliseconds(250), stop => SplitAsync(logger, stop), loop.Jobs);
        _ = loop.Post(new RaftEvent(RaftEventKind.Call, first.Id) { Subject = () => Start(Change) });
        if (options.Machines.Count > 0)
        {
            Machines.Wake();
        }

        Proposer NewProposer(RaftGroup group, Func<string?> note) =>
            new(
                loop,
                group,
                new Forwarder(group, pool, node => membership.Find(node, first.Directory), options.ProposalTimeout),
                options.ProposalTimeout,
                note
            );

        void Change(RaftGroup group, QueueStateMachine? machine)
        {
            if (machine is null)
            {
                Router.Remove(group.Id);
                return;
            }

            var own = NewProposer(group, () => $"group {group.Id} has no leader; see 'ww group ls'");
            var replica = new ReplicaQueues(own, machine, loop, group, Router, logger);
            replica.Start();
            Machines.Replicas.Add(replica, machine.Hosted);
            Router.Add(replica);
            _levels.Wake();
        }
    }

    public JobSupervisor Jobs => _consensus.Loop.Jobs;

    public GroupRouter Router { get; }

    /// <summary>Carries out commands of the node itself in the first group.</summary>
    public QueueSender Commands { get; }

    public CommandAdmission Admission { get; }

    public QueueDirectory Homes { get; }

    public GroupAdmin Admin { get; }

    public GroupRecovery Recovery { get; }

    public ClusterMonitor Monitor { get; }

    public ClusterBackups Backups { get; }

    public MachineStack Machines => _machines.Value;

    public GroupSurveyor Surveyor { get; }

    public VoteHandover Handover { get; }

    public ReadinessMonitor Readiness { get; }

    public GroupHandler Handler { get; }

    public ClusterUpgrade Upgrade { get; }

    public DigestExchange Digests { get; }

    private bool IsDiskFull => _consensus.Loop.DiskFault == Consensus.Alarms.DiskFault.Full;

    /// <summary>The groups after the first.</summary>
    public async Task<IEnumerable<GroupId>> ListAsync() =>
        (await _directory.ReadAsync().ConfigureAwait(false)).Select(static place => place.Id);

    /// <summary>The keys that the node keeps for a service.</summary>
    public ReservedKeys KeysOf(string service, bool isLinear = true) => new(service, Commands, query => ReadAsync(query, isLinear));

    /// <summary>Answers a query of the node itself from the first group.</summary>
    public Task<byte[]> ReadAsync(ReadOnlyMemory<byte> query, bool isLinear) =>
        isLinear
            ? Router.First.Proposer.QueryAsync(query, _consensus.Machine)
            : Router.First.Proposer.QueryLocalAsync(query, _consensus.Machine);

    public async ValueTask DisposeAsync()
    {
        await Readiness.DisposeAsync().ConfigureAwait(false);
        await Monitor.DisposeAsync().ConfigureAwait(false);
        await _following.DisposeAsync().ConfigureAwait(false);
        await Machines.DisposeAsync().ConfigureAwait(false);
        await _levels.DisposeAsync().ConfigureAwait(false);
        await _placing.DisposeAsync().ConfigureAwait(false);
        Backups.Dispose();
        await _splitting.DisposeAsync().ConfigureAwait(false);
        Router.Stop();
    }

    private void Start(Action<RaftGroup, QueueStateMachine?> change)
    {
        Router.First.Start();
        _consensus.Queues.Watch(change);
        _consensus.Machine.Observed += Observe;
        Observe(_consensus.Machine.Current);
        Readiness.Observe(_revisions.Directory);
        _consensus.Group.WatchMembers(() =>
        {
            if (_revisions.Directory > 0)
            {
                _placing.Wake();
            }
        });
    }

    private void Observe(QueueMachine machine)
    {
        if (machine.Level != _level)
        {
            _level = machine.Level;
            _levels.Observe(_level);
        }

        if (machine.Revision == _revisions.Keys)
        {
            return;
        }

        var before = _revisions.Directory;
        _revisions = (machine.Revision, machine.RevisionOf(GroupDirectory.Version));
        if (_revisions.Directory != before)
        {
            _following.Wake();
            _placing.Wake();
            _splitting.Wake();
            Readiness.Observe(_revisions.Directory);
            Machines.Wake();
        }
    }

    /// <summary>The groups of machines get only the queues that ask for them.</summary>
    private async Task<List<GroupId>> FindLedAsync()
    {
        if ((await _directory.ReadAsync().ConfigureAwait(false)).Count == 0)
        {
            return [];
        }

        var (all, machines) = (
            await Admin.ListAsync(CancellationToken.None).ConfigureAwait(false),
            await Machines.FindEligibleAsync().ConfigureAwait(false)
        );
        return [.. from one in all.Skip(1) where one.Leader != NodeId.None && !machines.ContainsKey(one.Id) select one.Id];
    }

    private async Task<QueueOperation[]> RestartMachineAsync(GroupId group)
    {
        var machines = new Services.Machines.MachineDirectory(KeysOf(Client.ServiceNames.Machines));
        return (await machines.ListAsync().ConfigureAwait(false)).Find(one => one.Group == group) is { } record
            ? machines.Put(record with { Switched = 0 })
            : [];
    }

    private async Task<bool> FollowAsync(CancellationToken stop)
    {
        var isReady = _consensus.Group.Status.IsReady;

        // Neither a removed member nor one with a full disk gets the changes of the directory.
        if ((!isReady || IsDiskFull) && _consensus.Loop.Groups.All.Length > 1)
        {
            await FollowAsync(await _former.Value.FindLeftAsync(stop).ConfigureAwait(false)).ConfigureAwait(false);
        }

        var places = await _directory.ReadAsync(isLinear: isReady).WaitAsync(stop).ConfigureAwait(false);
        if (isReady)
        {
            await FollowAsync(places).ConfigureAwait(false);
        }

        return !isReady;
    }

    private async Task FollowAsync(List<Placement.GroupPlace> places)
    {
        var first = _consensus.Group;
        if (
            await _consensus
                .Loop.CallAsync(first.Id, () => places.Count(place => !_consensus.Replicas.Follow(place, first.Directory)))
                .ConfigureAwait(false) > 0
        )
        {
            _following.Wake();
        }
    }

    private async Task<bool> PlaceAsync(CancellationToken stop)
    {
        if (
            _consensus.Group.Status is { IsLeader: true, IsReady: true }
            && await _controller.Value.RunRoundAsync(stop).ConfigureAwait(false)
        )
        {
            _placing.Wake();
        }
        else if (!_consensus.Group.Status.IsReady || IsDiskFull)
        {
            _following.Wake();
        }

        return true;
    }

    private async Task<bool> SplitAsync(ILogger logger, CancellationToken stop)
    {
        var plan = SplitPlan.Decode(
            (await Router.AskAsync(QueueQuery.Get(SplitPlan.Key) with { IsStale = true }, stop).ConfigureAwait(false)).Keys
        );
        using var leading = CancellationTokenSource.CreateLinkedTokenSource(_consensus.Group.Leadership, stop);
        try
        {
            if (plan is not null && _consensus.Group.Status.IsLeader && _directory.Places.GetValueOrDefault(plan.Target)?.IsFounded == true)
            {
                await _levels.AlignAsync([plan.Source, plan.Target], leading.Token).ConfigureAwait(false);
                var retry = new Retry(TimeSpan.FromMilliseconds(50));
                await Splitter.RunAsync(Router, () => retry.DelayAsync(leading.Token), logger, leading.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (leading.IsCancellationRequested)
        {
            // The next leader continues.
        }

        return plan is not null;
    }
}
