namespace Wetware.Testing;

/// <summary>What <see cref="SimulatedCluster.InjectFaultsAsync"/> draws from. Each fault ends by itself.</summary>
[Flags]
public enum SimulatedFaults
{
    /// <summary>Only the steps of <see cref="SimulatedCluster.AddStep"/>.</summary>
    None = 0,

    /// <summary>A host is killed, and starts again later.</summary>
    Kill = 1 << 0,

    /// <summary>A host, and sometimes all nodes, lose power.</summary>
    PowerLoss = 1 << 1,

    /// <summary>A host freezes.</summary>
    Pause = 1 << 2,

    /// <summary>A host is cut off in both directions: either from all nodes on other hosts, or from just one other host.</summary>
    Partition = 1 << 3,

    /// <summary>A host can send to the nodes on other hosts but not receive from them, or the reverse.</summary>
    OneWayPartition = 1 << 4,

    /// <summary>The connections of a host are reset.</summary>
    ConnectionReset = 1 << 5,

    /// <summary>Packets between all hosts are slow: they take up to 100 ms, and rarely longer.</summary>
    Delay = 1 << 6,

    /// <summary>The wall clock of a host is wrong by up to an hour.</summary>
    ClockStep = 1 << 7,

    /// <summary>A disk is full.</summary>
    FullDisk = 1 << 8,

    /// <summary>Writes and syncs of a disk fail at random, each with a probability of up to 25 %.</summary>
    FailingDisk = 1 << 9,

    /// <summary>Syncs of a disk take up to 300 ms, and rarely longer.</summary>
    SlowDisk = 1 << 10,

    /// <summary>All of the above. They can overlap.</summary>
    Infrastructure = (1 << 11) - 1,

    /// <summary>The nodes are restarted in turn with their disks; see <see cref="Rollout.Restart"/>.</summary>
    RollingRestart = 1 << 11,

    /// <summary>The nodes are replaced in turn by new hosts; see <see cref="Rollout.Surge"/>.</summary>
    Surge = 1 << 12,

    /// <summary>The nodes are restarted in turn with empty disks; see <see cref="Rollout.Wipe"/>.</summary>
    Wipe = 1 << 13,

    /// <summary>The cluster grows or shrinks to between one and five nodes.</summary>
    Scale = 1 << 14,

    /// <summary>
    /// All actions of the operator. An action that discards a disk waits until the cluster is ready, and only short, mild faults overlap
    /// it.
    /// </summary>
    Operator = RollingRestart | Surge | Wipe | Scale,

    /// <summary>Everything.</summary>
    All = Infrastructure | Operator,
}
