using System.Runtime.InteropServices;
using Wetware.Core;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Frontier;

/// <summary>
/// A Bloom filter for each bucket of a <see cref="KeySet"/>, with all bits of a key in one word (Putze, Sanders and Singler, 2007). With
/// it, a search for a new key rarely reads the disk, or the bucket's tags (16 bits of each key, in memory). Not replicated.
/// Invariant: the filter has no false negatives.
/// </summary>
internal sealed class KeyFilter
{
    private const int WordLog = 6;

    private readonly SlabAllocator _filters = new(Limits.FilterBytes);
    private int _count;

    /// <summary>Resets the filter of a bucket, or creates it if the bucket is new.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="isEmpty">
    /// Whether the bucket has no keys. Otherwise its keys are unknown here, so the filter is set to match every key.
    /// </param>
    public void Reset(int bucket, bool isEmpty)
    {
        _count = bucket < _count ? _count : _filters.Take() + 1;
        Invariant.Check(bucket < _count);
        _filters[bucket].Fill(isEmpty ? byte.MinValue : byte.MaxValue);
    }

    public void Add(int bucket, UInt128 key) => WordOf(bucket, key) |= BitsOf(key);

    public bool Passes(int bucket, UInt128 key) => (BitsOf(key) & ~WordOf(bucket, key)) == 0;

    /// <summary>
    /// The four filter bits for a key. They are derived from parts of the key that are used for neither its bucket nor its tag.
    /// </summary>
    private static ulong BitsOf(UInt128 key)
    {
        var bits = (int)(key >> 32);
        return (1UL << bits) | (1UL << (bits >> WordLog)) | (1UL << (bits >> (2 * WordLog))) | (1UL << (bits >> (3 * WordLog)));
    }

    private ref ulong WordOf(int bucket, UInt128 key) =>
        ref MemoryMarshal.Cast<byte, ulong>(_filters[bucket])[(int)(key >> 56) & ((Limits.FilterBytes / sizeof(ulong)) - 1)];
}
