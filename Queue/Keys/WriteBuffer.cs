using Wetware.Queue.Storage;

namespace Wetware.Queue.Keys;

/// <summary>
/// The memory of all <see cref="LeafDeltas"/>, which it takes from the cache of leaves. It decides when deltas are accepted and flushed.
/// Its memory returns only as a whole, so it is drained when the cache has become smaller than it, or when reads have more use for it.
/// </summary>
/// <param name="leafBytes">The usual room of a leaf.</param>
/// <param name="cacheBytes">Returns the memory for leaves and deltas together.</param>
internal sealed class WriteBuffer(int leafBytes, Func<long> cacheBytes)
{
    /// <summary>Eighths of the cache beyond which each new delta flushes a leaf.</summary>
    private const int FlushEighths = 5;

    /// <summary>Eighths beyond which deltas are refused. The difference is for snapshots, during which a flush would free nothing.</summary>
    private const int FullEighths = 7;

    private long _cacheBytes;
    private bool _isFrozen;
    private bool _isMostlyRead;

    /// <summary>The recent reads from the disk that no changes outweigh.</summary>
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

    /// <summary>Takes the current size of the cache, which costs too much for each key.</summary>
    public void Measure() => _cacheBytes = cacheBytes();

    /// <summary>Counts a read from the disk. One list of all keys does not drain the buffer.</summary>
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

    /// <summary>Counts a change of a leaf that has a block.</summary>
    public void CountChange()
    {
        _reads = Math.Max(0, _reads - Limits.ReadsPerDeltaMax);
        _isMostlyRead &= _reads > 0;
    }

    /// <summary>Whether a leaf can have another delta that adds so many bytes.</summary>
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
