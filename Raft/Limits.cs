namespace Wetware.Raft;

/// <summary>The limits of this project, each with its unit and reason.</summary>
public static class Limits
{
    /// <summary>
    /// Parts of one configuration change. A group has a handful of members; replacing all of the largest sensible one
    /// needs twice its size.
    /// </summary>
    public const int ConfChangePartsMax = 64;

    /// <summary>
    /// Members of a group in all roles. It limits stack space. Groups are much smaller, because every write goes to every member.
    /// </summary>
    public const int MembersMax = 64;

    /// <summary>The highest index and term accepted from a message: far more than any group reaches, and safe to add to.</summary>
    public const ulong NumberMax = 1UL << 62;

    /// <summary>
    /// The default for the bytes of entries in one message: large enough to use the connection fully, and small enough not to delay
    /// heartbeats.
    /// </summary>
    public const ulong MessageBytesDefault = 1 << 20;

    /// <summary>
    /// The default for the appends in flight to one follower: enough for a connection with high latency. Further ones wait.
    /// </summary>
    public const int InflightMessagesDefault = 256;

    /// <summary>The default for the bytes of appends in flight to one follower; at least one message.</summary>
    public const ulong InflightBytesDefault = 16 * MessageBytesDefault;

    /// <summary>The default for the payload bytes of a leader's uncommitted entries. Above it, proposals are dropped.</summary>
    public const ulong UncommittedBytesDefault = 64 * MessageBytesDefault;

    /// <summary>
    /// Terms that an election skips at most if a disk may be an older copy. So two leaders hardly ever have the same term.
    /// </summary>
    public const ulong TermsSkippedMax = 1_000_000;

    /// <summary>
    /// Reads that wait at one leader for a quorum's confirmation. Further ones are dropped, and their requesters ask again.
    /// </summary>
    public const int PendingReadsMax = 1 << 16;
}
