using System.Collections.Concurrent;
using Wetware.Core;
using Wetware.Protocol.Machines;

namespace Wetware.Host.Services.Machines;

/// <summary>
/// Finds the Raft group of each application state machine, and asks its replicas for their status. Safe for concurrent use.
/// </summary>
/// <param name="registered">The machines that this node has registered.</param>
/// <param name="machines">The directory of the cluster's machines, read linearizably.</param>
/// <param name="local">The same directory, read from this node's possibly stale replica.</param>
/// <param name="groups">The planned members of the groups.</param>
/// <param name="peers">Asks their replicas.</param>
internal sealed class MachineLocator(
    IReadOnlyList<MachineRegistration> registered,
    MachineDirectory machines,
    MachineDirectory local,
    GroupDirectory groups,
    MachinePeers peers
)
{
    private volatile ConcurrentDictionary<string, GroupId> _known = new(StringComparer.Ordinal);

    public bool IsRegisteredHere(string name) => registered.Any(machine => machine.Name == name);

    /// <summary>
    /// Clears the cache of groups by machine name. Called when the directory has changed, because a name may have been removed.
    /// </summary>
    public void Forget() => _known = new(StringComparer.Ordinal);

    /// <summary>The group of a machine; null if the machine is registered, but has not started yet.</summary>
    /// <exception cref="WetwareException">There is no such machine, or group 1 has no quorum.</exception>
    public ValueTask<GroupId?> FindAsync(string name) => _known.TryGetValue(name, out var group) ? new(group) : LookUpAsync(name);

    private async ValueTask<GroupId?> LookUpAsync(string name)
    {
        var known = _known;
        var record = await local.FindAsync(name).ConfigureAwait(false) is { Switched: > 0 } stored
            ? stored
            : await machines.FindAsync(name).ConfigureAwait(false);
        if (record is not null)
        {
            return record.Switched > 0 ? known[name] = record.Group : null;
        }

        return IsRegisteredHere(name) || (await local.ListHostsAsync().ConfigureAwait(false)).Exists(host => host.Name == name)
            ? null
            : throw new WetwareException(
                FailureReason.NotFound,
                $"there is no machine '{name}': no node has registered it; see 'ww machine ls'"
            );
    }

    /// <exception cref="WetwareException">Group 1 has no quorum.</exception>
    public async Task<MachineInfo[]> ListAsync(Func<string, bool> isShown, CancellationToken stop)
    {
        var records = (await machines.ListAsync().ConfigureAwait(false)).FindAll(record =>
            isShown(record.Name) || (record.Former is { } former && isShown(former))
        );
        var places = await groups.ReadAsync().ConfigureAwait(false);
        return await Task.WhenAll(records.Select(DescribeAsync)).ConfigureAwait(false);

        async Task<MachineInfo> DescribeAsync(MachineRecord record)
        {
            var replicas = places.Find(one => one.Id == record.Group) is { } place
                ? await peers.DescribeAsync(place, stop).ConfigureAwait(false)
                : [];
            return new(record.Name, record.Group, record.Switched, replicas) { FormerName = record.Former };
        }
    }
}
