using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Control.Groups;
using Wetware.Host.Control.Machines;
using Wetware.Host.Platform;
using Wetware.Host.Platform.Loops;
using Wetware.Host.Services.Machines;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Relay;

namespace Wetware.Host.Startup.Layers;

/// <summary>
/// This node's access to the application's state machines, and their background jobs. If there are no machines, it runs no task.
/// </summary>
internal sealed class MachineLayer : IAsyncDisposable
{
    private readonly MachineDirectory _local;
    private readonly BackgroundJob _placing;

    public MachineLayer(NodeEnvironment env, ConsensusLayer consensus, ReplicationLayer replication, QueueDirectory homes, GroupSites sites)
    {
        var options = env.Options;
        var router = replication.Router;
        var directory = replication.Directory;
        var machines = NewDirectory(isLinear: true);
        var publisher = new MachinePublisher(router, new GroupSenders(router, new Outboxes(router, env.Logger)), homes);
        var peers = new MachinePeers(router);
        var versions = new VersionSwitch(machines, directory, peers);
        var placement = new MachinePlacement(options.Machines, consensus.Group, machines, directory, router, sites, versions);
        _local = NewDirectory(isLinear: false);
        Coverage = new(_local, consensus.Group);
        Replicas = new MachineReplicas(consensus.StoredLog, publisher, peers, consensus.Group, env.Logger);
        Locator = new MachineLocator(options.Machines, machines, _local, directory, peers);
        Admin = new MachineAdmin(machines, directory, router, versions, Locator, peers, options.ProposalTimeout);
        _placing = new BackgroundJob("the placement of machines", TimeSpan.FromMilliseconds(250), PlaceAsync, env.Jobs);

        MachineDirectory NewDirectory(bool isLinear) => new(replication.KeysOf(ServiceNames.Machines, isLinear));

        async Task<bool> PlaceAsync(CancellationToken stop)
        {
            await Coverage.RefreshAsync().ConfigureAwait(false);
            return (
                    options.Machines.Count > 0
                    || (await _local.ListHostsAsync().ConfigureAwait(false)).Count > 0
                    || (await _local.ListPendingAsync().ConfigureAwait(false)).Count > 0
                ) && await placement.RunRoundAsync(stop).ConfigureAwait(false);
        }
    }

    public MachineReplicas Replicas { get; }

    public MachineCoverage Coverage { get; }

    public MachineLocator Locator { get; }

    public MachineAdmin Admin { get; }

    /// <summary>
    /// Called when the directory of Raft groups has changed. That includes every change of which members have registered a state machine.
    /// </summary>
    public void Wake()
    {
        Locator.Forget();
        _placing.Wake();
    }

    /// <summary>
    /// For the group of each machine, the members that can have a replica. It reads this node's replica of group 1, which can be behind.
    /// </summary>
    public Task<Dictionary<GroupId, IReadOnlySet<NodeId>>> FindEligibleAsync() => _local.FindEligibleAsync();

    public ValueTask DisposeAsync() => _placing.DisposeAsync();
}
