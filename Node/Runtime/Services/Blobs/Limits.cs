namespace Wetware.Host.Services.Blobs;

/// <summary>The limits of blobs.</summary>
internal static class Limits
{
    /// <summary>
    /// The maximum number of pinned blobs in the cluster. Further pins are refused. It is limited because the nodes that store a blob check
    /// its copies every <c>RoundSeconds</c>.
    /// </summary>
    public const int PinsMax = 4_096;

    /// <summary>The maximum number of replicas of one blob. It is limited because each node with a replica checks on the others.</summary>
    public const int ReplicasMax = 16;

    /// <summary>
    /// The minimum number of bytes that a block is charged, so that the size limit of the store also bounds its files and its index.
    /// </summary>
    public const int BlockBytesMin = 16 << 10;

    /// <summary>Seconds that a node has to send a block. Then the next node is asked.</summary>
    public const int AskSeconds = 5;

    /// <summary>
    /// Seconds between two checks that each pinned blob has enough copies, about the time in which a dead node is noticed.
    /// </summary>
    public const int RoundSeconds = 10;

    /// <summary>
    /// Requests for a blob's blocks are spread randomly over this many of its preferred nodes, before others are asked. The value is the
    /// usual number of copies of a blob.
    /// </summary>
    public const int Sources = 3;

    /// <summary>
    /// The maximum number of blocks that a node fetches from other nodes at a time, which bounds the memory for these blocks. Further
    /// requests wait.
    /// </summary>
    public const int ReadsMax = 32;

    /// <summary>The most threads that sync the blocks of a blob. Concurrent syncs share the commits of the file system's journal.</summary>
    public const int SyncThreadsMax = 8;

    /// <summary>The fewest blocks that are worth another thread.</summary>
    public const int SyncsPerThreadMin = 8;

    /// <summary>The maximum number of accounts that can pin one blob. It is limited because all owners are stored under one key.</summary>
    public const int OwnersMax = 64;

    /// <summary>
    /// Bytes that a pin is charged in addition to its content: one block of the minimum size for each level of the blob's tree.
    /// </summary>
    public const int PinBytes = (Protocol.Blobs.Limits.DepthMax + 1) * BlockBytesMin;

    /// <summary>
    /// The maximum number of concurrent pins and removals, which can each take long. An account runs one at a time. Others wait.
    /// </summary>
    public const int PinCallsMax = 8;
}
