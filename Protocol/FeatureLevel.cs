namespace Wetware.Protocol;

/// <summary>
/// The <see cref="ClusterLevel"/> (the version of the replicated behaviour) from which each feature applies. Code compares a level only
/// with these constants, as in <c>state.Level >= FeatureLevel.GroupRuns</c>. A released value never changes: old logs would replay differently.
/// </summary>
internal static class FeatureLevel
{
    /// <summary>A Raft group's state and snapshots record its level. Below this level, they have no such field.</summary>
    public const int StoredLevel = ClusterLevel.Second;

    /// <summary>A command does a bounded amount of due work, such as expiry, and leaves the rest to later commands.</summary>
    public const int BoundedCommands = ClusterLevel.Second;

    /// <summary>A command session, which keeps replies for retries, stores the reply to a lease without its payloads.</summary>
    public const int BareLeaseReplies = ClusterLevel.Second;

    /// <summary>
    /// A message whose consumer has died is leased alone, so that a poison message does not use up the delivery attempts of other messages
    /// in its batch.
    /// </summary>
    public const int PoisonIsolation = ClusterLevel.Second;

    /// <summary>Commands and snapshots keep working if a message or key is damaged, and the damaged item can be discarded.</summary>
    public const int DamageTolerance = ClusterLevel.Second;

    /// <summary>The options of a queue can be changed.</summary>
    public const int QueueUpdates = ClusterLevel.Second;

    /// <summary>A queue records where and why its dead letters failed, and they can be moved back to it.</summary>
    public const int DeadLetterRecords = ClusterLevel.Second;

    /// <summary>Snapshots store a crawl's progress for each web host.</summary>
    public const int LaneProgress = ClusterLevel.Second;

    /// <summary>A transaction can be made conditional on a queue's next offset.</summary>
    public const int ExpectedOffsets = ClusterLevel.Second;

    /// <summary>A new or restored group can skip revisions of keys, so that none is given out twice.</summary>
    public const int RevisionGaps = ClusterLevel.Second;

    /// <summary>A backup has the content of pinned blobs.</summary>
    public const int BlobsInBackups = ClusterLevel.Second;

    /// <summary>Groups run the state machines of applications.</summary>
    public const int Machines = ClusterLevel.Second;

    /// <summary>Crawls have fields, logins, link checks and cookies for whole domains, and record their level.</summary>
    public const int CrawlOptions = ClusterLevel.Second;

    /// <summary>Limits in an access policy accept more units.</summary>
    public const int PolicyUnits = ClusterLevel.Second;

    /// <summary>Limits in a policy accept spellings such as <c>10 gigabytes</c>.</summary>
    public const int PolicySpellings = ClusterLevel.Third;

    /// <summary>A policy can grant <c>http</c>.</summary>
    public const int HttpGrants = ClusterLevel.Third;

    /// <summary>State machines validate commands, accept versions and idempotency keys, and compare checksums.</summary>
    public const int MachineChecksums = ClusterLevel.Fourth;

    /// <summary>A machine can be renamed and removed, and an operator can accept the differences between its replicas.</summary>
    public const int MachineAdministration = ClusterLevel.Fourth;

    /// <summary>Nodes that register a state machine but are not among its voters keep non-voting replicas.</summary>
    public const int MachineSpares = ClusterLevel.Fourth;

    /// <summary>Crawls wait for hosts that are down, and support accepted statuses, fragment checks and patterns for extraction.</summary>
    public const int CrawlOutages = ClusterLevel.Fourth;

    /// <summary>A crawl can fetch the assets of a page regardless of its depth limit and its include patterns.</summary>
    public const int PageRequisites = ClusterLevel.Fifth;

    /// <summary>The cluster keeps programs running, and a policy can grant <c>detach</c>.</summary>
    public const int DetachedPrograms = ClusterLevel.Fifth;

    /// <summary>Commands for queues and keys take idempotency keys.</summary>
    public const int IdempotencyKeys = ClusterLevel.Fifth;

    /// <summary>A transaction that exceeds a queue's <c>AcceptedMax</c> fails as a whole.</summary>
    public const int WholeTransactions = ClusterLevel.Fifth;

    /// <summary>The split of a Raft group keeps together the queues whose messages are acked in one transaction.</summary>
    public const int TiedQueues = ClusterLevel.Fifth;

    /// <summary>
    /// The state maps its replicated clock to calendar dates. What expires during a long stop of the cluster gets a grace period.
    /// </summary>
    public const int Dates = ClusterLevel.Fifth;

    /// <summary>One group can be recovered alone, and its queues count their recoveries.</summary>
    public const int GroupRecovery = ClusterLevel.Fifth;

    /// <summary>A waiter for a lock is woken only when the lock may be free for it.</summary>
    public const int TicketWatches = ClusterLevel.Fifth;

    /// <summary>
    /// The commands that manage queues take idempotency keys, and the records that store their results have room for the summary of a
    /// queue.
    /// </summary>
    public const int IdempotentAdministration = ClusterLevel.Sixth;

    /// <summary>Every group stores the idempotency records of the requests that manage its queues.</summary>
    public const int IdempotencyInAllGroups = ClusterLevel.Seventh;

    /// <summary>A machine's command has the same idempotency key over HTTP and from C#.</summary>
    public const int IdempotencyAliases = ClusterLevel.Seventh;

    /// <summary>
    /// Consecutive messages of a queue are encoded as one operation (a "run"), and new messages get a CRC-32C as their hash.
    /// </summary>
    public const int Runs = ClusterLevel.Eighth;

    /// <summary>Snapshots refer to payloads in the log, and to unchanged parts of the index.</summary>
    public const int SharedSnapshotParts = ClusterLevel.Eighth;

    /// <summary>If a state machine sets an invalid timer, or produces an invalid message or reply, only that command fails.</summary>
    public const int RejectedEffects = ClusterLevel.Eighth;

    /// <summary>A JSON machine reads and saves its values whole, and its replicas compare members instead of bytes.</summary>
    public const int WholeValues = ClusterLevel.Ninth;

    /// <summary>Leaders pause together, so that a backup of several groups shows one consistent moment.</summary>
    public const int BackupCuts = ClusterLevel.Eighth;

    /// <summary>A member can be marked as drained, so that it gets no new votes, replicas, programs or blobs.</summary>
    public const int Drains = ClusterLevel.Eighth;

    /// <summary>Leaders publish recurring messages on schedules.</summary>
    public const int RecurringPublishes = ClusterLevel.Eighth;

    /// <summary>The fields of a crawl take JSONPath and regular expressions, and extraction can favour precision or recall.</summary>
    public const int CrawlQueries = ClusterLevel.Eighth;

    /// <summary>A machine's idempotency records are in parts on disk, and have no fixed limit.</summary>
    public const int RecordLog = ClusterLevel.Ninth;

    /// <summary>A log entry carries independent commands, each with its own result and revision.</summary>
    public const int CommandBatches = ClusterLevel.Ninth;

    /// <summary>
    /// A prefetched message that goes back keeps its place, a lease tells whether messages are left, and consumers wait at the leader.
    /// </summary>
    public const int PrefetchWindows = ClusterLevel.Ninth;

    /// <summary>A message is leased alone only after the second of its leases has expired.</summary>
    public const int RepeatedCrashes = ClusterLevel.Ninth;

    /// <summary>A queue can be paused.</summary>
    public const int Pauses = ClusterLevel.Ninth;

    /// <summary>
    /// Failures keep their stack traces, a message that awaits a retry keeps its last failure, a consumer can publish a dead letter itself,
    /// and one command discards many messages.
    /// </summary>
    public const int FailureRecords = ClusterLevel.Ninth;

    /// <summary>A recurring publish can skip occurrences while its last message is unfinished.</summary>
    public const int SkippedOccurrences = ClusterLevel.Ninth;

    /// <summary>All members transfer snapshots as parts, so a new replica needs no room for a second copy of its messages.</summary>
    public const int PartTransfers = ClusterLevel.Ninth;

    /// <summary>A JSON machine judges its replies by their fields, and refuses no message for what it loses.</summary>
    public const int JudgedFields = ClusterLevel.Tenth;

    /// <summary>A checkpoint of a machine can leave out the digests of the states, and compare only results.</summary>
    public const int RationedDigests = ClusterLevel.Tenth;

    /// <summary>A lease tells for each message whether its ack can wait for the consumer's next batch.</summary>
    public const int DeferredAcks = ClusterLevel.Tenth;

    /// <summary>The lease of a message that no handler saw can be undone, so that it counts as no delivery.</summary>
    public const int UnseenReturns = ClusterLevel.Tenth;

    /// <summary>Messages that may have crashed a consumer are leased in cohorts, which each further crash halves. A failure clears one.</summary>
    public const int SuspectCohorts = ClusterLevel.Tenth;

    /// <summary>A queue can have subscribers: other queues, each of which gets a copy of its new messages.</summary>
    public const int Subscribers = ClusterLevel.Tenth;

    /// <summary>A queue can limit how many messages are leased at the same time, and how many leases start in a period.</summary>
    public const int LeaseLimits = ClusterLevel.Tenth;

    /// <summary>A delayed message is removed when it expires, and not when its delay ends.</summary>
    public const int DelayedExpiry = ClusterLevel.Tenth;

    /// <summary>
    /// A consumer can end a message as a dead letter at once, an operator can run a pending retry now or give it up, and a publisher can
    /// cancel a message that was never leased.
    /// </summary>
    public const int Verdicts = ClusterLevel.Tenth;

    /// <summary>A node can mark a failure so that it gets no record, and takes no room on a full disk.</summary>
    public const int UnrecordedFailures = ClusterLevel.Tenth;

    /// <summary>
    /// A JSON machine refuses a command that looks renamed, and a reply or message that would not arrive whole. It translates flags.
    /// </summary>
    public const int ClosedTypes = ClusterLevel.Eleventh;

    /// <summary>
    /// No command of a machine fails half-way: its message can be as large as any, and an invalid effect stops the machine.
    /// </summary>
    public const int WholeCommands = ClusterLevel.Eleventh;

    /// <summary>During the grace period after a long stop, leases skip the messages that have outlived their time to live.</summary>
    public const int SkippedOverdue = ClusterLevel.Eleventh;

    /// <summary>All replicas of a machine can take the state of one of them, which travels through the log.</summary>
    public const int AdoptedStates = ClusterLevel.Eleventh;

    /// <summary>
    /// A queue records how it is used, and refuses a use that would take messages from another. Its backlog stays ahead of new messages
    /// when it gets subscribers.
    /// </summary>
    public const int QueueUses = ClusterLevel.Eleventh;

    /// <summary>An accepted message that its queue can never take becomes a dead letter there, and holds up no later one.</summary>
    public const int UndeliverableLetters = ClusterLevel.Eleventh;

    /// <summary>A lease tells whether further messages wait for its end.</summary>
    public const int AwaitedLeases = ClusterLevel.Eleventh;

    /// <summary>A consumer can lease a run of consecutive messages of one message group.</summary>
    public const int GroupRuns = ClusterLevel.Eleventh;

    /// <summary>Consumers prefetch from a queue with limits while those are far away.</summary>
    public const int DistantLimits = ClusterLevel.Eleventh;
}
