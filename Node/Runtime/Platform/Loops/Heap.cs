using Wetware.Core;
using Wetware.Core.Threading;

namespace Wetware.Host.Platform.Loops;

/// <summary>
/// Forces garbage collections to bound the heap, in a process that has opted in. Peers can cause much garbage, and the garbage collector
/// alone lets it grow to several times the live data. The collector also keeps free memory after a burst, and rarely runs in an idle
/// process. Only this class and <see cref="LargeArrays"/> force collections. Safe for concurrent use.
/// </summary>
/// <param name="isTrimmed">If false, no method has an effect.</param>
/// <param name="guard">Runs the compaction.</param>
internal sealed class Heap(bool isTrimmed, Guard guard)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan s_pauseAtRest = TimeSpan.FromSeconds(1);
    private long _released;
    private int _isCompacting;

    /// <summary>
    /// Records that this many bytes were in use and have become garbage. They count towards the amount that triggers a collection.
    /// </summary>
    public void Released(long bytes) => Interlocked.Add(ref _released, bytes);

    /// <summary>
    /// Records garbage that a peer has caused, and can cause again immediately. If the amount is large, a collection starts now instead of
    /// at the next check.
    /// </summary>
    public void ReleasedByPeer(long bytes)
    {
        Released(bytes);
        if (isTrimmed && bytes > HeapRule.GarbageBytesMax && bytes > GC.GetTotalMemory(forceFullCollection: false) / HeapRule.LiveShare)
        {
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
        }
    }

    /// <summary>Records that an unknown part of the heap has become garbage. It is collected soon.</summary>
    public void ExpectLess() => Released(GC.GetTotalMemory(forceFullCollection: false));

    /// <summary>Collects and compacts the heap once on another thread. Does nothing if that is in progress.</summary>
    public void Compact()
    {
        if (isTrimmed && Interlocked.Exchange(ref _isCompacting, 1) == 0)
        {
            guard.Queue(
                static heap =>
                {
                    ByteArrays.Clear();
                    GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
                    Volatile.Write(ref heap._isCompacting, 0);
                },
                this
            );
        }
    }

    /// <summary>Samples the heap regularly, and collects or compacts it when needed, until it is cancelled.</summary>
    public async Task WatchAsync(TimeProvider time, Pulse pulse, CancellationToken stop)
    {
        if (!isTrimmed)
        {
            return;
        }

        var rule = new HeapRule();
        try
        {
            while (true)
            {
                await (rule.IsAtRest ? pulse.NextAsync(s_pauseAtRest, stop) : Task.Delay(s_pause, time, stop)).ConfigureAwait(false);
                Look(rule);
            }
        }
        catch (OperationCanceledException)
        {
            // The node stops.
        }
    }

    private void Look(HeapRule rule)
    {
        var work = rule.Next(Read());
        if (work == HeapWork.Collect)
        {
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
        }
        else if (work == HeapWork.Compact)
        {
            Compact();
        }
    }

    private HeapFigures Read()
    {
        var last = GC.GetGCMemoryInfo(GCKind.FullBlocking);
        var other = GC.GetGCMemoryInfo(GCKind.Background);
        last = last.Index > other.Index ? last : other;
        return new HeapFigures
        {
            Collection = last.Index,
            Live = last.HeapSizeBytes - last.FragmentedBytes,
            Used = GC.GetTotalMemory(forceFullCollection: false),
            Committed = GC.GetGCMemoryInfo(GCKind.Any).TotalCommittedBytes,
            Allocated = GC.GetTotalAllocatedBytes(),
            Released = Volatile.Read(ref _released),
            Processor = Environment.CpuUsage.TotalTime,
        };
    }
}
