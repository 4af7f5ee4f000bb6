namespace Wetware.Host.Consensus.Transport;

/// <summary>What a follower tells its leader with each answer, and a leader with each heartbeat. Release 0.1.0 sets none, and ignores all.</summary>
[Flags]
internal enum MemberHints : byte
{
    None = 0,

    /// <summary>No request waits for its state, so a new commit index can come with the next message.</summary>
    CommitCanWait = 1,

    /// <summary>Its thread pool runs no work, so it should not lead.</summary>
    Starved = 2,

    /// <summary>With the next bit, its <see cref="Protocol.Departure"/>.</summary>
    Stopping = 4,

    Leaving = 8,

    /// <summary>From the leader: the receiver votes, or will once it has caught up.</summary>
    VotePlanned = 16,

    /// <summary>From the leader: see the other members for a trouble that every node should report.</summary>
    Alert = 32,

    /// <summary>It has no memory for the data of the cluster itself either.</summary>
    MemoryFull = 64,

    /// <summary>Its disk is full, and the rest of its reserve is for commands that remove much data.</summary>
    ReserveSpent = 128,
}
