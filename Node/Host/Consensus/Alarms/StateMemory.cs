using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Host.Loops;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Consensus.Alarms;

/// <summary>
/// The memory that the state machines of this process use. A committed command cannot be refused, and would end all members together.
/// So all nodes refuse commands that add data while one of them has an alarm. Safe for concurrent use.
/// </summary>
internal static class StateMemory
{
    /// <summary>Bytes that frontiers leave for the log and the commands of a busy crawl.</summary>
    private const long CrawlReserveBytes = 128 << 20;

    /// <summary>The eighths of the limit for frontiers at which clients are refused, so that they are the first.</summary>
    private const int ClientsEighthsMax = 7;

    // A state is in memory twice while a snapshot replaces it. Clients are refused first, so that keys can still be revoked.
    private static readonly long s_clientsBytesMax = Heap.Limit(long.MaxValue, share: 4);
    private static readonly long s_bytesMax = Heap.Limit(long.MaxValue, share: 3);

    // Frontiers can take a second third, less the reserve.
    private static readonly long s_crawlBytesMax = Math.Max(s_bytesMax, (2 * s_bytesMax) - CrawlReserveBytes);

    // Each group has a least share of the caches, and its own limit for replies. With many groups, these add up.
    private static readonly long s_heldBytesMax = Heap.Limit(long.MaxValue, share: 5) * 3;
    private static readonly long s_replyBytesMax = Math.Max(Heap.Limit(long.MaxValue, share: 8), QueueLimits.SessionBytesTotalMax);
    private static readonly TimeSpan s_repeat = TimeSpan.FromMinutes(1);
    private static readonly ChangeSignal s_short = new();
    private static long s_bytes;
    private static long s_packedBytes;
    private static long s_heldBytes;
    private static long s_replyBytes;

    /// <summary>What clients cannot add.</summary>
    public static MemoryAlarms Alarms =>
        (Volatile.Read(ref s_bytes) > s_clientsBytesMax || HoldsTooMuch ? MemoryAlarms.Data : 0)
        | (Volatile.Read(ref s_replyBytes) > s_replyBytesMax ? MemoryAlarms.Replies : 0);

    /// <summary>Whether there is an alarm.</summary>
    public static bool IsShort => Alarms != MemoryAlarms.None;

    /// <summary>Whether the cluster itself can add no data either.</summary>
    public static bool IsFull => Volatile.Read(ref s_bytes) > s_bytesMax || BytesWithCrawls > s_crawlBytesMax;

    /// <summary>Why data is refused, and what to do.</summary>
    public static string Refusal =>
        Alarms == MemoryAlarms.Replies
            ? $"the node takes no more leases: their replies need more than {s_replyBytesMax >> 20} MiB; "
                + "stop some consumers, or give all nodes more memory"
        : HoldsTooMuch
            ? $"the node takes no more data: its groups, caches and crawls hold {Volatile.Read(ref s_heldBytes) >> 20} MiB; "
                + "delete some data, or give all nodes more memory"
        : $"the node takes no more data: keys and the index of messages need a quarter of its memory ({s_clientsBytesMax >> 20} MiB); "
            + "delete some, or give all nodes more memory";

    /// <summary>The refusal while it applies; otherwise empty.</summary>
    public static string Trouble => IsShort ? Refusal : "";

    private static long BytesWithCrawls => Volatile.Read(ref s_bytes) + Volatile.Read(ref s_packedBytes);

    private static bool HoldsTooMuch =>
        Volatile.Read(ref s_heldBytes) > s_heldBytesMax
        || (Volatile.Read(ref s_packedBytes) > 0 && BytesWithCrawls > s_crawlBytesMax / 8 * ClientsEighthsMax);

    /// <summary>Refuses a client's command.</summary>
    /// <param name="alarms">The alarms of all members that concern it.</param>
    /// <exception cref="WetwareException">There is one.</exception>
    public static void RequireNone(MemoryAlarms alarms)
    {
        if (alarms != MemoryAlarms.None)
        {
            const string Other = "another member has no more memory; its log and its 'ww status' say what to do";
            throw new WetwareException(FailureReason.Exhausted, (Alarms & alarms) != 0 ? Refusal : Other);
        }
    }

    /// <summary>Called when the memory of a machine has changed.</summary>
    public static void Change(MemoryUse before, MemoryUse now)
    {
        Invariant.Check(Interlocked.Add(ref s_bytes, now.Needed - before.Needed) >= 0);
        Invariant.Check(Interlocked.Add(ref s_packedBytes, now.Packed - before.Packed) >= 0);
        Invariant.Check(Interlocked.Add(ref s_heldBytes, now.Held - before.Held) >= 0);
        Invariant.Check(Interlocked.Add(ref s_replyBytes, now.Replies - before.Replies) >= 0);
        if (IsShort)
        {
            s_short.Raise();
        }
    }

    /// <summary>Logs a shortage once a minute, until it is cancelled.</summary>
    public static async Task WatchAsync(ILogger logger, CancellationToken stop)
    {
        while (true)
        {
            var next = s_short.Next;
            await (IsShort ? Task.CompletedTask : next.WaitAsync(stop)).ConfigureAwait(false);
            Log.MemoryShort(logger, Refusal);
            await Task.Delay(s_repeat, stop).ConfigureAwait(false);
        }
    }
}
