namespace Wetware.Fuzz.Raft;

/// <summary>
/// Kinds of simulated environments. All except the first are designed to cause events that would be rare with random settings.
/// </summary>
internal enum World
{
    /// <summary>All settings are chosen at random.</summary>
    Any,

    /// <summary>Leaders remove themselves together with another voter, while their last messages are still in flight.</summary>
    Removals,

    /// <summary>Disks are much slower than the network, and loops handle all arrived messages in one turn.</summary>
    SlowDisks,

    /// <summary>
    /// Two full voters and a witness with frequent power failures. One of the two is lost permanently, and the other must continue with the
    /// witness.
    /// </summary>
    Witness,

    /// <summary>Nodes catch up by snapshots again and again, from several leaders at the same time.</summary>
    Transfers,

    /// <summary>Clients are idle, groups stop their heartbeats (sleep), and nodes are damaged or lost permanently.</summary>
    Asleep,

    /// <summary>
    /// Two full voters and a witness with very slow disks, so that power mostly fails before a node's last messages are durable.
    /// </summary>
    Power,

    /// <summary>Logs are long, written in large batches and never compacted. Sectors fail in them, and power fails during writes.</summary>
    Rot,

    /// <summary>
    /// Members are added, removed, replaced and promoted; disks are wiped or replaced by older copies; leaders are paused; and messages are
    /// late. Meanwhile, the leader automatically replaces silent members.
    /// </summary>
    Operator,

    /// <summary>Reads use leases, clocks drift up to the allowed limit, and leaders are isolated or paused again and again.</summary>
    Leases,

    /// <summary>Segments are short, so that the log gives room back all the time, and the power fails while it does.</summary>
    Reclaims,

    /// <summary>Nodes restart so often and so quickly that answers to their earlier runs still arrive.</summary>
    Restarts,

    /// <summary>Configurations stay joint while leaders fail, and changes of the members overlap.</summary>
    Joint,

    /// <summary>Terms change quickly, and many messages arrive several terms late.</summary>
    Stragglers,

    /// <summary>
    /// All settings are random, but only a random subset of the faults happens, and often (swarm testing, Groce et al. 2012).
    /// </summary>
    Swarm,

    /// <summary>
    /// Successive seeds go through all other kinds. Each also runs the trials of a log, a Raft member and a replica's storage alone. In
    /// some seeds, followers detect a leader's crash, and campaign before their election timeout.
    /// </summary>
    Mix,

    /// <summary>All logs lose sectors and whole batches at once, so that no member can lead before it has repaired its log.</summary>
    Holes,
}
