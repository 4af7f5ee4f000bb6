using Wetware.Protocol.Queues;

namespace Wetware.Queue;

/// <summary>Where a <c>QueueMachine</c> stores the payloads of its messages.</summary>
/// <param name="CacheBytes">The maximum bytes of payloads in memory. Above it, the least recently used chunk is evicted to a file.</param>
/// <param name="Open">Opens an empty set of files, which the <c>QueueMachine</c> disposes of. Null to store all payloads in memory.</param>
internal sealed record PayloadOptions(long CacheBytes, Func<IPayloadFiles>? Open)
{
    /// <summary>All payloads are in memory.</summary>
    public static PayloadOptions InMemory { get; } = new(long.MaxValue, null);

    /// <summary>
    /// Returns the number of <c>QueueMachine</c> instances that share the memory for payloads and for changes of keys. Called on any
    /// thread.
    /// </summary>
    public Func<int> Sharers { get; init; } = static () => 1;

    /// <summary>Called on any thread when a <c>QueueMachine</c> has new work for its <see cref="PayloadRepair"/>. Must not block.</summary>
    public Action? Damaged { get; init; }

    /// <summary>
    /// One <c>QueueMachine</c>'s share of the memory for payloads, in bytes. Sharing does not reduce it below four chunks, which is enough
    /// for a writer and a few readers.
    /// </summary>
    public long CacheBytes
    {
        get => Math.Min(field, Math.Max(field / Sharers(), 4L * ChunkBytes));
        init;
    } = CacheBytes;

    /// <summary>One <c>QueueMachine</c>'s share of the memory for recent changes of keys, in bytes.</summary>
    public long HistoryBytes
    {
        get => Math.Clamp(field / Sharers(), QueueLimits.ValueBytesMax, QueueLimits.ChangeBytesMax);
        init;
    } = QueueLimits.ChangeBytesMax;

    /// <summary>Bytes of a chunk, the unit that is written and read. Larger payloads have a chunk of their own.</summary>
    public int ChunkBytes { get; init; } = Limits.PayloadChunkBytes;

    /// <summary>Up to this total of payload bytes, a snapshot copies the payloads. Above it, a snapshot refers to their files.</summary>
    public long CopiedBytesMax { get; init; } = Limits.PayloadBytesCopied;

    /// <summary>The most bytes that one <c>QueueMachine</c> reads ahead for a command.</summary>
    internal long PrefetchBytes { get; init; } = long.MaxValue;

    /// <summary>
    /// One <c>QueueMachine</c>'s share of the memory for the index of waiting messages while a snapshot is loaded, in bytes. A load passes
    /// over the index several times, so it is faster if the index fits.
    /// </summary>
    internal long LoadBytes
    {
        get => field / Sharers();
        init;
    }

    /// <summary>
    /// Whether a snapshot's metadata is read even if the piece of the file that holds it fails the checksum. The metadata has a checksum of
    /// its own, and the damage may be in a neighbouring payload. Used when no other copy of the state exists.
    /// </summary>
    internal bool IsLastCopy { get; init; }

    /// <summary>
    /// The size of the smallest payload for which a payload file refers to the copy in the write-ahead log. A reference to a smaller one
    /// would save little.
    /// </summary>
    internal int LoggedPayloadBytesMin { get; init; } = 96;

    /// <summary>
    /// The base 2 logarithm of the number of offsets that one part (file) of a snapshot's message index covers. Such a part takes 0.6 to
    /// 4.2 MiB.
    /// </summary>
    internal int IndexPartOffsetsLog { get; init; } = 16;

    /// <summary>
    /// Holds the bytes that were fetched for the current query, so that the query never blocks on the disk.
    /// Each <c>QueueMachine</c> sets this in its own copy of the options.
    /// </summary>
    internal Storage.QueryReads? Queries { get; init; }

    /// <summary>The bytes that were read ahead for the <c>QueueMachine</c>'s next command.</summary>
    internal Storage.PrefetchBuffer? Prefetched { get; init; }
}
