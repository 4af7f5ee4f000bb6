using System.Runtime.InteropServices;
using Wetware.Core;

namespace Wetware.Queue.Keys;

/// <summary>
/// The keys in the order of their bytes: a search tree in memory over leaves that can be on disk. The leaves are not
/// replicated state. Each method can throw an <see cref="IOException"/> if a leaf cannot be read. No argument may lie in a leaf.
/// Invariant: the ranges of the leaves cover all possible keys, and each large value has the leaf of its key as its owner.
/// </summary>
internal sealed class KeyTree
{
    private readonly LeafCache _leaves;
    private readonly LargeValues _large;
    private readonly LeafIndex _byKey;
    private readonly SortedSet<int> _byTime;

    /// <summary>The leaf of the last search, the place that it found, and the place of an earlier key or 0.</summary>
    private (int Leaf, int At, int Before) _cursor;

    public KeyTree(LeafCache leaves, LargeValues large)
    {
        (_leaves, _large) = (leaves, large);
        _cursor.Leaf = leaves.Add([]);
        _byKey = new(leaves);
        _byKey.Add(_cursor.Leaf);
        _byTime = new(Comparer<int>.Create(CompareTimes));
    }

    /// <summary>When the next key expires; 0 for never.</summary>
    public ulong NextDue => _byTime.Count > 0 ? _leaves[_byTime.Min].Due : 0;

    public KeyEntry Find(scoped ReadOnlySpan<byte> key) => !_leaves.Lacks(SeekLeaf(key), key) && SeekInLeaf(key) ? Current() : default;

    /// <summary>Requests the leaf of a key, unless the key is new and can be added without a read.</summary>
    public void Prefetch(scoped ReadOnlySpan<byte> key, int valueLength)
    {
        var leaf = _byKey.Find(key, likely: _cursor.Leaf);
        var bytes = KeyEntry.RecordBytes + key.Length + (LargeValues.Takes(key, valueLength) ? 0 : valueLength);
        if (!_leaves.Lacks(leaf, key) || !_leaves.TakesDelta(leaf, bytes))
        {
            _leaves.Prefetch(leaf);
        }
    }

    /// <summary>Requests the next leaves with expired keys, at most so many.</summary>
    public void PrefetchDue(ulong clock, int left)
    {
        if (!Times.HasPassed(NextDue, clock))
        {
            return;
        }

        foreach (var leaf in _byTime)
        {
            if (left-- == 0 || _leaves[leaf].Due > clock)
            {
                return;
            }

            _leaves.Prefetch(leaf);
        }
    }

    /// <summary>The first key that is not less than a key.</summary>
    public KeyEntry From(scoped ReadOnlySpan<byte> key)
    {
        Seek(key);
        return Current();
    }

    /// <summary>The <see cref="KeyEntry.Cost"/> of the keys with a prefix. It reads at most two leaves.</summary>
    public long CostOf(ReadOnlySpan<byte> prefix)
    {
        var stem = prefix.TrimEnd(byte.MaxValue);
        return (stem.IsEmpty ? _byKey.Total : CostBefore([.. stem[..^1], (byte)(stem[^1] + 1)])) - CostBefore(prefix);
    }

    /// <summary>The key after the one that was returned last. Nothing may have changed since.</summary>
    public KeyEntry Next()
    {
        _cursor.At += Current().Length;
        return Current();
    }

    /// <summary>Like <see cref="Next"/>, but passes the leaves within a prefix that have only expired keys, without reading them.</summary>
    public KeyEntry Skip(ulong clock, scoped ReadOnlySpan<byte> prefix)
    {
        var leaf = _cursor.Leaf;
        if (_leaves[leaf].End > clock)
        {
            return Next();
        }

        do
        {
            leaf = _leaves[leaf].Next;
        } while (leaf != 0 && _leaves[leaf].End <= clock && _leaves[leaf].First.AsSpan().StartsWith(prefix));

        if (leaf == 0)
        {
            return default;
        }

        Enter(leaf);
        return Current();
    }

    /// <summary>The least of the keys that expire next. There must be one.</summary>
    public KeyEntry FirstDue()
    {
        Invariant.Check(_byTime.Count > 0);
        var entry = Enter(_byTime.Min);
        for (var due = NextDue; entry.Record.Expires != due; )
        {
            entry = entry.Next;
        }

        return entry;
    }

    /// <summary>A key whose time is over, from the leaf of the last change if that has one. There must be one.</summary>
    public KeyEntry NearDue(ulong clock)
    {
        var entry = Enter(_leaves[_cursor.Leaf].Due is > 0 and var due && due <= clock ? _cursor.Leaf : _byTime.Min);
        while (entry.Record.Expires == 0 || entry.Record.Expires > clock)
        {
            entry = entry.Next;
        }

        return entry;
    }

    /// <summary>The key whose large value is in a record; none if that was freed.</summary>
    public KeyEntry OwnerOf(int chunk, int start)
    {
        var entry = _large.OwnerOf(chunk, start) is > 0 and var leaf ? Enter(leaf) : default;
        while (entry.Exists && !entry.Record.Large.IsAt(chunk, start))
        {
            entry = entry.Next;
        }

        return entry;
    }

    /// <summary>Adds or replaces a key.</summary>
    /// <returns>False if its large value belongs to another key.</returns>
    public bool Put(ReadOnlySpan<byte> key, KeyRecord record, ReadOnlySpan<byte> small)
    {
        (record.KeyLength, record.SmallLength) = ((ushort)key.Length, small.Length);
        Invariant.Check(!key.IsEmpty && (small.IsEmpty || record.Large.Length == 0));
        var length = KeyEntry.RecordBytes + key.Length + small.Length;
        var entry = length <= Limits.LeafBytes ? stackalloc byte[length] : new byte[length];
        MemoryMarshal.Write(entry, record);
        key.CopyTo(entry[KeyEntry.RecordBytes..]);
        small.CopyTo(entry[^small.Length..]);

        var isInserted = _leaves.TryInsert(SeekLeaf(key), entry);
        var old = isInserted ? default : MakeRoom(key, length);
        var (leaf, oldDue) = (_cursor.Leaf, old.Exists ? old.Record.Expires : 0);
        var wasLatest = old.Exists && old.Record.End == _leaves[leaf].End;
        _byKey.Charge(leaf, length + record.Large.Length - old.Cost);
        if (!isInserted)
        {
            _leaves.Replace(leaf, _cursor.At, old.Exists ? old.Length : 0, entry);
        }

        SetDue(leaf, oldDue > 0 && oldDue == _leaves[leaf].Due ? DueOf(leaf) : Times.Earliest(_leaves[leaf].Due, record.Expires));
        if (wasLatest || record.End > _leaves[leaf].End)
        {
            _leaves.Own(leaf).End = record.End >= _leaves[leaf].End ? record.End : EndOf(leaf, _leaves[leaf].End);
        }

        return record.Large.Length == 0 || _large.Claim(leaf, record);
    }

    /// <summary>Removes a key that exists.</summary>
    public void Remove(ReadOnlySpan<byte> key)
    {
        var old = Find(key);
        Invariant.Check(old.Exists);
        var (leaf, oldDue, oldEnd) = (_cursor.Leaf, old.Record.Expires, old.Record.End);
        _byKey.Charge(leaf, -old.Cost);
        _leaves.Replace(leaf, _cursor.At, old.Length, []);
        if (oldDue > 0 && oldDue == _leaves[leaf].Due)
        {
            SetDue(leaf, DueOf(leaf, oldDue));
        }

        if (oldEnd == _leaves[leaf].End)
        {
            _leaves.Own(leaf).End = EndOf(leaf, oldEnd);
        }

        _ = TryJoin(_leaves[leaf].Previous, leaf) || TryJoin(leaf, _leaves[leaf].Next);
    }

    /// <summary>Moves the cursor to the first key of a leaf that is not less than a key. Returns whether it is this key.</summary>
    private bool Seek(scoped ReadOnlySpan<byte> key)
    {
        SeekLeaf(key);
        return SeekInLeaf(key);
    }

    /// <summary>Moves the cursor to the leaf of a key, without reading it. Returns that leaf.</summary>
    private int SeekLeaf(scoped ReadOnlySpan<byte> key)
    {
        _leaves.Shrink();
        var leaf = _byKey.Find(key, likely: _cursor.Leaf);

        // An insert that does not read the leaf can move its entries.
        if (leaf != _cursor.Leaf || _leaves[leaf].Bytes is null)
        {
            _cursor = (leaf, 0, 0);
        }

        return leaf;
    }

    /// <summary>The rest of <see cref="Seek"/> after <see cref="SeekLeaf"/>.</summary>
    private bool SeekInLeaf(scoped ReadOnlySpan<byte> key)
    {
        var (leaf, _, at) = _cursor;

        // Commands search a key twice, and a snapshot has its keys in order.
        var bytes = _leaves.Read(leaf);
        var before = at = at < bytes.Length && new KeyEntry(bytes[at..]).Key.SequenceCompareTo(key) <= 0 ? at : 0;
        var order = 1;
        while (at < bytes.Length && new KeyEntry(bytes[at..]) is var entry && (order = entry.Key.SequenceCompareTo(key)) < 0)
        {
            (before, at) = (at, at + entry.Length);
        }

        _cursor = (leaf, at, before);
        return order == 0;
    }

    private long CostBefore(scoped ReadOnlySpan<byte> key)
    {
        Seek(key);
        var cost = _byKey.Before(_cursor.Leaf);
        for (var entry = new KeyEntry(_leaves.Read(_cursor.Leaf)[.._cursor.At]); entry.Exists; entry = entry.Next)
        {
            cost += entry.Cost;
        }

        return cost;
    }

    private KeyEntry Current()
    {
        while (_cursor.At == _leaves[_cursor.Leaf].Used && _leaves[_cursor.Leaf].Next != 0)
        {
            Enter(_leaves[_cursor.Leaf].Next);
        }

        return new(_leaves.Read(_cursor.Leaf)[_cursor.At..]);
    }

    private KeyEntry Enter(int leaf)
    {
        _leaves.Shrink();
        _cursor = (leaf, 0, 0);
        return new(_leaves.Read(leaf));
    }

    /// <summary>Splits the leaf of the cursor until an entry fits, and moves the cursor to its place. Returns the entry that it replaces.</summary>
    private KeyEntry MakeRoom(scoped ReadOnlySpan<byte> key, int length)
    {
        var old = SeekInLeaf(key) ? Current() : default;
        while (_leaves[_cursor.Leaf].Used - (old.Exists ? old.Length : 0) is > 0 and var others && others + length > _leaves.LeafBytes)
        {
            Split(key);
            old = Seek(key) ? Current() : default;
        }

        return old;
    }

    /// <summary>Divides the leaf of the cursor, to make room for a key. Keys that come in order leave full leaves behind.</summary>
    private void Split(ReadOnlySpan<byte> key)
    {
        var (left, at, _) = _cursor;
        var bytes = _leaves.Read(left);
        var isAtKey = new KeyEntry(bytes).Length == bytes.Length || (at == bytes.Length && _leaves[left].Next == 0);
        var (cut, last) = (0, 0);
        while (isAtKey ? cut < at : cut == 0 || cut + new KeyEntry(bytes[cut..]).Length <= bytes.Length / 2)
        {
            (last, cut) = (cut, cut + new KeyEntry(bytes[cut..]).Length);
        }

        var below = cut == 0 ? key : new KeyEntry(bytes[last..]).Key;
        var above = cut == bytes.Length ? key : new KeyEntry(bytes[cut..]).Key;
        Invariant.Check(below.SequenceCompareTo(above) < 0);
        var right = _leaves.Add(above[..(above.CommonPrefixLength(below) + 1)].ToArray());
        Link(right, _leaves[left].Next);
        Link(left, right);
        _byKey.Add(right);
        Move(left, cut, right);
    }

    private bool TryJoin(int left, int right)
    {
        if (left == 0 || right == 0)
        {
            return false;
        }

        var (one, other) = (_leaves[left].Used, _leaves[right].Used);
        if (one > 0 && other > 0 && one + other > _leaves.LeafBytes * 3 / 4)
        {
            return false;
        }

        Invariant.Check(_leaves[left].Next == right && _leaves[right].Previous == left);
        Move(right, 0, left);
        Link(left, _leaves[right].Next);
        _byKey.Remove(right);
        _leaves.Remove(right);
        _cursor = (left, 0, 0);
        return true;
    }

    /// <summary>Moves the end of a leaf to the end of another one.</summary>
    private void Move(int from, int at, int to)
    {
        var moved = _leaves.Read(from)[at..];
        _leaves.Replace(to, _leaves[to].Used, 0, moved);
        var cost = 0;
        for (var entry = new KeyEntry(moved); entry.Exists; entry = entry.Next)
        {
            _large.Pass(entry.Record, to);
            cost += entry.Cost;
        }

        _byKey.Charge(from, -cost);
        _byKey.Charge(to, cost);
        _leaves.Replace(from, at, moved.Length, []);
        SetDue(from, DueOf(from));
        SetDue(to, DueOf(to));
        _leaves.Own(from).End = EndOf(from, ulong.MaxValue);
        _leaves.Own(to).End = EndOf(to, ulong.MaxValue);
        _cursor = (from, 0, 0);
    }

    private void Link(int left, int right)
    {
        _leaves.Own(left).Next = right;
        if (right != 0)
        {
            _leaves.Own(right).Previous = left;
        }
    }

    /// <summary>The earliest expiry of the keys of a leaf, none of which expires before a limit; 0 for never.</summary>
    private ulong DueOf(int leaf, ulong limit = 1)
    {
        var due = 0UL;
        for (var entry = new KeyEntry(_leaves.Read(leaf)); entry.Exists && due != limit; entry = entry.Next)
        {
            due = Times.Earliest(due, entry.Record.Expires);
        }

        return due;
    }

    /// <summary>The latest end of the keys of a leaf, none of which ends after a limit.</summary>
    private ulong EndOf(int leaf, ulong limit)
    {
        var end = 0UL;
        for (var entry = new KeyEntry(_leaves.Read(leaf)); entry.Exists && end < limit; entry = entry.Next)
        {
            end = Math.Max(end, entry.Record.End);
        }

        return end;
    }

    private void SetDue(int leaf, ulong due)
    {
        if (due != _leaves[leaf].Due)
        {
            Invariant.Check(_leaves[leaf].Due == 0 || _byTime.Remove(leaf));
            _leaves.Own(leaf).Due = due;
            Invariant.Check(due == 0 || _byTime.Add(leaf));
        }
    }

    private int CompareTimes(int left, int right) =>
        _leaves[left].Due.CompareTo(_leaves[right].Due) is not 0 and var order
            ? order
            : _leaves[left].First.AsSpan().SequenceCompareTo(_leaves[right].First);
}
