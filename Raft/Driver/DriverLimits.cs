namespace Wetware.Raft.Driver;

/// <summary>The limits of the driver, each with its unit and reason.</summary>
internal static class DriverLimits
{
    /// <summary>The largest command. A larger one is refused, because it would delay heartbeats and fill the log's segments.</summary>
    public const int CommandBytesMax = 4 << 20;

    /// <summary>The largest frame: one command and its headers. A connection that announces a larger one is closed.</summary>
    public const int FrameBytesMax = CommandBytesMax + (4 << 10);

    /// <summary>The size up to which commands share a frame, and the size of a chunk of a snapshot.</summary>
    public const int BatchBytesMax = 256 << 10;

    /// <summary>The size up to which commands share an entry. Beyond it, the fixed costs of an entry no longer matter.</summary>
    public const int PackedBytesMax = 16 << 10;

    /// <summary>With this many held requests, the loop gets them although more callers are resuming. It then works while those do.</summary>
    public const int HeldRequestsMax = 512;

    /// <summary>The bytes of unanswered commands or entries on their way to one peer. Further ones wait.</summary>
    public const int WindowBytesMax = 2 * CommandBytesMax;

    /// <summary>
    /// The bytes that wait for one connection, or for the loop. It has room for both windows. Beyond it, a sender drops frames, and a
    /// receiver stops reading.
    /// </summary>
    public const int QueuedBytesMax = 4 * WindowBytesMax;

    /// <summary>The calls in progress on one member. Further ones are refused.</summary>
    public const int CallsMax = 1 << 16;

    /// <summary>The bytes of the commands in progress on one member. Further ones are refused.</summary>
    public const int CallBytesMax = 256 << 20;

    /// <summary>The members of a group: half of the core's limit, because each can be in the middle of its replacement.</summary>
    public const int MembersMax = Limits.MembersMax / 2;

    /// <summary>The processes that a member keeps track of, and its incoming connections. Further ones are ignored or closed.</summary>
    public const int PeersMax = 8 * MembersMax;

    /// <summary>The longest address, in characters: a DNS name and a port.</summary>
    public const int AddressLengthMax = 260;

    /// <summary>The ticks in an election timeout. The leader sends a heartbeat at each tick.</summary>
    public const int ElectionTicks = 10;

    /// <summary>The ticks without an answer after which a request to a peer is sent again, and between two greetings.</summary>
    public const int RetryTicks = ElectionTicks / 2;

    /// <summary>The ticks of the timer after which a member that is still applying a batch tells its peers that it lives.</summary>
    public const int LateTicks = 2;

    /// <summary>The ticks of silence after which a peer counts as down, and the transfer of a snapshot as failed.</summary>
    public const int SilenceTicks = 4 * ElectionTicks;

    /// <summary>The ticks of silence after which a connection is closed. Without that, TCP would take minutes to notice a lost host.</summary>
    public const int ConnectionTicks = 20 * ElectionTicks;

    /// <summary>The size of a file of the log. It holds several of the largest commands.</summary>
    public const int SegmentBytes = 4 * CommandBytesMax;

    /// <summary>
    /// The growth of the log, in segments, after which a snapshot is taken. If the last snapshot is larger, its size counts instead, so that
    /// snapshots never write more than the log does.
    /// </summary>
    public const int SnapshotSegments = 2;

    /// <summary>
    /// A member waits for its turn to take a snapshot until its log has grown twice as much as usual, and by this many segments more. So a
    /// peer that hangs in <c>Save</c> cannot fill its disk.
    /// </summary>
    public const int TurnSegmentsMax = 16;

    /// <summary>
    /// The log that a leader keeps for a member that catches up, as a multiple of the growth between two snapshots. A member that is
    /// further behind needs a newer snapshot.
    /// </summary>
    public const int CatchUpGrowthsMax = 4;
}
