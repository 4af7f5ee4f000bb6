using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Protocol.Routing;

namespace Wetware.Membership.Routing;

/// <summary>
/// Enumerates the records that match a query, by walking an index of a routing table's snapshot. This is a mutable struct that contains its
/// own path from the root of the tree, so that enumeration does not allocate: do not copy it. It can be paused for any time, because its
/// snapshot does not change.
/// </summary>
/// <remarks>
/// A result that is sorted by a number takes two walks. The index of labels gives the records whose label is no number, which come first
/// in both directions. Then the index of numbers gives the others.
/// </remarks>
public struct QueryEnumerator
{
    /// <summary>
    /// The maximum depth of an index tree, with a wide margin. The tree for 2^21 records and their labels has a depth of eight, even if its
    /// nodes are only a quarter full.
    /// </summary>
    private const int DepthMax = 16;

    private readonly SlotStore _records;
    private readonly IndexKey? _start;
    private readonly bool _reverse;
    private readonly bool _mayRepeat;
    private readonly Query? _filter;

    /// <summary>The name of the label by whose number the result is sorted, with its '='; null if it is in the order of its index.</summary>
    private readonly IndexKey? _numbers;
    private readonly IndexNode? _byNumber;
    private bool _isInNumbers;

    /// <summary>The last key of the walk in progress.</summary>
    private IndexKey? _end;
    private long _left;
    private int _depth;
    private Nodes _nodes;
    private Positions _positions;
    private IndexNode? _leaf;
    private int _at;
    private int _slot;

    internal QueryEnumerator(in RoutingSnapshot snapshot, Query query)
    {
        this = default;
        _records = snapshot.Records;
        _reverse = query.IsReverse;
        _start = query.Start;
        _end = query.End;
        _left = query.Limit;
        _filter = query.Conditions.IsEmpty ? null : query;
        var exact = ReferenceEquals(_start, _end) && _start is { IsPrefix: false };
        _mayRepeat = query.Kind == IndexKind.Meta && !exact;
        _numbers = query.Kind == IndexKind.Meta ? query.NumericOrder?.Scope : null;
        _byNumber = snapshot.ByNumber;
        if (snapshot.Root(query.Kind) is { } root)
        {
            Seek(root, _start);
        }
    }

    /// <summary>The current record.</summary>
    public readonly ref readonly PeerRecord Current => ref _records.Read(_slot);

    /// <summary>Moves to the next record. Returns false at the end.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool MoveNext()
    {
        while (_leaf is not null)
        {
            _at += _reverse ? -1 : 1;
            var hasRow = (uint)_at < (uint)_leaf.Count || NextLeaf();
            if (!hasRow || _left == 0 || (_end is not null && IsPastEnd(in _leaf.Entries[_at])))
            {
                NextIndex();
                continue;
            }

            ref readonly var entry = ref _leaf.Entries[_at];
            _slot = entry.Slot;
            if ((!_mayRepeat && _filter is null) || Selects(entry.Key))
            {
                _left--;
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether a row belongs to the result, in the index that is being walked.</summary>
    private readonly bool Selects(Label? key)
    {
        if (_numbers is not null)
        {
            // The first walk is for the labels without a number, and the second for those with one.
            var isNumber = key!.NumberAt == _numbers.Bytes.Length && key.Bytes.StartsWith(_numbers.Bytes);
            if (isNumber != _isInNumbers)
            {
                return false;
            }

            if (_isInNumbers)
            {
                key = key.Twin!;
                if (!_filter!.Includes(key))
                {
                    return false;
                }
            }
        }

        return !(_mayRepeat && IsRepeat(key!)) && (_filter is null || _filter.Accepts(Current));
    }

    /// <summary>Ends the walk of an index, and starts that of the numbers if it follows.</summary>
    private void NextIndex()
    {
        _leaf = null;
        if (_numbers is null || _isInNumbers || _byNumber is null || _left == 0)
        {
            return;
        }

        _isInNumbers = true;
        _depth = 0;
        _end = _numbers;
        Seek(_byNumber, _numbers);
    }

    private readonly bool IsPastEnd(in IndexEntry entry)
    {
        var order = _end!.Order(in entry);
        return _reverse ? order < 0 : order > 0;
    }

    /// <summary>Whether this record was already returned for another of its labels.</summary>
    private readonly bool IsRepeat(Label key)
    {
        foreach (var label in _records.Read(_slot).Profile.Meta)
        {
            var order = Label.Compare(label, key);
            var came = _reverse ? order > 0 : order < 0;
            if (came && (_start is null || (_reverse ? _start.Order(label, label.Head) <= 0 : _start.Order(label, label.Head) >= 0)))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Moves to the place just before the first row of a range, in the direction of the enumeration.</summary>
    private void Seek(IndexNode node, IndexKey? start)
    {
        while (!node.IsLeaf)
        {
            var rows = RowsBefore(node, start);
            Push(node, Math.Max(rows - 1, 0));
            node = node.Children![Math.Max(rows - 1, 0)];
        }

        _leaf = node;
        _at = RowsBefore(node, start) - (_reverse ? 0 : 1);
    }

    /// <summary>
    /// The number of a node's rows before a start key. In reverse order, the rows that match that key count too.
    /// </summary>
    private readonly int RowsBefore(IndexNode node, IndexKey? start) =>
        start is null ? (_reverse ? node.Count : 0) : node.Bound(start, pastEqual: _reverse);

    private bool NextLeaf()
    {
        while (_depth > 0)
        {
            var node = _nodes[_depth - 1]!;
            var at = _positions[_depth - 1] + (_reverse ? -1 : 1);
            if ((uint)at >= (uint)node.Count)
            {
                _depth--;
                continue;
            }

            _positions[_depth - 1] = at;
            Descend(node.Children![at]);
            return true;
        }

        return false;
    }

    private void Descend(IndexNode node)
    {
        while (!node.IsLeaf)
        {
            var at = _reverse ? node.Count - 1 : 0;
            Push(node, at);
            node = node.Children![at];
        }

        _leaf = node;
        _at = _reverse ? node.Count - 1 : 0;
    }

    private void Push(IndexNode node, int at)
    {
        Invariant.Check(_depth < DepthMax);
        _nodes[_depth] = node;
        _positions[_depth] = at;
        _depth++;
    }

    [InlineArray(DepthMax)]
    private struct Nodes
    {
        private IndexNode? _first;
    }

    [InlineArray(DepthMax)]
    private struct Positions
    {
        private int _first;
    }
}
