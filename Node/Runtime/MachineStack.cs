using Microsoft.Extensions.Logging;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Loops;
using Wetware.Host.Services.Groups;
using Wetware.Host.Services.Machines;
using Wetware.Host.Services.Queues.Relay;

namespace Wetware.Host;

/// <summary>The state machines of applications as this node reaches them, and their upkeep. Without any, it runs no task.</summary>
internal sealed class MachineStack : IAsyncDisposable
{
    private readonly MachineDirectory _local;
    private readonly BackgroundJob _placing;

    /// <param name="options">The options of the node.</param>
    /// <param name="consensus">The groups of this node.</param>
    /// <param name="groups">The groups of the cluster.</param>
    /// <param name="directory">Their places.</param>
    /// <param name="sites">Describes the members as places.</param>
    /// <param name="logger">The logger of the node.</param>
    public MachineStack(
        RuntimeOptions options,
        ConsensusStack consensus,
        GroupStack groups,
        GroupDirectory directory,
        GroupSites sites,
        ILogger logger
    )
    {
        var (router, machines) = (groups.Router, NewDirectory(isLinear: true));
        var publisher = new MachinePublisher(router, new GroupSenders(router, new Outboxes(router, logger)), groups.Homes);
        var peers = new MachinePeers(router);
        var versions = new VersionSwitch(machines, directory, peers);
        var placement = new MachinePlacement(options.Machines, consensus.Group, machines, directory, router, sites, versions);
        _local = NewDirectory(isLinear: false);
        Replicas = new MachineReplicas(consensus.Loop, consensus.StoredLog, publisher, peers, options.ProposalTimeout, logger);
        Locator = new MachineLocator(options.Machines, machines, _local, directory, router, peers);
        Admin = new MachineAdmin(machines, directory, router, versions, Locator, options.ProposalTimeout);
        _placing = new BackgroundJob("the placement of machines", TimeSpan.FromMilliseconds(250), PlaceAsync, consensus.Loop.Jobs);

        MachineDirectory NewDirectory(bool isLinear) => new(groups.KeysOf(ServiceNames.Machines, isLinear));

        async Task<bool> PlaceAsync(CancellationToken stop) =>
            (
                options.Machines.Count > 0
                || (await _local.ListHostsAsync().ConfigureAwait(false)).Count > 0
                || (await _local.ListPendingAsync().ConfigureAwait(false)).Count > 0
            ) && await placement.RunRoundAsync(stop).ConfigureAwait(false);
    }

    public MachineReplicas Replicas { get; }

    public MachineLocator Locator { get; }

    public MachineAdmin Admin { get; }

    /// <summary>Called when the directory of groups has changed, which every change of the hosts of machines does too.</summary>
    public void Wake()
    {
        Locator.Forget();
        _placing.Wake();
    }

    /// <summary>For the group of each machine, the members that can have a replica. As current as this node's last read.</summary>
    public Task<Dictionary<GroupId, IReadOnlySet<NodeId>>> FindEligibleAsync() => _local.FindEligibleAsync();

    public ValueTask DisposeAsync() => _placing.DisposeAsync();
}
