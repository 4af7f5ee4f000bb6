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

    /// <summary>Asks the voters whether one of them runs a build with a higher version than the machine has.</summary>
    public async Task<bool> HasNewerAsync(MachineRecord record, GroupPlace place, CancellationToken stop) =>
        Array.Exists(await peers.DescribeAsync(place.Id, place.Holders, stop).ConfigureAwait(false), one => one.Version > record.Version);

    /// <summary>
    /// Stores the new version in the machine's record, after which nodes with an older version get no replica. Does nothing if a replica
    /// blocks the switch, or if the record or the group's members have changed since they were read.
    /// </summary>
    /// <returns>
    /// The blocking replicas: those that are unhealthy or have a lower version. A stopped standby learner does not block.
    /// </returns>
    public async Task<MachineReplicaInfo[]> TryRecordAsync(MachineRecord record, GroupPlace place, int version, CancellationToken stop)
    {
        var blocking = Array.FindAll(await peers.DescribeAsync(place, stop).ConfigureAwait(false), one =>
            !one.IsSound || one.Version < version
        );
        if (blocking.Length == 0)
        {
            // Write the group's planned members too, so that the write fails if a member was added since the replicas were asked.
            await groups.WriteAsync([place], machines.Put(record with { Version = version }), stop).ConfigureAwait(false);
        }

        return blocking;
    }
}
