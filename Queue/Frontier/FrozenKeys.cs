using Wetware.Queue.Storage;

namespace Wetware.Queue.Frontier;

/// <summary>A copy of a set of dedupe keys, which any thread can read until it is released.</summary>
/// <param name="keys">The keys.</param>
internal sealed class FrozenKeys(KeySet keys)
{
    /// <summary>The number of keys.</summary>
    public readonly uint Count = (uint)keys.Count;

    public readonly int BucketCount = keys.BucketCount;

    private readonly (PagedArray<KeyBucket> Buckets, SlabAllocator Cells) _copy = keys.Freeze();

    public SlabAllocator Cells => _copy.Cells;

    public IEnumerable<KeyBucket> Buckets =>
        Enumerable.Range(0, BucketCount).Select(i => i < _copy.Buckets.Length ? _copy.Buckets[i] : default);

    /// <summary>Ends the use of this copy.</summary>
    public void Release() => keys.Release();
}
