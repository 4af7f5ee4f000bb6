namespace Wetware.Host.Consensus.Transport;

/// <summary>What a follower tells its leader with each answer. Release 0.1.0 sets none, and ignores all.</summary>
[Flags]
internal enum MemberHints : byte
{
    None = 0,

    /// <summary>No request waits for its state, so a new commit index can come with the next message.</summary>
    CommitCanWait = 1,

    /// <summary>Its thread pool runs no work, so it should not lead.</summary>
    Starved = 2,
}
