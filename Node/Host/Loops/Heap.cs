using Wetware.Core;

namespace Wetware.Host.Loops;

/// <summary>
/// Bounds the garbage of this process. Peers can cause much of it, and the garbage collector alone lets it become several times as large as
/// what is in use. It also keeps the free memory after a burst, and an idle process rarely collects.
/// </summary>
internal static class Heap
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(250);
    private static readonly Lock s_gate = new();
    private static readonly HeapRule s_rule = new();
    private static long s_released;
    private static int s_isCompacting;

    /// <summary>A limit for what clients can store. A process with little memory lowers it to a part of that.</summary>
    /// <param name="bytes">The limit in bytes if there is enough memory.</param>
    /// <param name="share">The largest part of the memory: 8 for an eighth.</param>
    public static long Limit(long bytes, int share) => Math.Min(bytes, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / share);

    /// <summary>Records that something large was in use and is garbage now. It is collected soon.</summary>
    public static void Released(long bytes) => Interlocked.Add(ref s_released, bytes);

    /// <summary>
    /// The same for memory that a peer can fill again at once. If it is much, the collection starts now, and not at the next look.
    /// </summary>
    public static void ReleasedByPeer(long bytes)
    {
        Released(bytes);
        if (bytes > HeapRule.GarbageBytesMax && bytes > GC.GetTotalMemory(forceFullCollection: false) / HeapRule.LiveShare)
        {
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
        }
    }

    /// <summary>Records that an unknown part of the heap has become garbage. It is collected soon.</summary>
    public static void ExpectLess() => Released(GC.GetTotalMemory(forceFullCollection: false));

    /// <summary>Collects and compacts the heap once on another thread. Does nothing if that is in progress.</summary>
    public static void Compact()
    {
        if (Interlocked.Exchange(ref s_isCompacting, 1) == 0)
        {
            ThreadPool.UnsafeQueueUserWorkItem(
                static _ =>
                {
                    ByteArrays.Clear();
                    GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
                    Volatile.Write(ref s_isCompacting, 0);
                },
                null
            );
        }
    }

    /// <summary>Looks after the heap until it is cancelled. Several nodes in one process can do so at once.</summary>
    public static async Task WatchAsync(CancellationToken stop)
    {
        using var timer = new PeriodicTimer(s_pause);
        try
        {
            while (await timer.WaitForNextTickAsync(stop).ConfigureAwait(false))
            {
                Look();
            }
        }
        catch (OperationCanceledException)
        {
            // The node stops.
        }
    }

    private static void Look()
    {
        HeapWork work;
        lock (s_gate)
        {
            work = s_rule.Next(Read());
        }

        if (work == HeapWork.Collect)
        {
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
        }
        else if (work == HeapWork.Compact)
        {
            Compact();
        }
    }

    private static HeapFigures Read()
    {
        var (last, other) = (GC.GetGCMemoryInfo(GCKind.FullBlocking), GC.GetGCMemoryInfo(GCKind.Background));
        last = last.Index > other.Index ? last : other;
        return new HeapFigures
        {
            Collection = last.Index,
            Live = last.HeapSizeBytes - last.FragmentedBytes,
            Used = GC.GetTotalMemory(forceFullCollection: false),
            Committed = GC.GetGCMemoryInfo(GCKind.Any).TotalCommittedBytes,
            Allocated = GC.GetTotalAllocatedBytes(),
            Released = Volatile.Read(ref s_released),
        };
    }
}
