namespace Wetware.Protocol;

/// <summary>
/// The <see cref="ClusterLevel"/> from which each feature applies. Code compares a level only with these, as in
/// <c>state.Level >= FeatureLevel.Runs</c>. A released row never changes: old logs would replay differently.
/// </summary>
internal static class FeatureLevel
{
    /// <summary>A group's state and snapshots record its level. Below, both lack the field.</summary>
    public const int StoredLevel = ClusterLevel.Second;

    /// <summary>A command does a bounded amount of due work, such as expiry, and leaves the rest to later commands.</summary>
    public const int BoundedCommands = ClusterLevel.Second;

    /// <summary>A session remembers the reply to a lease without its payloads.</summary>
    public const int BareLeaseReplies = ClusterLevel.Second;

    /// <summary>A message whose consumer has died is leased alone, so that the others in its batch lose no attempt.</summary>
    public const int PoisonIsolation = ClusterLevel.Second;

    /// <summary>Commands and snapshots work beside a damaged message or key, which can be discarded.</summary>
    public const int DamageTolerance = ClusterLevel.Second;

    /// <summary>The options of a queue can be changed.</summary>
    public const int QueueUpdates = ClusterLevel.Second;

    /// <summary>A queue remembers its dead letters, and can take them back.</summary>
    public const int DeadLetterRecords = ClusterLevel.Second;

    /// <summary>Snapshots have the progress of each host of a crawl's frontier.</summary>
    public const int LaneProgress = ClusterLevel.Second;

    /// <summary>A transaction can require the next offset of a queue.</summary>
    public const int ExpectedOffsets = ClusterLevel.Second;

    /// <summary>A new or restored group can skip revisions of keys, so that none is given out twice.</summary>
    public const int RevisionGaps = ClusterLevel.Second;

    /// <summary>A backup has the content of pinned blobs.</summary>
    public const int BlobsInBackups = ClusterLevel.Second;

    /// <summary>Groups run the state machines of applications.</summary>
    public const int Machines = ClusterLevel.Second;

    /// <summary>Crawls have fields, logins, link checks and cookies for whole domains, and record their level.</summary>
    public const int CrawlOptions = ClusterLevel.Second;

    /// <summary>Limits in a policy take further units.</summary>
    public const int PolicyUnits = ClusterLevel.Second;

    /// <summary>Limits in a policy take spellings such as <c>10 gigabytes</c>.</summary>
    public const int PolicySpellings = ClusterLevel.Third;

    /// <summary>A policy can grant <c>http</c>.</summary>
    public const int HttpGrants = ClusterLevel.Third;

    /// <summary>Machines validate commands, take versions and idempotency keys, and compare checksums.</summary>
    public const int MachineChecksums = ClusterLevel.Fourth;

    /// <summary>A machine can be renamed and removed, and a replica's state can be accepted.</summary>
    public const int MachineAdministration = ClusterLevel.Fourth;

    /// <summary>The other hosts of a machine keep replicas without votes.</summary>
    public const int MachineSpares = ClusterLevel.Fourth;

    /// <summary>Crawls wait for hosts that are down, and take accepted statuses, fragment checks and patterns for extraction.</summary>
    public const int CrawlOutages = ClusterLevel.Fourth;

    /// <summary>A crawl can fetch the assets of a page outside its scope.</summary>
    public const int PageRequisites = ClusterLevel.Fifth;

    /// <summary>The cluster keeps programs running, and a policy can grant <c>detach</c>.</summary>
    public const int DetachedPrograms = ClusterLevel.Fifth;

    /// <summary>Commands for queues and keys take idempotency keys.</summary>
    public const int IdempotencyKeys = ClusterLevel.Fifth;

    /// <summary>A transaction that exceeds a queue's <c>AcceptedMax</c> fails as a whole.</summary>
    public const int WholeTransactions = ClusterLevel.Fifth;

    /// <summary>A split keeps together the queues whose messages are acked in one transaction.</summary>
    public const int TiedQueues = ClusterLevel.Fifth;

    /// <summary>The state maps its clock to dates, and a long stop gets a grace period.</summary>
    public const int Dates = ClusterLevel.Fifth;

    /// <summary>One group can be recovered alone, and its queues count their recoveries.</summary>
    public const int GroupRecovery = ClusterLevel.Fifth;

    /// <summary>A waiter for a lock is woken only when its turn can have come.</summary>
    public const int TicketWatches = ClusterLevel.Fifth;

    /// <summary>The commands that manage queues take idempotency keys, with room for the summary of a queue.</summary>
    public const int IdempotentAdministration = ClusterLevel.Sixth;

    /// <summary>Every group records the requests that manage its queues.</summary>
    public const int IdempotencyInAllGroups = ClusterLevel.Seventh;

    /// <summary>A machine's command has the same idempotency key over HTTP and from C#.</summary>
    public const int IdempotencyAliases = ClusterLevel.Seventh;

    /// <summary>Consecutive messages of a queue are one operation, and new messages get a CRC-32C as their hash.</summary>
    public const int Runs = ClusterLevel.Eighth;

    /// <summary>Snapshots refer to payloads in the log, and to unchanged parts of the index.</summary>
    public const int SharedSnapshotParts = ClusterLevel.Eighth;

    /// <summary>A machine's invalid timer, message or reply fails only its command.</summary>
    public const int RejectedEffects = ClusterLevel.Eighth;

    /// <summary>Leaders pause together, so that a backup of several groups is one moment.</summary>
    public const int BackupCuts = ClusterLevel.Eighth;

    /// <summary>A member can be marked as drained.</summary>
    public const int Drains = ClusterLevel.Eighth;

    /// <summary>Leaders publish on schedules.</summary>
    public const int RecurringPublishes = ClusterLevel.Eighth;

    /// <summary>The fields of a crawl take JSONPath and regular expressions, and extraction can favour precision or recall.</summary>
    public const int CrawlQueries = ClusterLevel.Eighth;
}
