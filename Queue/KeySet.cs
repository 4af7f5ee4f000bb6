using System.Security.Cryptography;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Queue;

/// <summary>
/// The keys that a queue has accepted. Each is stored as the first 128 bits of its SHA-256, for which no collision can be constructed, so
/// only keys that were accepted before are rejected. Keys are never removed. A large set has many hash tables with linear probing, which
/// grow one at a time by a quarter. So a key takes 20 to 25 bytes, and no command waits for all keys to move.
/// </summary>
internal sealed class KeySet
{
    private const int PageLength = PagedArray<UInt128>.PageLength;
    private const int Tables = 256;

    /// <summary>Keys from which on there are many tables. So many move in a few milliseconds.</summary>
    private const int SplitCount = 1 << 16;

    private PagedArray<UInt128>[] _tables = [new(PageLength)];
    private int[] _counts = [0];
    private PagedArray<UInt128>[]? _frozen;

    public int Count { get; private set; }

    /// <summary>The sum of the keys' hashes, which does not depend on their order.</summary>
    public ulong HashSum { get; private set; }

    /// <summary>The keys, with zeros between them. Equal sets have the same keys in each part.</summary>
    public IReadOnlyList<PagedArray<UInt128>> Parts => _tables;

    /// <summary>The fingerprint of a key. It is never zero, because zero marks an empty place.</summary>
    public static UInt128 Fingerprint(ReadOnlySpan<byte> key)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(key, hash);
        var value = System.Buffers.Binary.BinaryPrimitives.ReadUInt128LittleEndian(hash);
        return value == UInt128.Zero ? UInt128.One : value;
    }

    public bool Contains(UInt128 key)
    {
        var table = _tables[TableOf(key)];
        return table[Place(table, key)] != UInt128.Zero;
    }

    /// <summary>Makes room in an empty set.</summary>
    public void Reserve(int count)
    {
        Invariant.Check(Count == 0);
        Divide(count);
    }

    /// <summary>Adds a key. Returns false if the set contains it already.</summary>
    public bool Add(UInt128 key)
    {
        Invariant.Check(key != UInt128.Zero && Count < QueueLimits.KeysMax);
        if (!Insert(key))
        {
            return false;
        }

        Count++;
        HashSum += StateHash.Mix((ulong)key, (ulong)(key >> 64));
        if (Count == SplitCount && _tables is [var only])
        {
            Divide(Count);
            Move(only);
        }

        return true;
    }

    /// <summary>
    /// Returns a copy of all keys, in any order and with zeros between them. It can be read until <see cref="Release"/>.
    /// </summary>
    public PagedArray<UInt128>[] Freeze()
    {
        _frozen = [.. _tables];
        return Array.ConvertAll(_frozen, static table => table.Freeze());
    }

    public void Release()
    {
        // The set may have other tables by now.
        Array.ForEach(_frozen!, static table => table.Release());
        _frozen = null;
    }

    private static PagedArray<UInt128> NewTable(int count) => new((int)((count * 25L / 16 / PageLength) + 1) * PageLength);

    private static int Place(PagedArray<UInt128> table, UInt128 key)
    {
        var place = (int)((uint)key % (uint)table.Length);
        while (table[place] != UInt128.Zero && table[place] != key)
        {
            place = place + 1 == table.Length ? 0 : place + 1;
        }

        return place;
    }

    private int TableOf(UInt128 key) => (int)(key >> 120) & (_tables.Length - 1);

    private void Divide(int count)
    {
        _counts = new int[count < SplitCount ? 1 : Tables];
        _tables = Array.ConvertAll(_counts, _ => NewTable(count / _counts.Length));
    }

    private bool Insert(UInt128 key)
    {
        var number = TableOf(key);
        var table = _tables[number];
        var place = Place(table, key);
        if (table[place] != UInt128.Zero)
        {
            return false;
        }

        table.Own(place) = key;
        if (++_counts[number] > table.Length / 5 * 4)
        {
            (_tables[number], _counts[number]) = (NewTable(_counts[number]), 0);
            Move(table);
        }

        return true;
    }

    private void Move(PagedArray<UInt128> old)
    {
        for (var i = 0; i < old.Length; i++)
        {
            Invariant.Check(old[i] == UInt128.Zero || Insert(old[i]));
        }
    }
}
