using Wetware.Queue.Storage;

namespace Wetware.Queue.Keys;

/// <summary>
/// The memory for the unwritten changes (deltas) of leaves on disk. It comes out of the budget of the leaf cache, and this class decides
/// when deltas are accepted and flushed. The memory can only be freed as a whole. So the buffer is drained (all deltas are flushed) when
/// the budget shrinks below the buffer's size, or when the load is mostly reads.
/// </summary>
/// <param name="leafBytes">The usual size of a leaf in bytes.</param>
/// <param name="cacheBytes">Returns the budget in bytes for leaves and deltas together.</param>
internal sealed class WriteBuffer(int leafBytes, Func<long> cacheBytes)
{
    /// <summary>When deltas take more than this many eighths of the cache, each new delta flushes a leaf.</summary>
    private const int FlushEighths = 5;

    /// <summary>
    /// The eighths of the cache beyond which deltas are refused. The margin above <see cref="FlushEighths"/> is used during snapshots, when
    /// a flush frees no memory.
    /// </summary>
    private const int FullEighths = 7;

    private long _cacheBytes;
    private bool _isFrozen;
    private bool _isMostlyRead;

    /// <summary>Counts reads of leaves from the disk. Each change subtracts <see cref="Limits.ReadsPerDeltaMax"/>.</summary>
    private int _reads;

    public SlabAllocator Cells { get; private set; } = new(Limits.DeltaCellBytes);

    public long BytesHeld => WithLinks(Cells.Bytes);

    /// <summary>The memory that is left for the contents of leaves.</summary>
    public long BytesLeft => _cacheBytes - Math.Min(BytesHeld, _cacheBytes / 8 * FullEighths);

    public bool NeedsFlush => !_isFrozen && WithLinks(Cells.BytesUsed) > FlushEighths * Eighth;

    public bool IsNearFlush => !_isFrozen && WithLinks(Cells.BytesUsed + leafBytes) > FlushEighths * Eighth;

    public bool NeedsDrain => !_isFrozen && Cells.Bytes > 0 && IsClosed;

    private bool IsClosed => _isMostlyRead || BytesHeld > 8 * Eighth;

    private long Eighth => Math.Max(leafBytes, _cacheBytes / 8);

    /// <summary>Refreshes the cached budget. Asking for it at every key would be too slow.</summary>
    public void Measure() => _cacheBytes = cacheBytes();

    /// <summary>
    /// Counts a read of a leaf from the disk. The load counts as mostly reads only after twice as many reads as there are leaves, so one
    /// scan of all keys does not drain the buffer.
    /// </summary>
    /// <param name="leaves">The number of leaves.</param>
    public void CountRead(int leaves)
    {
        if (_reads < 2 * (leaves + Limits.ReadsPerDeltaMax))
        {
            _reads++;
        }
        else
        {
            _isMostlyRead = true;
        }
    }

    /// <summary>Counts a change of a leaf that has a copy on disk.</summary>
    public void CountChange()
    {
        _reads = Math.Max(0, _reads - Limits.ReadsPerDeltaMax);
        _isMostlyRead &= _reads > 0;
    }

    /// <summary>Whether a leaf may take another delta of the given size.</summary>
    public bool Accepts(in LeafDeltas deltas, int bytes) =>
        deltas.Count < Limits.LeafDeltasMax
        && deltas.Bytes + bytes <= leafBytes
        && WithLinks(Cells.BytesUsed + bytes) <= FullEighths * Eighth
        && !IsClosed;

    /// <summary>Releases the memory if a drain is complete.</summary>
    public void Trim()
    {
        if (!_isFrozen && Cells.BytesUsed == 0)
        {
            Cells = new(Limits.DeltaCellBytes);
        }
    }

    /// <inheritdoc cref="SlabAllocator.Freeze"/>
    public SlabAllocator Freeze()
    {
        _isFrozen = true;
        return Cells.Freeze();
    }

    public void Release()
    {
        _isFrozen = false;
        Cells.Release();
    }

    private static long WithLinks(long cellBytes) => cellBytes + (cellBytes / 8);
}
