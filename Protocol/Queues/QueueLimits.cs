namespace Wetware.Protocol.Queues;

/// <summary>
/// The limits of the queues for clients. They are constants because all replicas must agree on them. A change of a limit changes the
/// protocol.
/// </summary>
public static class QueueLimits
{
    /// <summary>
    /// The maximum size of a command in bytes, which is enough for the largest message together with further operations. Larger commands
    /// are rejected as malformed.
    /// </summary>
    public const int CommandBytesMax = 9 << 20;

    /// <summary>
    /// The maximum number of operations in a transaction, which is more than a crawled page needs. Larger transactions are rejected as
    /// malformed.
    /// </summary>
    public const int OperationsMax = 8192;

    /// <summary>
    /// The maximum number of queues that exist at the same time. Create a queue for each purpose, not for each user or item. Creating
    /// another queue fails until one is deleted.
    /// </summary>
    internal const int QueuesMax = 1024;

    /// <summary>
    /// The maximum number of existing queues that one account has created, which leaves some for other accounts. At the limit, the account
    /// cannot create another queue.
    /// </summary>
    internal const int AccountQueuesMax = QueuesMax / 4 * 3;

    /// <summary>
    /// The maximum length of a queue's name in UTF-8 bytes, the same as for a file name. Longer names are rejected as malformed.
    /// </summary>
    public const int QueueNameBytesMax = 255;

    /// <summary>
    /// The maximum size in bytes of a message's payload and its headers together. Larger messages are rejected. Store large data elsewhere
    /// and enqueue a reference.
    /// </summary>
    public const int PayloadBytesMax = 8 << 20;

    /// <summary>
    /// The maximum size of a message in an internal queue. It lets an outbox, which passes messages on to another shard, hold the largest
    /// message with its key and options.
    /// </summary>
    internal const int StoredBytesMax = PayloadBytesMax + (2 * KeyBytesMax);

    /// <summary>
    /// The largest message, in bytes, that the reply to a lease includes. The cluster keeps replies in memory for retries, so the client
    /// reads a larger message with a scan.
    /// </summary>
    internal const int InlineBytesMax = 256 << 10;

    /// <summary>
    /// The maximum size in bytes of a value in the key-value store, so that nodes can remember many changes for watchers. Larger values are
    /// rejected.
    /// </summary>
    public const int ValueBytesMax = 256 << 10;

    /// <summary>
    /// The largest value, in bytes, that is stored beside its key, so that a leaf of the tree that stores the keys holds a dozen such
    /// values. A larger one is stored like a payload.
    /// </summary>
    internal const int SmallValueBytesMax = 512;

    /// <summary>
    /// The maximum size of a dedupe key, which is enough for the crawler's longest URL. Longer keys are rejected as malformed.
    /// </summary>
    public const int KeyBytesMax = 8192;

    /// <summary>
    /// The maximum number of messages in all queues, in any state. Each takes up to 64 bytes of memory. When this is reached, enqueueing
    /// fails until messages are removed.
    /// </summary>
    public const int MessagesMax = 32 << 20;

    /// <summary>
    /// The maximum total size of all payloads and large values, which are on disk. When this is reached, enqueueing and putting fail until
    /// some are removed. Usually the disk fills up first.
    /// </summary>
    internal const long PayloadBytesTotalMax = 1L << 40;

    /// <summary>
    /// The maximum total size of all keys and their small values, which a node reads at each start. When this is reached, puts are rejected
    /// until keys are deleted.
    /// </summary>
    internal const long KeyValueBytesTotalMax = 16L << 30;

    /// <summary>
    /// Bytes that each key counts against a quota besides its name and value, as in the key tree, so that short keys count too.
    /// </summary>
    internal const int KeyOverheadBytes = 42;

    /// <summary>Bytes that each dedupe key counts against a quota, which is its size on disk.</summary>
    internal const int DedupeKeyBytes = 16;

    /// <summary>
    /// The maximum number of dedupe keys of a queue, which take 16 bytes of disk and 5 of memory each. At this limit, enqueueing fails.
    /// </summary>
    internal const int KeysMax = 1 << 30;

    /// <summary>The start of the names of queues and keys that only nodes use, in UTF-8.</summary>
    internal static ReadOnlySpan<byte> ReservedNames => "ww/"u8;

    /// <summary>
    /// The prefix of the keys that record in which placement group (shard) a queue outside group 1 is. The queue's name follows.
    /// </summary>
    internal static ReadOnlySpan<byte> HomeKeys => "ww/groups/queues/"u8;

    /// <summary>The start of the keys that remember requests with idempotency keys. The number of an account follows.</summary>
    internal static ReadOnlySpan<byte> IdempotencyKeys => "ww/http/"u8;

    /// <summary>
    /// The maximum length in bytes of a key in the key-value store, which is enough for a path. Longer keys are rejected as malformed.
    /// </summary>
    public const int KeyNameBytesMax = 1024;

    /// <summary>
    /// The maximum number of keys in the key-value store, all of which a node reads at each start. When this is reached, new keys are
    /// rejected until others are deleted.
    /// </summary>
    internal const int KeyValuesMax = 64 << 20;

    /// <summary>
    /// The maximum number of existing keys that one account has created, which leaves some for other accounts. At the limit, the account
    /// cannot create another key.
    /// </summary>
    internal const int AccountKeysMax = KeyValuesMax / 4 * 3;

    /// <summary>
    /// The maximum total size of one account's keys and their small values, which leaves room for other accounts. At the limit, the
    /// account's puts are refused.
    /// </summary>
    internal const long AccountKeyBytesMax = KeyValueBytesTotalMax / 4 * 3;

    /// <summary>
    /// The maximum number of keys in an answer, so that a query takes little time. The answer says where the next query continues.
    /// </summary>
    internal const int KeyAnswerCountMax = 32 << 10;

    /// <summary>
    /// The maximum total size of the changes of keys that each node remembers, so that watchers can continue after a short break. Older
    /// ones are forgotten.
    /// </summary>
    internal const long ChangeBytesMax = 32L << 20;

    /// <summary>The highest priority of a message. The lowest is 0.</summary>
    public const byte PriorityMax = 7;

    /// <summary>
    /// The maximum time to live of a message or key, and the maximum delay of a message, in milliseconds: about a hundred years. Longer
    /// times are rejected as malformed.
    /// </summary>
    public const ulong TimeToLiveMillisecondsMax = 36_500UL * 24 * 60 * 60 * 1000;

    /// <summary>
    /// The maximum number of messages that one command leases, so that it takes little time. A command that asks for more is rejected as
    /// malformed.
    /// </summary>
    public const int LeaseCountMax = 1024;

    /// <summary>
    /// The maximum payload bytes that one command leases, so that the reply stays small. The first message is leased whatever its size.
    /// </summary>
    internal const int LeaseBytesMax = 512 << 10;

    /// <summary>
    /// The maximum number of messages that one command purges or deletes with their queue, so that it takes a few milliseconds. Repeat the
    /// command for more.
    /// </summary>
    internal const int PurgeCountMax = 32 << 10;

    /// <summary>
    /// The maximum number of dead letters that one command moves back to their source queue, so that it takes little time. A command with
    /// more is malformed.
    /// </summary>
    internal const int RedriveCountMax = 1024;

    /// <summary>
    /// The maximum length of a dead letter's error text in UTF-8 bytes, because each snapshot writes it again. Longer texts are truncated.
    /// </summary>
    public const int ErrorBytesMax = 512;

    /// <summary>The maximum length of a failure's stack trace in UTF-8 bytes, because it is kept in memory. A longer one is truncated.</summary>
    internal const int StackBytesMax = 4096;

    /// <summary>
    /// The maximum number of subscribers of a queue. Each gets a copy, so one command stores at most this multiple of its size.
    /// </summary>
    internal const int SubscribersMax = 16;

    /// <summary>The applications that a queue records as its consumers. The last place stands for all further ones.</summary>
    internal const int ConsumersMax = 16;

    /// <summary>
    /// The maximum number of messages that a scan returns, so that it takes little time. The answer says where the next scan continues.
    /// </summary>
    internal const int ScanCountMax = 4096;

    /// <summary>
    /// The maximum payload bytes that a scan returns, so that the answer stays small. The first message is returned whatever its size.
    /// </summary>
    internal const int ScanBytesMax = 2 << 20;

    /// <summary>
    /// The maximum duration in milliseconds of a lease, or of the pause of a lane (a rate-limited part of a queue): one day. Longer ones
    /// are rejected as malformed. A lease can be extended.
    /// </summary>
    public const ulong DelayMillisecondsMax = 24UL * 60 * 60 * 1000;

    /// <summary>
    /// The latest time of a command in Unix milliseconds: the end of the year 9999, so that sums do not overflow. Later ones are malformed.
    /// </summary>
    internal const ulong TimeMillisecondsMax = 253_402_300_799_999;

    /// <summary>
    /// The maximum number of open command sessions, in which the cluster keeps replies in memory to recognize retries. Opening another
    /// session ends the one that was idle longest.
    /// </summary>
    internal const int SessionsMax = 4096;

    /// <summary>
    /// The maximum number of open command sessions of one account. Opening another ends that account's longest-idle session, so that one
    /// account cannot evict the sessions of other accounts.
    /// </summary>
    internal const int AccountSessionsMax = SessionsMax / 4;

    /// <summary>
    /// The number of stored replies per session, and so the number of commands that a client can have in flight. Further commands must
    /// wait.
    /// </summary>
    internal const int SessionWindow = 16;

    /// <summary>
    /// The maximum total size of the replies that sessions keep in memory. Above it, the account with the most reply bytes loses its
    /// longest-idle sessions.
    /// </summary>
    internal const long SessionBytesTotalMax = 64L << 20;

    /// <summary>Milliseconds after which an idle session ends: ten minutes, which is much longer than a client retries.</summary>
    internal const ulong SessionIdleMilliseconds = 10UL * 60 * 1000;

    /// <summary>The maximum size of a reply: the largest lease with its encoding. The other limits keep replies within this.</summary>
    internal const int ReplyBytesMax = 1 << 20;

    /// <summary>
    /// The maximum distance between the newest offset of a queue and its oldest message, so that the index takes at most 32 MiB. At the
    /// limit, enqueueing fails.
    /// </summary>
    internal const ulong OffsetSpanMax = 1UL << 32;

    /// <summary>
    /// The maximum number of earlier waiters for a lock that one answer lists to a waiter. If a semaphore has more permits than this, its
    /// waiter lists all waiters instead.
    /// </summary>
    internal const int TicketsAheadMax = 1024;

    /// <summary>
    /// The maximum number of lanes of a queue, which take about 500 bytes of memory each. Messages with dedupe keys for further lanes are
    /// not accepted.
    /// </summary>
    internal const int LanesMax = 250_000;

    /// <summary>
    /// The maximum number of messages that a packed queue (one that stores its messages in blocks on disk) accepts in its lifetime, so that
    /// its counts fit 32 bits. At the limit, enqueueing fails.
    /// </summary>
    internal const int PackedCountMax = int.MaxValue;

    /// <summary>The maximum size of a message of a packed queue, so that it fits a block with others. Larger ones are malformed.</summary>
    internal const int PackedBytesMax = PayloadBytesMax / 2;

    /// <summary>The number of counters of a lane, enough for the outcomes of a crawl. A rate-limit update with more is malformed.</summary>
    internal const int LaneCounters = 8;

    /// <summary>
    /// The maximum length of a lane's label in bytes, enough for a scheme, a host and a port. The label is the lane's first dedupe key,
    /// truncated to this length.
    /// </summary>
    internal const int LaneLabelBytesMax = 272;

    /// <summary>The maximum number of lanes in an answer, which is more than people read. A query for more gets this many.</summary>
    internal const int LaneAnswerCountMax = 1000;
}
