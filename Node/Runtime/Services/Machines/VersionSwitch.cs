using Wetware.Host.Replication;
using Wetware.Protocol.Machines;

namespace Wetware.Host.Services.Machines;

/// <summary>
/// Decides when an application's state machine switches to a new version. A switch rules out a rollback, so each replica must first have
/// shown that its new build works. Safe for concurrent use.
/// </summary>
internal sealed class VersionSwitch(MachineDirectory machines, GroupDirectory groups, MachinePeers peers)
{
    /// <summary>The highest version that all voters have registered.</summary>
    public static int Common(GroupPlace place, List<MachineHost> hosts) =>
        place.Holders.Min(node => hosts.Find(host => host.Node == node)?.Version ?? 0);

    /// <summary>Records a version, which keeps older builds out, unless a replica blocks the switch or the directory has changed.</summary>
    /// <returns>The blocking replicas: those that are unsound or have a lower version. A stopped standby learner does not block.</returns>
    public async Task<MachineReplicaInfo[]> TryRecordAsync(MachineRecord record, GroupPlace place, int version, CancellationToken stop)
    {
        var blocking = Array.FindAll(await peers.DescribeAsync(place, stop).ConfigureAwait(false), one =>
            !one.IsSound || one.Version < version
        );
        if (blocking.Length == 0)
        {
            // Write the group's entry too, so that the write fails if a member was added since the comparison.
            await groups.WriteAsync([place], machines.Put(record with { Version = version }), stop).ConfigureAwait(false);
        }

        return blocking;
    }
}
