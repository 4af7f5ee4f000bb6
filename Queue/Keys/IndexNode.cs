using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using Wetware.Core;

namespace Wetware.Queue.Keys;

/// <summary>
/// An inner node of the B+ tree over the leaves that store the keys. Each branch is a leaf or a lower node, and starts at the first key of
/// its first leaf. The node stores the common prefix of these keys, and the next eight bytes of each (its head), so a search rarely looks
/// at a leaf. Branch 0 takes all keys before branch 1. Invariant: the keys of the other branches start with the prefix, and unused heads
/// are <c>long.MaxValue</c>.
/// </summary>
internal sealed class IndexNode
{
    /// <summary>
    /// The maximum number of branches of a node. Three levels then hold 100,000 leaves or more, and a node's heads fill eight cache lines.
    /// </summary>
    public const int BranchesMax = 64;

    private readonly LeafCache _leaves;
    private readonly IndexNode?[]? _children;
    private int _prefixLength;
    private Branches<byte> _prefix;
    private Branches<long> _heads;
    private Branches<int> _firstLeaves;

    /// <param name="leaves">Has the first key of each leaf.</param>
    /// <param name="isBottom">Whether its branches are leaves.</param>
    public IndexNode(LeafCache leaves, bool isBottom)
    {
        _leaves = leaves;
        _children = isBottom ? null : new IndexNode[BranchesMax];
        Reindex();
    }

    public IndexNode? Parent { get; set; }

    /// <summary>The total cost (the bytes that count towards quotas) of all leaves below this node.</summary>
    public long Sum { get; set; }

    public int Count { get; private set; }

    public bool IsBottom => _children is null;

    /// <summary>The common prefix of the branches' keys. It is stored inline to avoid a cache miss, and so is limited in length.</summary>
    private ReadOnlySpan<byte> Prefix => _prefix[.._prefixLength];

    /// <summary>The first leaf of a branch.</summary>
    public int LeafAt(int branch) => _firstLeaves[branch];

    /// <summary>The node of a branch; null if that is a leaf.</summary>
    public IndexNode? ChildAt(int branch) => _children?[branch];

    public long CostAt(int branch) => ChildAt(branch)?.Sum ?? _leaves[LeafAt(branch)].Cost;

    public int BranchOf(int firstLeaf) => ((ReadOnlySpan<int>)_firstLeaves)[..Count].IndexOf(firstLeaf);

    public int BranchOf(IndexNode child) => Array.IndexOf(_children!, child, 0, Count);

    /// <summary>The last branch that starts at or before a key.</summary>
    public int Search(ReadOnlySpan<byte> key)
    {
        var prefix = Prefix;
        if (!key.StartsWith(prefix))
        {
            return key.SequenceCompareTo(prefix) < 0 ? 0 : Count - 1;
        }

        var head = HeadOf(key[prefix.Length..]);
        var low = Math.Max(1, CountHeadsBelow(head));
        for (var high = low < Count && _heads[low] == head ? Count : low; low < high; )
        {
            var middle = (low + high) / 2;
            (low, high) = _heads[middle] == head && key.SequenceCompareTo(KeyAt(middle)) >= 0 ? (middle + 1, high) : (low, middle);
        }

        return low - 1;
    }

    /// <summary>Loads each cache line that a search needs into the processor's cache. The result has no meaning.</summary>
    public long Touch()
    {
        long sum = Count + _prefix[0];
        for (var branch = 0; branch < BranchesMax; branch += 16)
        {
            sum ^= _heads[branch] ^ _heads[branch + 8] ^ _firstLeaves[branch];
        }

        return sum;
    }

    /// <summary>Inserts a branch, at position 0 only if the node is empty. It does not update <see cref="Sum"/>.</summary>
    public void Insert(int branch, int firstLeaf, IndexNode? child)
    {
        Invariant.Check(Count < BranchesMax && (branch > 0 || Count == 0));
        Shift(branch, branch + 1);
        Adopt(branch, firstLeaf, child);
        SetFirstLeaf(branch, firstLeaf);
    }

    /// <summary>Removes a branch. It does not update <see cref="Sum"/>.</summary>
    public void Remove(int branch)
    {
        Shift(branch + 1, branch);
        _heads[0] = long.MinValue;
        _heads[Count] = long.MaxValue;
        _children?[Count] = null;
    }

    public void SetFirstLeaf(int branch, int leaf)
    {
        _firstLeaves[branch] = leaf;
        if (branch > 0 && Count > 2 && KeyAt(branch).StartsWith(Prefix))
        {
            _heads[branch] = HeadOf(KeyAt(branch)[_prefixLength..]);
        }
        else if (branch > 0)
        {
            Reindex();
        }
    }

    /// <summary>Moves the branches from index <c>start</c> on to the end of another node, and transfers their cost to it.</summary>
    public void MoveTo(IndexNode other, int start)
    {
        Invariant.Check(other.Count + Count - start <= BranchesMax && other.IsBottom == IsBottom);
        for (var branch = start; branch < Count; branch++)
        {
            Sum -= CostAt(branch);
            other.Sum += CostAt(branch);
            other.Adopt(other.Count++, LeafAt(branch), ChildAt(branch));
            _children?[branch] = null;
        }

        Count = start;
        Reindex();
        other.Reindex();
    }

    /// <summary>
    /// The first eight bytes, padded with zeros, as a signed number. If two such heads differ, they sort like their keys.
    /// </summary>
    private static long HeadOf(ReadOnlySpan<byte> bytes)
    {
        if (!BinaryPrimitives.TryReadInt64BigEndian(bytes, out var head))
        {
            for (var i = 0; i < bytes.Length; i++)
            {
                head |= (long)bytes[i] << (56 - (8 * i));
            }
        }

        return head ^ long.MinValue;
    }

    private ReadOnlySpan<byte> KeyAt(int branch) => _leaves[LeafAt(branch)].First;

    /// <summary>
    /// Counts the heads that are less than a given one. It is a linear scan, whose memory reads overlap, unlike those of a binary search.
    /// </summary>
    private int CountHeadsBelow(long head)
    {
        var limit = Vector128.Create(head);
        var counts = Vector128<long>.Zero;
        foreach (var pair in MemoryMarshal.Cast<long, Vector128<long>>(_heads[..])[..((Count + 1) / 2)])
        {
            counts -= Vector128.LessThan(pair, limit);
        }

        return (int)Vector128.Sum(counts);
    }

    private void Adopt(int branch, int firstLeaf, IndexNode? child)
    {
        Invariant.Check(IsBottom ? child is null : child is not null);
        _firstLeaves[branch] = firstLeaf;
        if (child is null)
        {
            _leaves.Own(firstLeaf).Parent = this;
        }
        else
        {
            _children![branch] = child;
            child.Parent = this;
        }
    }

    /// <summary>Shifts the branches from index <c>from</c> on, so that they start at index <c>to</c>.</summary>
    private void Shift(int from, int to)
    {
        _heads[from..Count].CopyTo(_heads[to..]);
        _firstLeaves[from..Count].CopyTo(_firstLeaves[to..]);
        _children?.AsSpan(from..Count).CopyTo(_children.AsSpan(to));
        Count += to - from;
    }

    private void Reindex()
    {
        var prefix = Count < 2 ? [] : KeyAt(1)[..KeyAt(1).CommonPrefixLength(KeyAt(Count - 1))];
        _prefixLength = Math.Min(prefix.Length, BranchesMax);
        prefix[.._prefixLength].CopyTo(_prefix);
        _heads[0] = long.MinValue;
        for (var branch = 1; branch < BranchesMax; branch++)
        {
            _heads[branch] = branch < Count ? HeadOf(KeyAt(branch)[_prefixLength..]) : long.MaxValue;
        }
    }

    [InlineArray(BranchesMax)]
    private struct Branches<T>
    {
        private T _first;
    }
}
