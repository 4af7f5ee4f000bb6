namespace Wetware.Testing.Simulations;

/// <summary>The faults of a simulated cluster, and the actions of its operators.</summary>
internal enum FaultKind
{
    /// <summary>The nodes are split into two parts that cannot reach each other, or only in one direction.</summary>
    Split,

    /// <summary>All nodes can reach each other again.</summary>
    Mend,

    /// <summary>A process ends, mostly because of a power failure.</summary>
    Crash,

    /// <summary>With a probability of 20 %, all nodes crash at once. Otherwise, nothing happens.</summary>
    CrashAll,

    /// <summary>A node is paused for a while.</summary>
    Pause,

    /// <summary>No sync of a node completes for a while.</summary>
    Stall,

    /// <summary>The leader is told to transfer its leadership.</summary>
    Transfer,

    /// <summary>Members change at random.</summary>
    Members,

    /// <summary>The leader and another voter are removed together, and later added again.</summary>
    LeaderLeaves,

    /// <summary>Syncs of a disk fail.</summary>
    FailSyncs,

    /// <summary>A disk fills up.</summary>
    FillUp,

    /// <summary>Reads of a disk fail.</summary>
    FailReads,

    /// <summary>Some or all data on a node's disk is lost.</summary>
    Damage,

    /// <summary>A write is misdirected: it lands at a wrong position of its file.</summary>
    Misdirect,

    /// <summary>An operator orders a change of the members, as with <c>ww member</c>.</summary>
    Order,

    /// <summary>The leader is paused for longer than an election takes.</summary>
    FreezeLeader,

    /// <summary>A host loses its disk, and restarts with an empty one.</summary>
    Wipe,

    /// <summary>A disk is replaced by an older copy of it.</summary>
    OldCopy,

    /// <summary>
    /// A follower is lost permanently, at a moment when its leader and a witness (a voter that stores no payloads) can continue without it.
    /// </summary>
    FollowerGone,

    /// <summary>The leader is asked for a second change of the members before the first can be committed.</summary>
    Overlap,

    /// <summary>
    /// About half of the voters are exchanged, and the group stays in joint consensus, where it needs a majority of both the old and the
    /// new voters, until a later change.
    /// </summary>
    StayJoint,

    /// <summary>A node is cut off from all others.</summary>
    Isolate,

    /// <summary>The power fails, and all nodes lose sectors of their logs. Each entry survives on some node.</summary>
    DamageAll,
}
