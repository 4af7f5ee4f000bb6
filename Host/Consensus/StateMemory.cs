using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Host.Loops;

namespace Wetware.Host.Consensus;

/// <summary>
/// The memory that the state machines of this process need, without their caches. A committed command cannot be refused, and would end all
/// members together. So commands that add data are refused before. Safe for concurrent use.
/// </summary>
internal static class StateMemory
{
    // A state is in memory twice while a snapshot replaces it. Clients are refused first, so that keys can still be revoked.
    private static readonly long s_clientsBytesMax = Heap.Limit(long.MaxValue, share: 4);
    private static readonly long s_bytesMax = Heap.Limit(long.MaxValue, share: 3);
    private static readonly TimeSpan s_repeat = TimeSpan.FromMinutes(1);
    private static readonly ChangeSignal s_short = new();
    private static long s_bytes;

    /// <summary>Whether clients can add no data.</summary>
    public static bool IsShort => Volatile.Read(ref s_bytes) > s_clientsBytesMax;

    /// <summary>Whether the cluster itself can add no data either.</summary>
    public static bool IsFull => Volatile.Read(ref s_bytes) > s_bytesMax;

    /// <summary>Why data is refused, and what to do.</summary>
    public static string Refusal =>
        $"the node takes no more data: keys and the index of messages need a quarter of its memory ({s_clientsBytesMax >> 20} MiB); "
        + "delete some, or give all nodes more memory";

    /// <summary>The refusal while it applies; otherwise empty.</summary>
    public static string Trouble => IsShort ? Refusal : "";

    /// <summary>Called when a machine needs more, or less if the number is negative.</summary>
    public static void Add(long bytes)
    {
        Invariant.Check(Interlocked.Add(ref s_bytes, bytes) >= 0);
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
