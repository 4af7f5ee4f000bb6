namespace Wetware.Raft;

/// <summary>The limits of the Raft consensus core, each with its unit and reason.</summary>
internal static class Limits
{
    /// <summary>
    /// The maximum number of single changes in one configuration change. A longer one is invalid. Replacing all members of a group takes
    /// two changes for each member.
    /// </summary>
    public const int ConfChangePartsMax = 64;

    /// <summary>
    /// The maximum number of members of a group, in all roles. A larger configuration is rejected. The limit bounds the arrays that quorum
    /// calculations allocate on the stack.
    /// </summary>
    public const int MembersMax = 64;

    /// <summary>The highest index and term accepted from a message: far more than any group reaches, and safe to add to.</summary>
    public const ulong NumberMax = 1UL << 62;

    /// <summary>
    /// The default limit on the bytes of entries in one message: large enough to use the connection fully, and small enough not to delay
    /// heartbeats.
    /// </summary>
    public const ulong MessageBytesDefault = 1 << 20;

    /// <summary>
    /// The default limit on the number of appends in flight to one follower: enough for a connection with high latency. Further ones wait.
    /// </summary>
    public const int InflightMessagesDefault = 256;

    /// <summary>
    /// The default limit on the bytes of appends in flight to one follower. It must not be below the size limit of one message.
    /// </summary>
    public const ulong InflightBytesDefault = 16 * MessageBytesDefault;

    /// <summary>The default limit on the payload bytes of a leader's uncommitted entries. Above it, proposals are dropped.</summary>
    public const ulong UncommittedBytesDefault = 64 * MessageBytesDefault;

    /// <summary>
    /// The maximum number of terms that an election jumps ahead if a voter's disk may be an older copy, without its latest votes. The skip
    /// is random, so the new term is very unlikely to be one that already had a leader.
    /// </summary>
    public const ulong TermsSkippedMax = 1_000_000;

    /// <summary>
    /// The maximum number of reads that wait at one leader for a quorum's confirmation. Further ones are dropped, and their requesters ask
    /// again.
    /// </summary>
    public const int PendingReadsMax = 1 << 16;
}
