using System.Numerics;
using System.Runtime.InteropServices;
using Wetware.Core;

namespace Wetware.Queue;

/// <summary>
/// An exact set of keys on disk, by linear hashing (Litwin, 1980): one bucket after another is split, so their average size stays the same.
/// At any size, a known key takes about one read, and one of fifty new keys takes one.
/// </summary>
internal sealed class StoredKeys(BlockStore store)
{
    /// <summary>Recent keys and whether they are in the set. Not replicated. Invariant: each answer is right.</summary>
    private UInt128[] _recent = new UInt128[1];
    private bool[] _answers = new bool[1];

    public List<KeyBucket> Buckets { get; } = [default];

    public int Count { get; set; }

    /// <exception cref="IOException">A block cannot be read from the disk.</exception>
    public bool Contains(UInt128 key)
    {
        if (_recent[PlaceOf(key)] != key)
        {
            Remember(key, BucketOf(key).Contains(key, store));
        }

        return _answers[PlaceOf(key)];
    }

    /// <summary>Adds a key that is not in the set.</summary>
    /// <exception cref="IOException">A block cannot be read from the disk.</exception>
    public void Add(UInt128 key)
    {
        Invariant.Check(key != UInt128.Zero && Count < int.MaxValue);
        BucketOf(key).Add([key], store);
        Remember(key, isKnown: true);
        if (++Count / Limits.BucketKeys >= Buckets.Count)
        {
            Split();
        }
    }

    private int PlaceOf(UInt128 key) => (int)(key >> 64) & (_recent.Length - 1);

    private void Remember(UInt128 key, bool isKnown)
    {
        if (_recent.Length < Math.Min(2L * Count, Limits.RecentKeysMax))
        {
            var (keys, answers) = (_recent, _answers);
            (_recent, _answers) = (new UInt128[2 * keys.Length], new bool[2 * keys.Length]);
            for (var i = 0; i < keys.Length; i++)
            {
                (_recent[PlaceOf(keys[i])], _answers[PlaceOf(keys[i])]) = (keys[i], answers[i]);
            }
        }

        (_recent[PlaceOf(key)], _answers[PlaceOf(key)]) = (key, isKnown);
    }

    private ref KeyBucket BucketOf(UInt128 key)
    {
        var bit = 1 << BitOperations.Log2((uint)Buckets.Count);
        var number = (int)key & ((2 * bit) - 1);
        return ref CollectionsMarshal.AsSpan(Buckets)[number < Buckets.Count ? number : number - bit];
    }

    private void Split()
    {
        var bit = 1 << BitOperations.Log2((uint)Buckets.Count);
        Buckets.Add(default);
        var buckets = CollectionsMarshal.AsSpan(Buckets);
        var (keys, staying) = (buckets[^(bit + 1)].TakeAll(store), 0);
        for (var i = 0; i < keys.Length; i++)
        {
            if (((int)keys[i] & bit) == 0)
            {
                (keys[staying], keys[i]) = (keys[i], keys[staying]);
                staying++;
            }
        }

        buckets[^(bit + 1)].Add(keys.AsSpan(0, staying), store);
        buckets[^1].Add(keys.AsSpan(staying), store);
    }
}
