using System.Text;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Control.Groups;
using Wetware.Host.Control.Placement;
using Wetware.Host.Replication;
using Wetware.Host.Services;
using Wetware.Host.Services.Machines;
using Wetware.Host.Services.Queues;
using Wetware.Protocol;
using Wetware.Protocol.Machines;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Control.Machines;

/// <summary>
/// Registers this node's application state machines in the replicated directory. On the leader of the first group (group 1), it also
/// assigns each new machine a Raft group, switches each machine to new versions of its code, and completes the changes that operators
/// request. All its state is in the directory, so the next leader can continue. Calls of <c>RunRoundAsync</c> must not overlap.
/// </summary>
/// <param name="registered">The machines of this node.</param>
/// <param name="first">The first group.</param>
/// <param name="machines">The directory of machines, read linearizably.</param>
/// <param name="groups">The directory of groups.</param>
/// <param name="router">Reaches the groups.</param>
/// <param name="sites">Describes the members for the planner.</param>
/// <param name="versions">Decides when a machine can switch to a new version.</param>
internal sealed class MachinePlacement(
    IReadOnlyList<MachineRegistration> registered,
    RaftGroup first,
    MachineDirectory machines,
    GroupDirectory groups,
    GroupRouter router,
    GroupSites sites,
    VersionSwitch versions
)
{
    /// <returns>Whether work is left for this node, or for the next leader.</returns>
    public async Task<bool> RunRoundAsync(CancellationToken stop)
    {
        if (!first.Status.IsReady || first.Status.Level < ClusterLevel.Min)
        {
            return true;
        }

        var self = first.Status.Node;
        var hosts = await machines.ListHostsAsync().ConfigureAwait(false);
        var own = registered
            .Select(machine => new MachineHost(self, machine.Name, machine.Version, machine.Replicas, machine.HoldUpgrade))
            .ToList();
        var gone = hosts.FindAll(host =>
            host.Node == self ? !own.Exists(one => one.Name == host.Name) : first.Status.IsLeader && first.Directory.Find(host.Node) is null
        );
        if (gone.Count > 0 || own.Except(hosts).Any())
        {
            await machines.ChangeHostsAsync(own.Except(hosts), gone, stop).ConfigureAwait(false);
            return true;
        }

        var records = await machines.ListAsync().ConfigureAwait(false);
        var places = await groups.ReadAsync().ConfigureAwait(false);
        List<Func<Task>> steps =
        [
            .. records.Select(record => NextStep(record, places, hosts.FindAll(host => record.Has(host.Name)), stop)).OfType<Func<Task>>(),
        ];
        foreach (var (group, entry) in await machines.ListPendingAsync().ConfigureAwait(false))
        {
            steps.Add(() => CompleteAsync(group, entry, stop));
        }

        if (
            hosts.GroupBy(static host => host.Name).FirstOrDefault(named => !records.Exists(record => record.Has(named.Key))) is
            { } unplaced
        )
        {
            steps.Add(() => AddAsync([.. unplaced], places, stop));
        }

        await Task.WhenAll(first.Status.IsLeader ? steps.Select(static step => step()) : []).ConfigureAwait(false);
        return steps.Count > 0;
    }

    private Func<Task>? NextStep(MachineRecord record, List<GroupPlace> places, List<MachineHost> hosts, CancellationToken stop)
    {
        // Nothing to do until the machine's group is founded (bootstrapped). The founding changes the directory, which starts another
        // round.
        if (places.Find(place => place.Id == record.Group) is not { IsFounded: true } place)
        {
            return null;
        }

        var common = VersionSwitch.Common(place, hosts);
        var isHeld = hosts.Exists(host => host.HoldsUpgrade && place.Holders.Contains(host.Node));
        return record.Switched < record.Version ? () => SwitchAsync(record, stop)
            : common > record.Version && !isHeld ? () => versions.TryRecordAsync(record, place, common, stop)
            : null;
    }

    private async Task AddAsync(List<MachineHost> hosts, List<GroupPlace> places, CancellationToken stop)
    {
        var name = hosts[0].Name;
        var id = new GroupId((ulong)places.Count + 2);
        if (id.Value > GroupInfo.GroupsMax)
        {
            throw new WetwareException(
                FailureReason.Exhausted,
                $"machine '{name}' gets no group: a cluster has at most {GroupInfo.GroupsMax}"
            );
        }

        var members = await sites.DescribeAsync(await router.Peers.SurveyAsync([], stop).ConfigureAwait(false)).ConfigureAwait(false);
        var place = new Planner(members, places).Add(id, hosts[0].Replicas, hosts: hosts.Select(static host => host.Node).ToHashSet())
            ?? throw new WetwareException(
                FailureReason.Unavailable,
                $"no node that has registered machine '{name}' runs, can vote and has room"
            );
        var version = hosts.Where(host => place.Wanted.Contains(host.Node)).Min(static host => host.Version);
        await groups.WriteAsync([place], machines.Put(new(name, id, version, Switched: 0, Revision: 0)), stop).ConfigureAwait(false);
    }

    /// <summary>Switches a machine's group to the version in its record. Each step is idempotent.</summary>
    private async Task SwitchAsync(MachineRecord record, CancellationToken stop)
    {
        var entry = MachineRequests.Switch(record.Version, first.Status.Level).Encode(Encoding.UTF8.GetBytes(record.Name));
        await CommitAsync(record.Group, entry, stop).ConfigureAwait(false);
        await machines.WriteAsync(record with { Switched = record.Version }, stop).ConfigureAwait(false);
    }

    private async Task CompleteAsync(GroupId group, KeyEntry pending, CancellationToken stop)
    {
        await CommitAsync(group, pending.Value, stop).ConfigureAwait(false);
        await machines.EndPendingAsync(pending, stop).ConfigureAwait(false);
    }

    private async Task CommitAsync(GroupId group, ReadOnlyMemory<byte> entry, CancellationToken stop)
    {
        // Raise the cluster level first: a new group starts at level 1 (the oldest behaviour), where entries for a machine have no effect.
        await router.ExecuteAsync(QueueCommand.RaiseLevel(first.Status.Level).In(group), stop).ConfigureAwait(false);
        _ = GroupCalls.ReplyOf(group, await router.SendAsync(new(group, RequestKind.Command, entry), stop).ConfigureAwait(false));
    }
}
