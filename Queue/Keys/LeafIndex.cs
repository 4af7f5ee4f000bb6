using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Keys;

/// <summary>
/// The numbers of the leaves in the order of their keys, with the sums of their costs: an AVL tree, so that no order of keys makes it deep.
/// Invariant: the sum of a node is its own cost and that of all below it.
/// </summary>
/// <param name="leaves">Has the first key of each leaf.</param>
internal sealed class LeafIndex(LeafCache leaves)
{
    /// <summary>Several times the keys of a batch, and a power of two.</summary>
    private const int RecentKeys = 2048;

    /// <summary>A lower tree is searched faster than a key is hashed.</summary>
    private const int RecentHeightMin = 8;

    /// <summary>By the number of the leaf. Node 0 stands for none, and has no height and no sum.</summary>
    private readonly PagedArray<Node> _nodes = new(PagedArray<Node>.PageLength);
    private int _root;

    /// <summary>The leaves that were found, by the hash of the key. Each pass of a transaction searches the same keys.</summary>
    private int[]? _recent;

    /// <summary>The cost of all leaves.</summary>
    public long Total => _nodes[_root].Sum;

    /// <summary>The leaf whose range has a key. A likely one is tried first.</summary>
    public int Find(ReadOnlySpan<byte> key, int likely)
    {
        var prefix = PrefixOf(key);
        if (Covers(likely, key, prefix))
        {
            return likely;
        }

        if (_nodes[_root].Height < RecentHeightMin)
        {
            return Search(key, prefix);
        }

        ref var recent = ref (_recent ??= new int[RecentKeys])[Crc32C.Of(key) % RecentKeys];
        var isKnown = recent != 0 && _nodes[recent].Height > 0 && Covers(recent, key, prefix);
        return isKnown ? recent : recent = Search(key, prefix);
    }

    /// <summary>The cost of the leaves before one.</summary>
    public long Before(int leaf)
    {
        var sum = _nodes[_nodes[leaf].Left].Sum;
        for (var node = leaf; _nodes[node].Parent is not 0 and var parent; node = parent)
        {
            sum += _nodes[parent].Right == node ? _nodes[parent].Sum - _nodes[node].Sum : 0;
        }

        return sum;
    }

    /// <summary>Changes the cost of a leaf.</summary>
    public void Charge(int leaf, int bytes)
    {
        Invariant.Check((_nodes.Own(leaf).Cost += bytes) >= 0);
        for (var node = bytes == 0 ? 0 : leaf; node != 0; node = _nodes[node].Parent)
        {
            _nodes.Own(node).Sum += bytes;
        }
    }

    /// <summary>Adds a leaf without a cost.</summary>
    public void Add(int leaf)
    {
        _nodes.OwnOrGrow(leaf) = new() { Prefix = PrefixOf(leaves[leaf].First) };
        SetRoot(Add(_root, leaf));
    }

    /// <summary>Removes a leaf without a cost.</summary>
    public void Remove(int leaf)
    {
        Invariant.Check(_nodes[leaf].Cost == 0);
        SetRoot(Remove(_root, leaf));
        _nodes.Own(leaf) = default;
    }

    /// <summary>The first bytes of a key, padded with zeros. Different prefixes have the order of their keys.</summary>
    private static UInt128 PrefixOf(ReadOnlySpan<byte> key)
    {
        if (BinaryPrimitives.TryReadUInt128BigEndian(key, out var prefix))
        {
            return prefix;
        }

        Span<byte> padded = stackalloc byte[16];
        padded.Clear();
        key.CopyTo(padded);
        return BinaryPrimitives.ReadUInt128BigEndian(padded);
    }

    private bool Covers(int leaf, ReadOnlySpan<byte> key, UInt128 prefix) =>
        !IsBefore(key, prefix, leaf) && (leaves[leaf].Next is not (> 0 and var next) || IsBefore(key, prefix, next));

    private int Search(ReadOnlySpan<byte> key, UInt128 prefix)
    {
        var found = 0;
        for (var node = _root; node != 0; )
        {
            (found, node) = IsBefore(key, prefix, node) ? (found, _nodes[node].Left) : (node, _nodes[node].Right);
        }

        Invariant.Check(found != 0);
        return found;
    }

    private void SetRoot(int root) => _nodes.Own(_root = root).Parent = 0;

    private int Add(int node, int leaf) =>
        node == 0 ? Link(0, leaf, 0)
        : IsBefore(leaf, node) ? Balance(Add(_nodes[node].Left, leaf), node, _nodes[node].Right)
        : Balance(_nodes[node].Left, node, Add(_nodes[node].Right, leaf));

    private int Remove(int node, int leaf)
    {
        Invariant.Check(node != 0);
        var (left, right) = (_nodes[node].Left, _nodes[node].Right);
        if (node != leaf)
        {
            return IsBefore(leaf, node) ? Balance(Remove(left, leaf), node, right) : Balance(left, node, Remove(right, leaf));
        }

        var next = right;
        while (_nodes[next].Left != 0)
        {
            next = _nodes[next].Left;
        }

        return right == 0 ? left : Balance(left, next, Remove(right, next));
    }

    /// <summary>Like <see cref="Link"/>, for trees whose heights differ by up to 2.</summary>
    private int Balance(int left, int node, int right)
    {
        var (low, high) = (_nodes[left], _nodes[right]);
        if (low.Height > high.Height + 1)
        {
            var inner = _nodes[low.Right];
            return _nodes[low.Left].Height >= inner.Height
                ? Link(low.Left, left, Link(low.Right, node, right))
                : Link(Link(low.Left, left, inner.Left), low.Right, Link(inner.Right, node, right));
        }

        if (high.Height > low.Height + 1)
        {
            var inner = _nodes[high.Left];
            return _nodes[high.Right].Height >= inner.Height
                ? Link(Link(left, node, high.Left), right, high.Right)
                : Link(Link(left, node, inner.Left), high.Left, Link(inner.Right, right, high.Right));
        }

        return Link(left, node, right);
    }

    /// <summary>Makes two trees the children of a node, and returns that node.</summary>
    private int Link(int left, int node, int right)
    {
        var (low, high) = (_nodes[left], _nodes[right]);
        Invariant.Check(Math.Abs(low.Height - high.Height) <= 1);
        ref var own = ref _nodes.Own(node);
        (own.Left, own.Right) = (left, right);
        (own.Height, own.Sum) = (Math.Max(low.Height, high.Height) + 1, low.Sum + own.Cost + high.Sum);
        return _nodes.Own(left).Parent = _nodes.Own(right).Parent = node;
    }

    private bool IsBefore(int leaf, int other) => IsBefore(leaves[leaf].First, _nodes[leaf].Prefix, other);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private bool IsBefore(ReadOnlySpan<byte> key, UInt128 prefix, int leaf)
    {
        var first = _nodes[leaf].Prefix;
        return prefix == first ? key.SequenceCompareTo(leaves[leaf].First) < 0 : prefix < first;
    }

    private struct Node
    {
        /// <summary>The start of the leaf's first key, which saves a search two misses of the processor's cache at each level.</summary>
        public UInt128 Prefix;
        public long Sum;
        public int Cost;
        public int Left;
        public int Right;
        public int Parent;
        public int Height;
    }
}
