namespace Wetware.Host.Platform.Budget;

/// <summary>
/// The bytes of managed memory that one node can take, in named parts. Invariant: <see cref="Parts"/> add up to at most
/// <see cref="Total"/>. Each property that is not listed there says in its comment where it counts. Many consumers also have a
/// fixed limit; then the lower of that limit and their budget applies.
/// </summary>
/// <param name="Total">The bytes of all parts.</param>
internal readonly record struct MemoryBudget(long Total)
{
    /// <summary>The least budget that an option can set. Below it, connections have no room for a few large commands.</summary>
    public const long BytesMin = 128L << 20;

    /// <summary>The heap limit of this process.</summary>
    public static MemoryBudget Process => new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);

    /// <summary>The replicated states of all groups, with their caches.</summary>
    public long State => PerMille(600);

    /// <summary>The memory that connections may hold on behalf of their peers.</summary>
    public long Connections => PerMille(125);

    /// <summary>The entries of a group that are proposed and not yet committed.</summary>
    public long UncommittedEntries => PerMille(40);

    /// <summary>Large commands that have been received and are on their way to the log.</summary>
    public long Commands => PerMille(12);

    /// <summary>Queries that wait for a concurrency permit.</summary>
    public long WaitingQueries => PerMille(33);

    /// <summary>Anchors (named slots in a node's memory). Their values get two thirds of this part, and their paths one third.</summary>
    public long Anchors => PerMille(24);

    /// <summary>The values in channels.</summary>
    public long Channels => PerMille(20);

    /// <summary>
    /// Topics. The subscriptions get half of this part, and the messages that wait for slow subscribers get the other half.
    /// </summary>
    public long Topics => PerMille(36);

    /// <summary>The cache for the WebAssembly bytecode of programs.</summary>
    public long Bytecode => PerMille(55);

    /// <summary>The cache for compiled programs.</summary>
    public long CompiledCode => PerMille(55);

    /// <summary>The parts that do not overlap.</summary>
    public long[] Parts =>
        [State, Connections, UncommittedEntries, Commands, WaitingQueries, Anchors, Channels, Topics, Bytecode, CompiledCode];

    /// <summary>Within <see cref="State"/>: payloads, keys and values that are also on disk.</summary>
    public long PayloadCache => Total / 5;

    /// <summary>Within <see cref="State"/>: recent changes of keys, for watches.</summary>
    public long KeyHistory => Total / 16;

    /// <summary>Within <see cref="State"/>: what a group reads ahead for its next command.</summary>
    public long Prefetch => Total / 64;

    /// <summary>Within <see cref="State"/>: replies to lease commands, which are kept to answer retries.</summary>
    public long Replies => Total / 8;

    /// <summary>
    /// Within <see cref="State"/>: keys and the index of messages. While a snapshot is written or loaded, they can be in memory twice.
    /// </summary>
    public long Index => Total / 3;

    /// <summary>
    /// Within <see cref="Index"/>: the part that clients can fill. The rest is kept for the cluster's own writes, so that a peer's key can
    /// still be revoked.
    /// </summary>
    public long ClientIndex => Total / 4;

    /// <summary>In addition to all parts: the bodies of HTTP requests and responses. It is 64 MiB for budgets of 256 to 512 MiB.</summary>
    public long HttpBodies => Math.Max(Total / 8, Math.Clamp(Total / 4, BytesMin / 4, 64L << 20));

    /// <summary>In addition to all parts: the size of the HTTP requests that are parsed, or whose responses are built, at one time.</summary>
    public long HttpWork => Total / 32;

    /// <summary>Returns the budget for a configured size, capped at the process's heap limit. Zero means the heap limit.</summary>
    public static MemoryBudget Of(long bytesMax) => bytesMax > 0 && bytesMax < Process.Total ? new(bytesMax) : Process;

    private long PerMille(int share) => Total / 1000 * share;
}
