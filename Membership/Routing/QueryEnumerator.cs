using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Protocol.Routing;

namespace Wetware.Membership.Routing;

/// <summary>
/// Enumerates the records that match a query, by walking an index of a routing table's snapshot. This is a mutable struct that contains its
/// own path from the root of the tree, so that enumeration does not allocate: do not copy it. It can be paused for any time, because its
/// snapshot does not change. Only a result that is sorted by a number allocates.
/// </summary>
public struct QueryEnumerator
{
    /// <summary>
    /// The maximum depth of an index tree, with a wide margin. The tree for 2^21 records and their labels has a depth of eight, even if its
    /// nodes are only a quarter full.
    /// </summary>
    private const int DepthMax = 16;

    private readonly SlotStore _records;
    private readonly IndexKey? _start;
    private readonly IndexKey? _end;
    private readonly bool _reverse;
    private readonly bool _mayRepeat;
    private readonly Query? _filter;

    /// <summary>The record numbers (slots) of the results, if the query's order differs from that of the index.</summary>
    private readonly Queue<int>? _sorted;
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
        if (snapshot.Root(query.Kind) is { } root)
        {
            Seek(root);
            _sorted = _filter?.NumericOrder is { } order ? Sort(order) : null;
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
            if ((uint)_at >= (uint)_leaf.Count && !NextLeaf())
            {
                return false;
            }

            ref readonly var entry = ref _leaf.Entries[_at];
            if (_left == 0 || (_end is not null && IsPastEnd(in entry)))
            {
                _leaf = null;
                return false;
            }

            _slot = entry.Slot;
            if ((_mayRepeat && IsRepeat(in entry)) || (_filter is not null && !_filter.Accepts(Current)))
            {
                continue;
            }

            _left--;
            return true;
        }

        return _sorted is not null && _sorted.TryDequeue(out _slot);
    }

    /// <summary>Enumerates all remaining matches, and returns their slots in sorted order.</summary>
    private Queue<int> Sort(Condition order)
    {
        var (limit, found) = ((int)Math.Min(_left, int.MaxValue), new List<(decimal? Number, int Slot)>());
        _left = long.MaxValue;
        while (MoveNext())
        {
            var number = order.NumberIn(_leaf!.Entries[_at].Key is { } key ? key.Bytes : default);
            found.Add((_reverse ? -number : number, _slot));
        }

        Invariant.Check(_leaf is null);
        return new Queue<int>(found.OrderBy(static row => row.Number).Take(limit).Select(static row => row.Slot));
    }

    private readonly bool IsPastEnd(in IndexEntry entry)
    {
        var order = _end!.Order(in entry);
        return _reverse ? order < 0 : order > 0;
    }

    /// <summary>Whether this record was already returned for another of its labels.</summary>
    private readonly bool IsRepeat(in IndexEntry entry)
    {
        foreach (var label in _records.Read(_slot).Profile.Meta)
        {
            var order = Label.Compare(label, entry.Key);
            var came = _reverse ? order > 0 : order < 0;
            if (came && (_start is null || (_reverse ? _start.Order(label, label.Head) <= 0 : _start.Order(label, label.Head) >= 0)))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Moves to the place just before the first row of the query's range, in the direction of the enumeration.</summary>
    private void Seek(IndexNode node)
    {
        while (!node.IsLeaf)
        {
            var rows = RowsBefore(node);
            Push(node, Math.Max(rows - 1, 0));
            node = node.Children![Math.Max(rows - 1, 0)];
        }

        _leaf = node;
        _at = RowsBefore(node) - (_reverse ? 0 : 1);
    }

    /// <summary>
    /// The number of a node's rows before the query's start key. In reverse order, the rows that match that key count too.
    /// </summary>
    private readonly int RowsBefore(IndexNode node) =>
        _start is null ? (_reverse ? node.Count : 0) : node.Bound(_start, pastEqual: _reverse);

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

        _leaf = null;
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
