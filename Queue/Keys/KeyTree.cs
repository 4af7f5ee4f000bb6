using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Wetware.Core;

namespace Wetware.Queue.Keys;

/// <summary>
/// The keys in the order of their bytes: a search tree in memory over leaves that can be on disk. The division into leaves is not
/// replicated state. Each method can throw an <see cref="IOException"/> if a leaf cannot be read. Spans passed in must not point into a
/// leaf. A large value is stored outside the leaves, in a chunk of payloads. Invariant: the ranges of the leaves cover all possible keys,
/// and each large value has the leaf of its key as its owner.
/// </summary>
internal sealed class KeyTree
{
    private readonly LeafCache _leaves;
    private readonly LargeValues _large;
    private readonly LeafIndex _byKey;
    private readonly SortedSet<int> _byTime;

    /// <summary>The leaf of the last search, and the index of the key within that leaf.</summary>
    private (int Leaf, int At) _cursor;

    /// <summary>
    /// Whether the key of the last <see cref="Find"/> exists. It becomes unknown when the cursor moves or the tree changes.
    /// </summary>
    private Presence _presence;

    public KeyTree(LeafCache leaves, LargeValues large)
    {
        (_leaves, _large) = (leaves, large);
        _cursor.Leaf = leaves.Add([]);
        _byKey = new(leaves, _cursor.Leaf);
        _byTime = [with(Comparer<int>.Create(CompareTimes))];
    }

    private enum Presence
    {
        Unknown,

        /// <summary>The leaf's Bloom filter excludes the key. The leaf was not read, so the cursor has no position in it.</summary>
        AbsentUnread,
        Absent,
        Present,
    }

    public BatchWarmer Warmer => field ??= new(_byKey, _leaves);

    /// <summary>When the next key expires; 0 for never.</summary>
    public ulong NextDue { get; private set; }

    /// <summary>Looks up a key, and leaves the cursor at its position for a following <see cref="Put"/>.</summary>
    public KeyEntry Find(scoped ReadOnlySpan<byte> key)
    {
        if (_leaves.Lacks(SeekLeaf(key), key))
        {
            _presence = Presence.AbsentUnread;
            return default;
        }

        return SeekInLeaf(key);
    }

    /// <summary>Prefetches the leaf of a key, unless the key is new and can be added without a read.</summary>
    public void Prefetch(scoped ReadOnlySpan<byte> key, int valueLength)
    {
        var leaf = _byKey.Find(key);
        var bytes = KeyEntry.RecordBytes + key.Length + (LargeValues.Takes(key, valueLength) ? 0 : valueLength);
        if (!_leaves.Lacks(leaf, key) || !_leaves.TakesDelta(leaf, bytes))
        {
            _leaves.Prefetch(leaf);
        }
    }

    /// <summary>Prefetches at most <c>left</c> leaves that have expired keys, the earliest expiry first.</summary>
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

    /// <summary>Returns the first entry whose key is greater than or equal to <c>key</c>.</summary>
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
        _cursor.At += Current().Exists ? 1 : 0;
        return Current();
    }

    /// <summary>
    /// Like <see cref="Next"/>, but skips the leaves within <c>prefix</c> whose keys have all expired, without reading them.
    /// </summary>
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

    /// <summary>
    /// Returns the key that expires first, or the smallest such key if there is a tie. At least one key must have an expiry.
    /// </summary>
    public KeyEntry FirstDue()
    {
        Invariant.Check(_byTime.Count > 0);
        var due = NextDue;
        foreach (var entry in Enter(_byTime.Min))
        {
            if (entry.Record.Expires == due)
            {
                return entry;
            }
        }

        throw new InvariantException("a leaf has no key with its time");
    }

    /// <summary>Returns an expired key, preferably from the cursor's leaf. At least one key must have expired.</summary>
    public KeyEntry NearDue(ulong clock)
    {
        foreach (var entry in Enter(_leaves[_cursor.Leaf].Due is > 0 and var due && due <= clock ? _cursor.Leaf : _byTime.Min))
        {
            if (entry.Record.End <= clock)
            {
                return entry;
            }
        }

        throw new InvariantException("a leaf that is due has no expired key");
    }

    /// <summary>Returns the key whose large value is stored at this position of a chunk; an empty entry if the value was freed.</summary>
    public KeyEntry OwnerOf(int chunk, int start)
    {
        foreach (var entry in _large.OwnerOf(chunk, start) is > 0 and var leaf ? Enter(leaf) : default)
        {
            if (entry.Record.Large.IsAt(chunk, start))
            {
                return entry;
            }
        }

        return default;
    }

    /// <summary>Adds or replaces a key without searching. The caller must have just called <see cref="Find"/> with the same key.</summary>
    /// <returns>False if its large value belongs to another key.</returns>
    [SkipLocalsInit]
    public bool Put(ReadOnlySpan<byte> key, KeyRecord record, ReadOnlySpan<byte> small)
    {
        record.SetLengths(key.Length, small.Length);
        Invariant.Check(_presence != Presence.Unknown && !key.IsEmpty && (small.IsEmpty || record.Large.Length == 0));
        var length = KeyEntry.RecordBytes + key.Length + small.Length;
        var entry = length <= Limits.LeafBytes ? stackalloc byte[length] : new byte[length];
        MemoryMarshal.Write(entry, record);
        key.CopyTo(entry[KeyEntry.RecordBytes..]);
        small.CopyTo(entry[^small.Length..]);

        var isInserted = _presence == Presence.AbsentUnread && _leaves.TryInsert(_cursor.Leaf, entry);
        var old = isInserted ? default : MakeRoom(key, length);
        var (leaf, oldDue) = (_cursor.Leaf, old.Exists ? old.Record.Expires : 0);
        var wasLatest = old.Exists && old.Record.End == _leaves[leaf].End;
        _presence = Presence.Unknown;
        _byKey.Charge(leaf, new KeyEntry(entry).Cost - old.Cost);
        if (!isInserted)
        {
            _leaves.Put(leaf, _cursor.At, isNew: !old.Exists, entry);
        }

        SetDue(leaf, oldDue > 0 && oldDue == _leaves[leaf].Due ? DueOf(leaf) : Times.Earliest(_leaves[leaf].Due, record.Expires));
        if (wasLatest || record.End > _leaves[leaf].End)
        {
            _leaves.Own(leaf).End = record.End >= _leaves[leaf].End ? record.End : EndOf(leaf, _leaves[leaf].End);
        }

        return record.Large.Length == 0 || _large.Claim(leaf, record);
    }

    /// <summary>Makes an empty last leaf for a key that is greater than all others, and returns that leaf.</summary>
    public int StartLeaf(ReadOnlySpan<byte> key)
    {
        Seek(key);
        Invariant.Check(_leaves[_cursor.Leaf].Next == 0 && _cursor.At == _leaves.Read(_cursor.Leaf).Count);
        if (_cursor.At > 0)
        {
            Split(key);
        }

        return SeekLeaf(key);
    }

    /// <summary>Removes a key that exists.</summary>
    public void Remove(ReadOnlySpan<byte> key)
    {
        var old = Find(key);
        Invariant.Check(old.Exists);
        var (leaf, oldDue, oldEnd) = (_cursor.Leaf, old.Record.Expires, old.Record.End);
        _byKey.Charge(leaf, -old.Cost);
        _leaves.Delete(leaf, _cursor.At);
        _presence = Presence.Unknown;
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

    /// <summary>
    /// Moves the cursor to where <c>key</c> is or would be inserted. Returns its entry, or an empty entry if it is absent.
    /// </summary>
    private KeyEntry Seek(scoped ReadOnlySpan<byte> key)
    {
        SeekLeaf(key);
        return SeekInLeaf(key);
    }

    /// <summary>Moves the cursor to the leaf of a key, without reading it. Returns that leaf.</summary>
    private int SeekLeaf(scoped ReadOnlySpan<byte> key)
    {
        _leaves.Shrink();
        _cursor = (_byKey.Find(key), 0);
        _presence = Presence.Unknown;
        return _cursor.Leaf;
    }

    /// <summary>
    /// Finds a key within the leaf that <see cref="SeekLeaf"/> has chosen. This is the second half of <see cref="Seek"/>.
    /// </summary>
    private KeyEntry SeekInLeaf(scoped ReadOnlySpan<byte> key)
    {
        var page = _leaves.Read(_cursor.Leaf);
        _presence = page.Search(key, out _cursor.At) ? Presence.Present : Presence.Absent;
        return _presence == Presence.Present ? page[_cursor.At] : default;
    }

    private long CostBefore(scoped ReadOnlySpan<byte> key)
    {
        Seek(key);
        var cost = _byKey.Before(_cursor.Leaf);
        var page = _leaves.Read(_cursor.Leaf);
        for (var i = 0; i < _cursor.At; i++)
        {
            cost += page[i].Cost;
        }

        return cost;
    }

    private KeyEntry Current()
    {
        _presence = Presence.Unknown;
        var page = _leaves.Read(_cursor.Leaf);
        while (_cursor.At == page.Count && _leaves[_cursor.Leaf].Next != 0)
        {
            page = Enter(_leaves[_cursor.Leaf].Next);
        }

        return page[_cursor.At];
    }

    private LeafPage Enter(int leaf)
    {
        _leaves.Shrink();
        _cursor = (leaf, 0);
        _presence = Presence.Unknown;
        return _leaves.Read(leaf);
    }

    /// <summary>Splits the leaf of the cursor until an entry fits, and moves the cursor to its place. Returns the entry that it replaces.</summary>
    private KeyEntry MakeRoom(scoped ReadOnlySpan<byte> key, int length)
    {
        var old = _presence switch
        {
            Presence.AbsentUnread => SeekInLeaf(key),
            Presence.Present => _leaves.Read(_cursor.Leaf)[_cursor.At],
            _ => default,
        };
        Invariant.Check(!old.Exists || old.Key.SequenceEqual(key));
        while (
            _leaves[_cursor.Leaf].Used - (old.Exists ? LeafPage.SizeOf(old.Length) : 0) is > 0 and var others
            && others + LeafPage.SizeOf(length) > _leaves.Room
        )
        {
            Split(key);
            old = Seek(key);
        }

        return old;
    }

    /// <summary>
    /// Splits the leaf of the cursor to make room for a key. A key at the end of the last leaf starts a new one, so ascending keys fill
    /// their leaves completely.
    /// </summary>
    private void Split(ReadOnlySpan<byte> key)
    {
        var (left, at) = _cursor;
        var page = _leaves.Read(left);
        var cut = page.Count == 1 || (at == page.Count && _leaves[left].Next == 0) ? at : MiddleOf(page, _leaves[left].Used);
        var below = cut == 0 ? key : page[cut - 1].Key;
        var above = cut == page.Count ? key : page[cut].Key;
        Invariant.Check(below.SequenceCompareTo(above) < 0);
        var right = _leaves.Add(above[..(above.CommonPrefixLength(below) + 1)].ToArray());
        Link(right, _leaves[left].Next);
        Link(left, right);
        _byKey.Add(left, right);
        Move(left, cut, right);
    }

    /// <summary>The number of keys in the first half of the bytes of a page, but at least one.</summary>
    private static int MiddleOf(LeafPage page, int used)
    {
        var count = 1;
        for (var bytes = LeafPage.SizeOf(page[0].Length); (bytes += LeafPage.SizeOf(page[count].Length)) <= used / 2; )
        {
            count++;
        }

        return count;
    }

    private bool TryJoin(int left, int right)
    {
        if (left == 0 || right == 0)
        {
            return false;
        }

        var (one, other) = (_leaves[left].Used, _leaves[right].Used);
        if (one > 0 && other > 0 && one + other > _leaves.Room * 3 / 4)
        {
            return false;
        }

        Invariant.Check(_leaves[left].Next == right && _leaves[right].Previous == left);
        Move(right, 0, left);
        Link(left, _leaves[right].Next);
        _byKey.Remove(right);
        _leaves.Remove(right);
        _cursor = (left, 0);
        return true;
    }

    /// <summary>Moves the keys of leaf <c>from</c>, from index <c>start</c> on, to the end of leaf <c>to</c>.</summary>
    private void Move(int from, int start, int to)
    {
        var page = _leaves.Read(from);
        if (start == page.Count)
        {
            return;
        }

        // The target is read before any change, so that a failed read leaves the tree intact.
        _ = _leaves.Read(to);
        var cost = 0;
        for (var i = start; i < page.Count; i++)
        {
            _large.Pass(page[i].Record, to);
            cost += page[i].Cost;
        }

        _byKey.Charge(from, -cost);
        _byKey.Charge(to, cost);
        _leaves.Move(from, start, to);
        SetDue(from, DueOf(from));
        SetDue(to, DueOf(to));
        _leaves.Own(from).End = EndOf(from, ulong.MaxValue);
        _leaves.Own(to).End = EndOf(to, ulong.MaxValue);
    }

    private void Link(int left, int right)
    {
        _leaves.Own(left).Next = right;
        if (right != 0)
        {
            _leaves.Own(right).Previous = left;
        }
    }

    /// <summary>
    /// The earliest expiry of a leaf's keys; 0 if none expires. <c>limit</c> is a known lower bound, at which the search stops early.
    /// </summary>
    private ulong DueOf(int leaf, ulong limit = 1)
    {
        var due = 0UL;
        var page = _leaves.Read(leaf);
        for (var i = 0; i < page.Count && due != limit; i++)
        {
            due = Times.Earliest(due, page[i].Record.Expires);
        }

        return due;
    }

    /// <summary>The latest expiry of a leaf's keys. <c>limit</c> is a known upper bound, at which the search stops early.</summary>
    private ulong EndOf(int leaf, ulong limit)
    {
        var end = 0UL;
        var page = _leaves.Read(leaf);
        for (var i = 0; i < page.Count && end < limit; i++)
        {
            end = Math.Max(end, page[i].Record.End);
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
            NextDue = _byTime.Count > 0 ? _leaves[_byTime.Min].Due : 0;
        }
    }

    private int CompareTimes(int left, int right) =>
        _leaves[left].Due.CompareTo(_leaves[right].Due) is not 0 and var order
            ? order
            : _leaves[left].First.AsSpan().SequenceCompareTo(_leaves[right].First);
}
