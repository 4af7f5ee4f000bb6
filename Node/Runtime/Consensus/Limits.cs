namespace Wetware.Host.Consensus;

/// <summary>The limits of the consensus, each with its unit and its reason.</summary>
internal static class Limits
{
    /// <summary>
    /// The maximum number of one node's proposals that wait for their outcome. Further proposals end as dropped, so that memory stays
    /// bounded.
    /// </summary>
    public const int ProposalsPendingMax = 65_536;

    /// <summary>Once this many events are queued, the Raft loop starts its next turn (iteration) without waiting for more.</summary>
    public const int TurnEventsEnough = 128;

    /// <summary>
    /// If at least this many batches of callers wait for the thread pool to resume them, the next turn (iteration of the Raft loop) waits a
    /// moment. Their next proposals then share its disk sync.
    /// </summary>
    public const int TurnBatchesAwaited = 2;

    /// <summary>
    /// Microseconds that a turn waits for each batch of callers that are about to resume: about the time that a batch takes to run.
    /// </summary>
    public const int TurnGatherMicrosecondsPerBatch = 5;

    /// <summary>The maximum time in microseconds that a turn waits for more proposals: about the duration of a turn.</summary>
    public const int TurnGatherMicrosecondsMax = 40;

    /// <summary>
    /// The number of appends of one group that may wait for the disk at any time. Beyond it, the Raft core's output waits for a tick.
    /// </summary>
    public const int AppendsInFlightUsual = 64;

    /// <summary>
    /// The maximum number of appends of one group that wait for the disk. At this limit, the member falls silent. An append waits for up to
    /// three tasks of the disk (a flush, a reclaim and its own flush), and each tick adds one until the task counts as stalled.
    /// </summary>
    public const int AppendsInFlightMax = AppendsInFlightUsual + (3 * Alarms.DiskMonitor.StalledTicks);

    /// <summary>
    /// Ticks before a leader with a disk fault or a starved thread pool retries a failed transfer of its leadership. The pause is needed
    /// because a leader accepts no commands during a transfer.
    /// </summary>
    public const int TransferTicks = 100;

    /// <summary>
    /// Ticks before a stopping leader retries a failed transfer of its leadership. It must retry within the timeout of its stop.
    /// </summary>
    public const int StopTransferTicks = 30;

    /// <summary>
    /// A leader transfers its leadership when its thread pool has run no work for this long, or for an election timeout if that is longer.
    /// A follower whose thread pool has run no work for half of this time reports that it should not lead.
    /// </summary>
    public static readonly TimeSpan StarvationMin = TimeSpan.FromMilliseconds(500);

    /// <summary>The maximum size of one replicated command, in bytes. Store large values outside the log.</summary>
    public const int CommandBytesMax = 9 << 20;

    /// <summary>
    /// The maximum bytes of committed entries that one turn of the Raft loop applies: about ten milliseconds of work. A longer backlog, as
    /// after a restart, is applied in further turns, with ticks and messages in between.
    /// </summary>
    public const long TurnEffortBytes = 2L << 20;

    /// <summary>
    /// The maximum bytes of committed entries that the Raft core hands out at once to be applied. A turn fetches several such batches, so
    /// that it can stop when its budget is used up.
    /// </summary>
    public const ulong ApplyingBytesMax = 256 << 10;

    /// <summary>
    /// The fixed cost of applying an entry, expressed in bytes. It is charged to <c>TurnEffortBytes</c> in addition to the entry's payload.
    /// </summary>
    public const int EntryEffortBytes = 1 << 10;

    /// <summary>
    /// The cost of one item of <see cref="StateMachines.IReplicatedState.Work"/>, such as a purged message, expressed in bytes and charged
    /// to <c>TurnEffortBytes</c>.
    /// </summary>
    public const int ItemEffortBytes = 256;

    /// <summary>
    /// Bytes of old entries that the Raft loop copies to the end of the log along with a small batch of new entries, to free the old
    /// entries' segment. Small entries can occupy a disk sector each, so copying this amount can read a megabyte from the disk.
    /// </summary>
    public const long LogMoveBytesMin = 32L << 10;

    /// <summary>
    /// The most bytes of old entries that the Raft loop copies along with a large batch of new entries, to keep up with writers. When the
    /// disk is nearly full, each flush copies up to about this many.
    /// </summary>
    public const long LogMoveBytesMax = 1L << 20;

    /// <summary>
    /// While at least this many bytes are appended in 20 ticks, old entries are copied to free their segment only if the log is oversized
    /// (far larger than the entries that it needs). At that rate, a snapshot soon frees them without a copy.
    /// </summary>
    public const long LogBulkBytes = 128L << 10;

    /// <summary>
    /// Once a state has grown by this many bytes, the disk's space is planned at the next tick. Copies for subscribers can fill a disk far
    /// faster than the log grows.
    /// </summary>
    public const long UnplannedBytesMax = 4 << 20;

    /// <summary>
    /// The size of the log in bytes at which a snapshot is due if the state is small. This is one segment, which a restart reads quickly.
    /// </summary>
    public const long LogBytesBeforeSnapshot = 64L << 20;

    /// <summary>
    /// A snapshot is due when the log is about as large as the state. In that comparison, payloads that snapshots refer to without copying
    /// them count for at most this many bytes. So the log stays short enough to be replayed in a second or two.
    /// </summary>
    public const long LogBytesForSharedMax = 128L << 20;

    /// <summary>
    /// The most steps of compaction that an idle replicated state takes in one tick. Together, they take only a part of the tick.
    /// </summary>
    public const int CompactionsPerTick = 8;

    /// <summary>
    /// An idle group reloads its state from a snapshot, to free memory, if the state uses more than four times its size plus this many
    /// bytes.
    /// </summary>
    public const long StateBytesIdleMax = 32L << 20;

    /// <summary>
    /// The heap is compacted only if the state has at most this many bytes. Compaction pauses all threads, and at this size the pause is
    /// shorter than an election timeout.
    /// </summary>
    public const long TrimStateBytesMax = 128L << 20;

    /// <summary>
    /// An idle group takes a snapshot if its log and last snapshot exceed twice the size of its state by this many bytes.
    /// </summary>
    public const long LogBytesAtRest = 1L << 20;

    /// <summary>The highest rate of snapshots in bytes per second. It is more than any network transmits, so it means no limit.</summary>
    public const long SnapshotBytesPerSecondMax = 1L << 40;

    /// <summary>
    /// How long a leader waits before it repeats a failed snapshot. A broken connection is usually restored in this time.
    /// </summary>
    public static readonly TimeSpan SnapshotRetryFirst = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// The longest pause before a leader repeats a failed snapshot transfer. A member that has recovered waits no longer than this.
    /// </summary>
    public static readonly TimeSpan SnapshotRetryMost = TimeSpan.FromSeconds(15);

    /// <summary>How long a backup waits for a copy of the state: long enough to write the largest state to a slow disk.</summary>
    public static readonly TimeSpan BackupTakenWithin = TimeSpan.FromMinutes(10);

    /// <summary>The longest pause of writes for a backup: well below the time that a command may take.</summary>
    public const uint BackupPauseMillisecondsMax = 2_400;

    /// <summary>How long a node keeps the snapshot of a backup after the last read, so that an interrupted backup can continue.</summary>
    public static readonly TimeSpan BackupKept = TimeSpan.FromMinutes(10);

    /// <summary>
    /// The maximum number of backup snapshots of group 1 that clients can read at the same time. Each takes a file descriptor. Further
    /// requests are refused.
    /// </summary>
    public const int BackupsMax = 16;

    /// <summary>
    /// The maximum number of backup bytes in one response. A few such responses in flight saturate a connection, and none delays other
    /// calls for long.
    /// </summary>
    public const int BackupPieceBytesMax = 1 << 20;

    /// <summary>The maximum number of Raft messages that are queued for one peer. Further ones are dropped, which Raft tolerates.</summary>
    public const int PeerMessagesMax = 4_096;

    /// <summary>
    /// The maximum bytes of Raft messages that are queued for one peer, besides those of the current request. This is more than the largest
    /// message.
    /// </summary>
    public const long PeerBytesMax = 16L << 20;

    /// <summary>
    /// The maximum bytes of entries that are sent to a follower and not yet acknowledged. This amount plus the largest command must fit in
    /// the peer's send queue; otherwise entries would be dropped and resent again and again. Heartbeats queue behind these entries.
    /// </summary>
    public const long InflightBytesMax = 4L << 20;

    /// <summary>The maximum number of Raft messages in one request, which is enough for the heartbeats of this many groups.</summary>
    public const int RequestMessagesMax = 1_024;

    /// <summary>
    /// The maximum bytes of Raft messages in one request, unless a single one is larger. The limit keeps the delay for urgent messages
    /// short.
    /// </summary>
    public const long RequestBytesMax = 1L << 20;

    /// <summary>
    /// The maximum number of commands that a follower sends to the leader in one request. Such a request costs little more than a request
    /// with one command, and the largest replies to all of them fit in a message.
    /// </summary>
    public const int ForwardedCommandsMax = 48;

    /// <summary>
    /// The most requests with forwarded commands that a follower has in flight. Below the limit, a command is sent at once. At the limit,
    /// commands wait and are batched into the next request.
    /// </summary>
    public const int ForwardsMax = 4;

    /// <summary>
    /// The maximum number of voters to which a cluster grows automatically. Further members remain learners. Every write waits for a
    /// majority, and seven voters tolerate the loss of three.
    /// </summary>
    public const int VotersMax = 7;

    /// <summary>The maximum number of nodes that wait at the same time to become members. Further ones ask again later.</summary>
    public const int JoinersMax = 28;

    /// <summary>
    /// The maximum number of members that are remembered after an operator has removed them, so that they are not added again
    /// automatically. Beyond it, the oldest is forgotten.
    /// </summary>
    public const int RetiredMax = 64;

    /// <summary>
    /// The maximum number of remembered addresses of former voters, enough for a few hosts. Beyond it, the oldest are forgotten. The leader
    /// dials each address every three seconds, unless a known node is listening there.
    /// </summary>
    public const int PlacesMax = 16;

    /// <summary>
    /// The maximum number of entries by which a learner may be behind when it becomes a voter: as many as a busy leader adds in a few
    /// milliseconds.
    /// </summary>
    public const ulong CaughtUpEntries = 64;
}
