using System.Numerics;
using System.Security.Cryptography;
using Wetware.Core;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Frontier;

/// <summary>
/// An exact set of dedupe keys on disk, by linear hashing (Litwin, 1980): one bucket after another is split, so their average size stays
/// the same. At any size, looking up a known key takes about one disk read, and looking up a new key rarely takes any. Each key is stored
/// as the first 128 bits of its SHA-256, for which no collision can be constructed. Invariant: equal sets have the same keys in each
/// bucket.
/// </summary>
/// <param name="store">Stores the keys.</param>
/// <param name="recentMax">The number of recent lookups whose results are cached, a power of two.</param>
internal sealed class KeySet(IBlockStore store, int recentMax)
{
    /// <summary>One hasher for each thread. Creating one for each key would take longer than the hash itself.</summary>
    [ThreadStatic]
    private static IncrementalHash? t_sha;

    private readonly PagedArray<KeyBucket> _buckets = new(0);
    private readonly KeyFilter _filter = new();

    /// <summary>
    /// A cache of recent lookups: the keys, and whether each is in the set. Not replicated. Invariant: no cached answer is stale.
    /// </summary>
    private UInt128[] _recent = new UInt128[1];
    private bool[] _answers = new bool[1];

    public int Count { get; private set; }

    public int BucketCount { get; private set; } = 1;

    /// <summary>
    /// Allocates the memory for each bucket's tags (16 bits of each key) and for its newest keys, which are not on disk yet.
    /// </summary>
    public SlabAllocator Cells { get; } = new(Limits.KeyCellBytes);

    /// <summary>About how many bytes of memory it takes.</summary>
    public long BytesHeld =>
        Cells.Bytes + ((long)BucketCount * (Limits.FilterBytes + Limits.ListOverheadBytes)) + (_recent.Length * (KeyBucket.KeyBytes + 1L));

    /// <summary>The sum of the hashes of the keys that were added, which does not depend on their order.</summary>
    public ulong HashSum { get; private set; }

    /// <summary>The fingerprint of a key. It is never zero, because zero marks an unused entry.</summary>
    public static UInt128 Fingerprint(ReadOnlySpan<byte> key)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        t_sha ??= IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        t_sha.AppendData(key);
        t_sha.GetHashAndReset(hash);
        var value = System.Buffers.Binary.BinaryPrimitives.ReadUInt128LittleEndian(hash);
        return value == UInt128.Zero ? UInt128.One : value;
    }

    /// <exception cref="IOException">A block cannot be read from the disk.</exception>
    public bool Contains(UInt128 key)
    {
        if (Count > 0 && _recent[PlaceOf(key)] != key)
        {
            var bucket = BucketOf(key);
            Remember(key, _filter.Passes(bucket, key) && _buckets[bucket].Contains(key, Cells, store));
        }

        return Count > 0 && _answers[PlaceOf(key)];
    }

    /// <summary>Prefetches what <see cref="Contains"/> will read.</summary>
    public void Prefetch(UInt128 key)
    {
        if (Count > 0 && _recent[PlaceOf(key)] != key && _filter.Passes(BucketOf(key), key))
        {
            _buckets[BucketOf(key)].Prefetch(key, Cells, store);
        }
    }

    /// <summary>Adds a key that is not in the set.</summary>
    /// <exception cref="IOException">A block cannot be read from the disk.</exception>
    public void Add(UInt128 key)
    {
        Invariant.Check(key != UInt128.Zero && Count < int.MaxValue);
        for (var i = 0; Count == 0 && i < BucketCount; i++)
        {
            _filter.Reset(i, isEmpty: true);
        }

        Add(BucketOf(key), [key]);
        Remember(key, isKnown: true);
        HashSum += StateHash.Mix((ulong)key, (ulong)(key >> 64));
        if (++Count / Limits.BucketKeys >= BucketCount)
        {
            Split();
        }
    }

    /// <summary>The keys of a bucket, in any order.</summary>
    /// <exception cref="IOException">A block cannot be read from the disk.</exception>
    public UInt128[] KeysOf(int bucket) => Count == 0 || bucket >= BucketCount ? [] : _buckets[bucket].ReadAll(Cells, store);

    /// <summary>Creates the buckets of an empty set for <c>count</c> keys. The caller must then add or restore exactly that many.</summary>
    public void Reserve(int count)
    {
        Invariant.Check(Count == 0);
        BucketCount = (count / Limits.BucketKeys) + 1;
        _buckets.Grow(count == 0 ? 0 : ((BucketCount / PagedArray<KeyBucket>.PageLength) + 1) * PagedArray<KeyBucket>.PageLength);
    }

    /// <summary>Appends a bucket from a snapshot, whose blocks are stored already.</summary>
    public void Restore(int number, in KeyBucket bucket)
    {
        Invariant.Check(number == BucketCount || Count == 0);
        Own(number) = bucket;
        _filter.Reset(number, isEmpty: bucket.Count == 0);
        (BucketCount, Count) = (number + 1, Count + bucket.Count);
    }

    /// <summary>
    /// Frees the blocks of a bucket. The set must not be empty, and afterwards the only allowed operation is to free its other buckets.
    /// </summary>
    public void Free(int bucket) => Own(bucket).Clear(Cells, store);

    /// <summary>
    /// Returns a copy that can be read until <see cref="Release"/>. Its array can be shorter than the number of buckets; the missing
    /// buckets are empty.
    /// </summary>
    public (PagedArray<KeyBucket> Buckets, SlabAllocator Cells) Freeze() => (_buckets.Freeze(), Cells.Freeze());

    public void Release()
    {
        Cells.Release();
        _buckets.Release();
    }

    private ref KeyBucket Own(int bucket) => ref _buckets.OwnOrGrow(bucket);

    private void Add(int bucket, ReadOnlySpan<UInt128> keys)
    {
        Own(bucket).Add(keys, Cells, store);
        foreach (var key in keys)
        {
            _filter.Add(bucket, key);
        }
    }

    private int PlaceOf(UInt128 key) => (int)(key >> 64) & (_recent.Length - 1);

    private void Remember(UInt128 key, bool isKnown)
    {
        if (_recent.Length < Math.Min(2L * Count, recentMax))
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

    private int BucketOf(UInt128 key)
    {
        var bit = 1 << BitOperations.Log2((uint)BucketCount);
        var number = (int)key & ((2 * bit) - 1);
        return number < BucketCount ? number : number - bit;
    }

    private void Split()
    {
        var bit = 1 << BitOperations.Log2((uint)BucketCount);
        ref var old = ref Own(BucketCount - bit);
        var (keys, staying) = (old.ReadAll(Cells, store), 0);
        old.Clear(Cells, store);
        for (var i = 0; i < keys.Length; i++)
        {
            if (((int)keys[i] & bit) == 0)
            {
                (keys[staying], keys[i]) = (keys[i], keys[staying]);
                staying++;
            }
        }

        _filter.Reset(BucketCount - bit, isEmpty: true);
        _filter.Reset(BucketCount, isEmpty: true);
        Add(BucketCount - bit, keys.AsSpan(0, staying));
        Add(BucketCount++, keys.AsSpan(staying));
    }
}
