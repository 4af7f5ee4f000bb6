using System.Runtime.CompilerServices;

namespace Wetware.Queue.Keys;

/// <summary>A Bloom filter of the keys of a leaf, so that a search for a new key rarely reads the disk. A byte of the hash chooses each bit.</summary>
[InlineArray(256 / 8)]
internal struct LeafFilter
{
    private const int BitsPerKey = 3;

    private byte _first;

    public void Add(ReadOnlySpan<byte> key)
    {
        var hash = StateHash.Of(key);
        for (var i = 0; i < BitsPerKey; i++)
        {
            var bit = (byte)(hash >> (8 * i));
            this[bit / 8] |= (byte)(1 << (bit % 8));
        }
    }

    public readonly bool Passes(ReadOnlySpan<byte> key)
    {
        var hash = StateHash.Of(key);
        for (var i = 0; i < BitsPerKey; i++)
        {
            var bit = (byte)(hash >> (8 * i));
            if ((this[bit / 8] & (1 << (bit % 8))) == 0)
            {
                return false;
            }
        }

        return true;
    }
}
