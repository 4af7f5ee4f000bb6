using Wetware.Host.Replication;
using Wetware.Protocol.Machines;

namespace Wetware.Host.Services.Machines;

/// <summary>
/// Decides that a machine gets a new version. That ends the way back, so each replica must have shown that its new build works. Safe for
/// concurrent use.
/// </summary>
internal sealed class VersionSwitch(MachineDirectory machines, GroupDirectory groups, MachinePeers peers)
{
    /// <summary>The highest version that all voters have registered.</summary>
    public static int Common(GroupPlace place, List<MachineHost> hosts) =>
        place.Holders.Min(node => hosts.Find(host => host.Node == node)?.Version ?? 0);

    /// <summary>Records a version, which keeps older builds out, unless a replica is in the way or the directory has changed.</summary>
    /// <returns>The replicas that are in the way. A spare that is down is not.</returns>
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
