using System.Globalization;
using System.Numerics;

namespace Wetware.Orleans;

/// <summary>
/// A range of the ring of grain hashes. If <c>Begin</c> is not less than <c>End</c>, the range wraps around from the highest hash to 0.
/// </summary>
/// <param name="Begin">Exclusive.</param>
/// <param name="End">Inclusive.</param>
internal readonly record struct HashRange(uint Begin, uint End)
{
    public bool Contains(uint hash) => Begin < End ? hash > Begin && hash <= End : hash > Begin || hash <= End;

    /// <summary>
    /// Returns at most 17 key prefixes that cover the range: the eight hex digits of each hash in the range start with one of them.
    /// </summary>
    public IEnumerable<string> Prefixes()
    {
        var last = Begin < End ? End : End + (1L << 32);
        var shift = Math.Min(BitOperations.Log2((ulong)(last - Begin)) / 4 * 4, 28);
        var first = (long)Begin >> shift;
        return Enumerable
            .Range(0, (int)((last >> shift) - first + 1))
            .Select(i => unchecked((uint)((first + i) << shift)).ToString("X8", CultureInfo.InvariantCulture)[..(8 - (shift / 4))])
            .Distinct(StringComparer.Ordinal);
    }
}
