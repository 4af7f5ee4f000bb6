namespace Wetware.Host.Platform.Loops;

/// <summary>
/// Decides when the heap is collected or compacted, from figures that are sampled at regular times. Each sample is called a look.
/// This class reads no clock.
/// </summary>
internal sealed class HeapRule
{
    /// <summary>
    /// The bytes of garbage that trigger a full collection. This is above the garbage collector's own budget for young objects (up to 16
    /// MiB), so that short-lived garbage alone triggers no full collection.
    /// </summary>
    public const long GarbageBytesMax = 24L << 20;

    /// <summary>The allowed garbage grows by the live bytes divided by this number, because collecting a large heap takes longer.</summary>
    public const int LiveShare = 4;

    /// <summary>A quiet process is compacted once its free memory and garbage exceed this many bytes.</summary>
    public const long SpareBytesQuiet = 16L << 20;

    /// <summary>A busy process is compacted once its free memory and garbage exceed both this many bytes and its live bytes.</summary>
    public const long SpareBytesBusy = 40L << 20;

    /// <summary>
    /// A heap is normally compacted only up to this many bytes. At this size, all threads are paused for some tens of milliseconds.
    /// </summary>
    public const long CompactedBytesMax = 128L << 20;

    /// <summary>
    /// The size in bytes of the largest heap that is compacted if the process is quiet, and its free memory and garbage exceed half of its
    /// allocated bytes. The pause stays well below an election timeout.
    /// </summary>
    public const long CompactedQuietBytesMax = 512L << 20;

    /// <summary>
    /// The minimum number of samples (looks) between two compactions of a busy process, so that the pauses take less than a hundredth of
    /// its time.
    /// </summary>
    public const int LooksBetween = 20;

    /// <summary>A process counts as quiet only if it allocates at most this many bytes between two samples.</summary>
    public const long QuietBytes = 1L << 20;

    /// <summary>The number of looks for which a process must be quiet before it is compacted.</summary>
    public const int QuietLooks = 8;

    /// <summary>
    /// After a burst of allocations or releases, a large heap is collected again at each of these numbers of samples. The last collection
    /// may have begun while the memory of that burst was still in use. No statistic of the collector reveals such garbage, and an idle
    /// process would keep the memory for good.
    /// </summary>
    private static readonly long[] s_rechecks = [16, 64, 256];

    /// <summary>
    /// A process counts as quiet only if it uses at most this much processor time between two samples. Allocations alone do not show load,
    /// because most commands allocate nothing.
    /// </summary>
    private static readonly TimeSpan s_quietTime = TimeSpan.FromMilliseconds(40);

    private HeapFigures _before;
    private long _releasedBefore;
    private long _compactedAt;
    private long _changedAt;
    private long _looksSinceChange;
    private int _looksSince;
    private int _quiet;

    /// <summary>Whether the process is quiet and no collection is planned, so that looks can be rarer.</summary>
    public bool IsAtRest => _quiet > QuietLooks && (_before.Live <= GarbageBytesMax || _looksSinceChange >= s_rechecks[^1]);

    /// <summary>Decides what to do now.</summary>
    public HeapWork Next(HeapFigures now)
    {
        if (now.Collection != _before.Collection)
        {
            // A collection has run. It covers what was released before the previous look; later releases may have missed it.
            _releasedBefore = _before.Released;
        }

        _quiet = now.Allocated - _before.Allocated <= QuietBytes && now.Processor - _before.Processor <= s_quietTime ? _quiet + 1 : 0;
        _looksSince++;
        _before = now;
        var allowed = GarbageBytesMax + (now.Live / LiveShare);
        if (now.Allocated + now.Released - _changedAt > allowed)
        {
            _changedAt = now.Allocated + now.Released;
            _looksSinceChange = 0;
        }

        var isRecheck = s_rechecks.Contains(++_looksSinceChange) && now.Live > GarbageBytesMax;
        var garbage = now.Used - now.Live + now.Released - _releasedBefore;
        var spare = Math.Max(garbage, 0) + now.Committed - now.Used;
        var largest = _quiet >= QuietLooks && spare > now.Used / 2 ? CompactedQuietBytesMax : CompactedBytesMax;
        if (now.Used <= largest && HasMuchToSpare(now, spare))
        {
            _compactedAt = now.Allocated + now.Released;
            _looksSince = 0;
            return HeapWork.Compact;
        }

        return garbage > allowed || isRecheck ? HeapWork.Collect : HeapWork.None;
    }

    private bool HasMuchToSpare(HeapFigures now, long spare) =>
        _quiet >= QuietLooks
            ? spare > SpareBytesQuiet && now.Allocated + now.Released - _compactedAt > SpareBytesQuiet
            : spare > Math.Max(SpareBytesBusy, now.Live) && _looksSince >= LooksBetween;
}
