using Wetware.Protocol.Queues;
using Wetware.Queue.Snapshots;

namespace Wetware.Queue;

/// <summary>
/// The internal limits of <c>QueueMachine</c>. They are constants because all replicas must agree on them. <see cref="QueueLimits"/>
/// has the limits for clients.
/// </summary>
internal static class Limits
{
    /// <summary>
    /// The number of a group's queues that stay reserved for the policy and the revocations. No outbox takes their places.
    /// </summary>
    public const int KeptQueuesMax = 2;

    /// <summary>
    /// The maximum size of a chunk of the arena (the allocator for stored replies), and so of a block that the arena allocates. The largest
    /// reply fits in one such block.
    /// </summary>
    internal const int ArenaChunkBytes = 1 << 20;

    /// <summary>Bytes of the arena's smallest block: a cache line. Smaller contents take a whole block.</summary>
    internal const int ArenaBlockBytesMin = 64;

    /// <summary>
    /// The size of a payload chunk, the unit in which payloads are written to files and read back. A disk transfers one in a few
    /// milliseconds.
    /// </summary>
    internal const int PayloadChunkBytes = 1 << 20;

    /// <summary>
    /// The maximum number of payload chunks, so that a payload's location fits in eight bytes. That many chunks hold four times the limit
    /// on payload bytes.
    /// </summary>
    internal const int PayloadChunksMax = 1 << 22;

    /// <summary>
    /// Compaction starts when the freed bytes in payload chunks exceed half of the live bytes plus this many chunks. A FIFO queue always
    /// leaves a few chunks partly used.
    /// </summary>
    internal const int SparseChunks = 16;

    /// <summary>On a disk that is short of room, a chunk is compacted if 1/N of it is freed. That bounds the copies for each freed byte.</summary>
    internal const int GarbageShareMin = 16;

    /// <summary>
    /// The mean number of chunks between two records that begin a chunk on every replica. Each leaves a chunk partly filled, and a replica
    /// that has restarted writes about this many chunks that no other has.
    /// </summary>
    internal const int BoundaryChunks = 16;

    /// <summary>
    /// Up to this many payload bytes, a snapshot copies the payloads and a load verifies them. Above it, a snapshot refers to their files.
    /// A growing backlog passes this size well before its first snapshot.
    /// </summary>
    internal const long PayloadBytesCopied = 32 << 20;

    /// <summary>
    /// The maximum size of one part (file) of a snapshot's message index: nearly twice what its messages take if each has all fields.
    /// </summary>
    internal const int IndexPartBytesMax = 8 << 20;

    /// <summary>
    /// The maximum number of chunks that are being written ahead of their eviction: few enough that commands do not wait for the
    /// disk.
    /// </summary>
    internal const int EarlyWritesMax = 8;

    /// <summary>
    /// The maximum number of slots for messages and blocks. It exceeds the clients' limit on messages, so that a Raft group at that limit
    /// can still unpack and lease from packed queues, which store many small messages together in blocks.
    /// </summary>
    internal const int SlotsMax = QueueLimits.MessagesMax + (1 << 20);

    /// <summary>
    /// The bytes that a message with all fields needs in a page of the message index; its timer and group take seven more bytes. Pages are
    /// compacted when their average bytes per message exceed this number.
    /// </summary>
    internal const int PageBytesPerMessage = 57;

    /// <summary>
    /// The unused bytes in message pages that are tolerated without compaction, because a busy queue soon empties those pages anyway.
    /// </summary>
    internal const int LoosePageBytes = 1 << 20;

    /// <summary>
    /// The maximum number of message pages that one command compacts, so that it copies less than a quarter of a megabyte.
    /// </summary>
    internal const int SweptPagesMax = 16;

    /// <summary>
    /// The bytes of memory per dedupe key in a large set: its 16-bit tag, plus its share of the Bloom filter, of the keys that are not on
    /// disk yet, and of the block index.
    /// </summary>
    internal const int DedupeKeyBytes = 5;

    /// <summary>The number of recent dedupe lookups that a client's queue caches, because a command looks up each key twice.</summary>
    internal const int RecentDedupeKeysMax = 1 << 10;

    /// <summary>The size of a leaf of the key tree in bytes: small enough to read the whole leaf for one key.</summary>
    internal const int LeafBytes = 8 << 10;

    /// <summary>
    /// Bytes of memory that a leaf takes while it is on disk, with its entries in the indexes by key and by expiry, but without its first
    /// key.
    /// </summary>
    internal const int LeafOverheadBytes = 240;

    /// <summary>
    /// The maximum number of deltas (changes kept in memory) of a leaf, each of which a read must apply. Beyond it, the leaf is written
    /// again.
    /// </summary>
    internal const int LeafDeltasMax = 16;

    /// <summary>
    /// The size of an allocation unit (a cell) for a leaf's deltas. It holds changes of about two short keys, which is all that many leaves
    /// have.
    /// </summary>
    internal const int DeltaCellBytes = 128;

    /// <summary>The ratio of leaf reads to leaf changes above which memory is better spent on caching leaves than on deltas.</summary>
    internal const int ReadsPerDeltaMax = 16;

    /// <summary>
    /// The maximum number of leaves that a flush examines to find one with deltas, so that the search takes no longer than the write.
    /// </summary>
    internal const int SweptLeavesMax = 1024;

    /// <summary>
    /// The maximum number of leaves that a command flushes while the write buffer drains, so that it takes about half a millisecond.
    /// </summary>
    internal const int DrainedLeavesMax = 16;

    /// <summary>
    /// The maximum number of keys that a command expires in the order of their times. That order needs no extra memory, but can cost one
    /// leaf read for each key.
    /// </summary>
    internal const int OrderedExpiriesMax = 64;

    /// <summary>
    /// The maximum number of due items of each kind (timers, expiries, removals) that one command processes, which takes a few
    /// milliseconds. The others stay overdue, and later commands process them.
    /// </summary>
    internal const int StepItemsMax = 1024;

    /// <summary>
    /// The maximum number of due items of each kind that a client's command processes while work is overdue, which takes about a tenth of a
    /// millisecond.
    /// </summary>
    internal const int BacklogStepItemsMax = 64;

    /// <summary>Consumers never prefetch under a lower limit on concurrency, where that would gain little.</summary>
    internal const int DistantConcurrencyMin = 64;

    /// <summary>
    /// Nor do they under a limit of fewer starts, in a period or in a second. A prefetched message that goes back has used up its start,
    /// which would waste a daily quota.
    /// </summary>
    internal const int DistantRateMin = 640;

    /// <summary>
    /// A queue's limit is near if fewer leases than this fit into its first half. It is half of what fits under the lowest distant limits,
    /// so that a single lease does not make those near.
    /// </summary>
    internal const int SpareLeasesMin = 16;

    /// <summary>
    /// How many items a key, a lane or a dead letter counts as in a command's budget of due work, because it changes a tree or can read
    /// from the disk.
    /// </summary>
    internal const int TreeItemCost = 4;

    /// <summary>
    /// In that budget, a moved dead letter counts as one more item per this many bytes, so that one command copies about a megabyte.
    /// </summary>
    internal const int StepItemBytes = 1024;

    /// <summary>
    /// The number of buckets of expired dedupe keys that a command frees. Together they hold more keys than a command can add.
    /// </summary>
    internal const int FreedBucketsMax = 32;

    /// <summary>Bytes of memory that a page of messages takes while it is on disk, with the references to it.</summary>
    internal const int ColdPageBytes = 56;

    /// <summary>
    /// The number of chunks of evicted pages and keys that stay in memory. Older chunks are left to the operating system's cache.
    /// </summary>
    internal const int ColdChunksMax = 2;

    /// <summary>
    /// The maximum number of message pages that one command evicts to the disk, in about a millisecond. A command fills at most 32 pages.
    /// </summary>
    internal const int LeavingPagesMax = 128;

    /// <summary>
    /// The memory budget for message pages is the size of the payload cache divided by this, in addition to that cache. Failure records get
    /// as much, and key leaves at least as much.
    /// </summary>
    internal const int IndexCachePart = 16;

    /// <summary>Stored replies stay in memory up to the size of the payload cache divided by this, in addition to that cache.</summary>
    internal const int ReplyCachePart = 4;

    /// <summary>
    /// The size in bytes at which the in-memory tail of a short packed list (a list of a packed queue's messages) becomes a block. Each
    /// lane (a sub-queue with its own rate limit) can keep this much in memory.
    /// </summary>
    internal const int BlockBytesMin = 1 << 10;

    /// <summary>
    /// Each block of a packed list is this many bytes larger than the previous one. It is about the memory needed to track one block.
    /// </summary>
    internal const int BlockBytesStep = 32;

    /// <summary>The size at which the blocks of a lane stop growing. It is small because each lease reads a whole block.</summary>
    internal const int LaneBlockBytesMax = 8 << 10;

    /// <summary>
    /// The size at which the blocks of a packed queue without lanes stop growing. Each block takes a slot, and at this size the slots
    /// suffice to reach the limit on payload bytes.
    /// </summary>
    internal const int ScannedBlockBytesMax = 48 << 10;

    /// <summary>
    /// The number of dedupe keys in a block: half a disk page. Each hash bucket of a set of dedupe keys has fewer keys than this in memory.
    /// </summary>
    internal const int BlockKeys = 128;

    /// <summary>
    /// The average number of dedupe keys in a bucket at which a bucket is split, so that a 16-bit tag rarely matches by chance.
    /// </summary>
    internal const int BucketKeys = 1024;

    /// <summary>
    /// Bytes of memory that a packed list or a bucket of keys takes besides its contents, including its entry in a table.
    /// </summary>
    internal const int ListOverheadBytes = 128;

    /// <summary>
    /// Bytes of memory that a lane takes, including a label of usual length and its entries in the queue's collections of lanes.
    /// </summary>
    internal const int LaneBytes = 448;

    /// <summary>The size of a bucket's Bloom filter in bytes: 8 bits for a key on average, so that false positives are rare.</summary>
    internal const int FilterBytes = BucketKeys;

    /// <summary>
    /// The size of an allocation unit (a cell) for dedupe keys and their tags. It is large enough that a search follows few links, and
    /// small enough that a bucket wastes little.
    /// </summary>
    internal const int KeyCellBytes = 512;

    /// <summary>
    /// The size of an allocation unit (a cell) for the in-memory tails of packed lists. It holds about one URL, because many hosts of a
    /// crawl have only one waiting.
    /// </summary>
    internal const int TailCellBytes = 256;

    /// <summary>
    /// The number of recent dedupe lookups that a packed queue caches, in 17 bytes each. A new one replaces an older one.
    /// </summary>
    internal const int RecentKeysMax = 1 << 20;

    /// <summary>
    /// The number of chunks that the payload cache allows for the blocks of packed queues, which are read individually. Older chunks are
    /// left to the operating system's cache.
    /// </summary>
    internal const int BlockChunksMax = 2;

    /// <summary>Bytes that the record of a dead letter counts without its error text.</summary>
    internal const int DeadLetterBytes = 144;

    /// <summary>The longest name of a source queue with which a record in a snapshot is no larger than it counts.</summary>
    internal const int DeadLetterNameBytes = DeadLetterBytes - 40;

    /// <summary>The size of a page of failure records in bytes: small enough to read and search the whole page for one record.</summary>
    internal const int RecordPageBytes = 8 << 10;

    /// <summary>Bytes of memory that a page of failure records takes while it is on disk, with the references to it.</summary>
    internal const int RecordPageOverheadBytes = 96;

    /// <summary>Bytes of memory that the index of one source's dead letters in one queue takes, with the longest name.</summary>
    internal const int LetterGroupBytes = 1 << 10;

    /// <summary>
    /// The maximum bytes of all dead-letter records, which each snapshot writes. At the limit, a message that uses up its attempts gets no
    /// record. It stays in its own queue, where retrying it needs no record.
    /// </summary>
    internal const long DeadLetterBytesMax = 256L << 20;

    /// <summary>The maximum bytes of the records of pending retries. At the limit, a message is retried without a record.</summary>
    internal const long RetryBytesMax = 64L << 20;

    /// <summary>The maximum bytes of all distinct stack traces. At the limit, a failure with a new one keeps only its error text.</summary>
    internal const long StackBytesTotalMax = 16L << 20;

    /// <summary>
    /// The maximum payload bytes in one step of a split (a move of queues to another Raft group), so that the step delays other commands
    /// only a little. A single message can be larger.
    /// </summary>
    internal const int TransferBytesMax = 1 << 20;

    /// <summary>
    /// The maximum number of messages in a step of a split, so that their fields fit in a command beside the largest payload.
    /// </summary>
    internal const int TransferCountMax = 15_000;

    /// <summary>
    /// A step of a split ends once it has collected this many dedupe keys from one key set, so that it takes a few milliseconds.
    /// </summary>
    internal const int TransferKeysMax = 16 << 10;

    /// <summary>
    /// The minimum time that remains of a lease after a split, in milliseconds, because its holder could not extend it meanwhile.
    /// </summary>
    internal const ulong TransferGraceMilliseconds = 5_000;

    /// <summary>
    /// Milliseconds added to <c>TransferGraceMilliseconds</c> for each step of the split that remains until the moved queue enters service.
    /// It is the duration of a slow step.
    /// </summary>
    internal const ulong TransferStepMilliseconds = 50;

    /// <summary>Checks the relations between the limits whenever a <c>QueueMachine</c> is created.</summary>
    internal static void Check()
    {
        const int ReplyBytesPerMessage = 64;
        Core.Invariant.Check(
            QueueLimits.LeaseBytesMax + QueueLimits.InlineBytesMax + (QueueLimits.LeaseCountMax * ReplyBytesPerMessage)
                < QueueLimits.ReplyBytesMax
        );
        Core.Invariant.Check(QueueLimits.OperationsMax * ReplyBytesPerMessage < QueueLimits.ReplyBytesMax);
        Core.Invariant.Check(QueueLimits.PackedBytesMax + (2 * ScannedBlockBytesMax) < QueueLimits.PayloadBytesMax);
        Core.Invariant.Check(QueueLimits.PayloadBytesMax + (TransferCountMax * SavedMessageFormat.BytesMax) < QueueLimits.CommandBytesMax);
        Core.Invariant.Check(QueueLimits.ValueBytesMax <= ArenaChunkBytes);
        Core.Invariant.Check(QueueLimits.PayloadBytesMax + QueueLimits.KeyBytesMax < QueueLimits.CommandBytesMax);
        Core.Invariant.Check(QueueLimits.ReplyBytesMax <= ArenaChunkBytes); // The arena allocates an array for each larger reply.
        Core.Invariant.Check(QueueLimits.TimeMillisecondsMax < ulong.MaxValue - QueueLimits.DelayMillisecondsMax);
        Core.Invariant.Check(QueueLimits.SessionWindow <= 32);
        Core.Invariant.Check(QueueLimits.SessionBytesTotalMax > (long)QueueLimits.SessionWindow * QueueLimits.ReplyBytesMax);
        Core.Invariant.Check(QueueLimits.PayloadBytesMax <= QueueLimits.PayloadBytesTotalMax);
    }
}
