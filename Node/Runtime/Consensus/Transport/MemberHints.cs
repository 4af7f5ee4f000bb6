namespace Wetware.Host.Consensus.Transport;

/// <summary>
/// Flags that a follower sends with each answer, and a leader with each heartbeat.
/// </summary>
[Flags]
internal enum MemberHints : byte
{
    None = 0,

    /// <summary>
    /// No client request at the follower is waiting for new commits, so the leader can delay a new commit index until its next message.
    /// </summary>
    CommitCanWait = 1,

    /// <summary>The follower's thread pool runs no work, so it should not lead.</summary>
    Starved = 2,

    /// <summary>This bit and <see cref="Leaving"/> together encode the follower's <see cref="Protocol.Departure"/>.</summary>
    Stopping = 4,

    Leaving = 8,

    /// <summary>From the leader: the receiver votes, or will once it has caught up.</summary>
    VotePlanned = 16,

    /// <summary>
    /// From the leader: some member has a problem that every node should report, so the receiver should ask the other members for details.
    /// </summary>
    Alert = 32,

    /// <summary>The follower has no memory even for data that internal commands add.</summary>
    MemoryFull = 64,

    /// <summary>
    /// The follower's disk is full, and what is left of its reserve is only for commands that remove much data, such as a purge.
    /// </summary>
    ReserveSpent = 128,
}
