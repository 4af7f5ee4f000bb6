using Wetware.Core;

namespace Wetware.Queue.Keys;

/// <summary>
/// The numbers of the key tree's leaves in the order of their keys, with the sums of their costs (the bytes that count towards quotas): a
/// B+ tree in memory. A full node is split in half, and a node that loses a branch joins a sibling if they fit into three quarters of a
/// node. Invariant: no node is empty or full, and all leaves have the same depth.
/// </summary>
internal sealed class LeafIndex
{
    private const int JoinedBranchesMax = IndexNode.BranchesMax * 3 / 4;

    /// <summary>One command searches for its key a few times, so only a longer series that finds one leaf is a sign of ascending keys.</summary>
    private const int LikelyRepeatsMin = 4;

    private readonly LeafCache _leaves;
    private IndexNode _root;
    private int _height = 1;

    /// <summary>
    /// The leaf that the last searches all found, as happens with ascending keys; otherwise 0. The next search tries it first.
    /// </summary>
    private int _likely;
    private int _last;
    private int _repeats;

    /// <param name="leaves">Has the first key, the cost and the parent of each leaf.</param>
    /// <param name="first">The leaf that starts at the empty key. It is never removed.</param>
    public LeafIndex(LeafCache leaves, int first)
    {
        _leaves = leaves;
        _root = new(leaves, isBottom: true);
        _root.Insert(0, first, child: null);
    }

    /// <summary>The cost of all leaves.</summary>
    public long Total => _root.Sum;

    /// <summary>Whether the index has more than a thousand leaves or so, which do not stay in the processor's cache.</summary>
    public bool IsLarge => _height > 2;

    /// <summary>Returns the leaf whose key range contains <c>key</c>.</summary>
    public int Find(ReadOnlySpan<byte> key)
    {
        if (_likely != 0 && Covers(_likely, key))
        {
            return _likely;
        }

        var node = FindBottom(key);
        var leaf = node.LeafAt(node.Search(key));
        _repeats = leaf == _last ? _repeats + 1 : 0;
        _likely = _repeats >= LikelyRepeatsMin ? leaf : 0;
        return _last = leaf;
    }

    /// <summary>Returns the bottom-level node above the leaf for <c>key</c>, without touching that node's memory.</summary>
    public IndexNode FindBottom(ReadOnlySpan<byte> key)
    {
        var node = _root;
        for (var level = 1; level < _height; level++)
        {
            node = node.ChildAt(node.Search(key))!;
        }

        return node;
    }

    /// <summary>The total cost of all leaves that precede <c>leaf</c>.</summary>
    public long Before(int leaf)
    {
        var node = _leaves[leaf].Parent;
        var sum = SumBefore(node, node.BranchOf(leaf));
        for (; node.Parent is { } parent; node = parent)
        {
            sum += SumBefore(parent, parent.BranchOf(node));
        }

        return sum;
    }

    /// <summary>Changes the cost of a leaf.</summary>
    public void Charge(int leaf, int bytes)
    {
        ref var own = ref _leaves.Own(leaf);
        Invariant.Check((own.Cost += bytes) >= 0);
        for (var node = own.Parent; node is not null; node = node.Parent)
        {
            node.Sum += bytes;
        }
    }

    /// <summary>Inserts <c>leaf</c> after <c>previous</c>. The new leaf's cost must be zero.</summary>
    public void Add(int previous, int leaf)
    {
        Invariant.Check(_leaves[leaf].Cost == 0);
        var node = _leaves[previous].Parent;
        node.Insert(node.BranchOf(previous) + 1, leaf, child: null);
        while (node.Count == IndexNode.BranchesMax)
        {
            var parent = node.Parent ?? AddRoot();
            var right = new IndexNode(_leaves, node.IsBottom);
            node.MoveTo(right, node.Count / 2);
            parent.Insert(parent.BranchOf(node) + 1, right.LeafAt(0), right);
            node = parent;
        }
    }

    /// <summary>Removes a leaf, whose cost must be zero. The previous leaf takes over its key range.</summary>
    public void Remove(int leaf)
    {
        Invariant.Check(_leaves[leaf] is { Cost: 0, First.Length: > 0 });
        _likely = 0;
        var node = _leaves[leaf].Parent;
        Remove(node, node.BranchOf(leaf));
        while (_root.Count == 1 && _root.ChildAt(0) is { } only)
        {
            _root = only;
            only.Parent = null;
            _height--;
        }
    }

    private static long SumBefore(IndexNode node, int branch)
    {
        var sum = 0L;
        for (var i = 0; i < branch; i++)
        {
            sum += node.CostAt(i);
        }

        return sum;
    }

    private static void Remove(IndexNode node, int branch)
    {
        node.Remove(branch);
        if (node.Parent is not { } parent)
        {
            return;
        }

        var place = parent.BranchOf(node);
        if (node.Count == 0)
        {
            Remove(parent, place);
            return;
        }

        // If the removed branch was this node's first, some ancestors also started at its leaf, and need a new first leaf.
        for (var below = node; branch == 0 && below.Parent is { } above; below = above)
        {
            branch = above.BranchOf(below);
            above.SetFirstLeaf(branch, node.LeafAt(0));
        }

        _ = TryJoin(parent, place) || TryJoin(parent, place + 1);
    }

    /// <summary>
    /// Merges the child at index <c>place</c> into its left sibling. Returns false if either is missing or they are too large.
    /// </summary>
    private static bool TryJoin(IndexNode parent, int place)
    {
        if (place == 0 || place == parent.Count || parent.ChildAt(place - 1)!.Count + parent.ChildAt(place)!.Count > JoinedBranchesMax)
        {
            return false;
        }

        parent.ChildAt(place)!.MoveTo(parent.ChildAt(place - 1)!, start: 0);
        Remove(parent, place);
        return true;
    }

    private IndexNode AddRoot()
    {
        var old = _root;
        _height++;
        _root = new(_leaves, isBottom: false) { Sum = old.Sum };
        _root.Insert(0, old.LeafAt(0), old);
        return _root;
    }

    private bool Covers(int leaf, ReadOnlySpan<byte> key) =>
        key.SequenceCompareTo(_leaves[leaf].First) >= 0
        && (_leaves[leaf].Next is not (> 0 and var next) || key.SequenceCompareTo(_leaves[next].First) < 0);
}
