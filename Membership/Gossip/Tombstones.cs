using System.Diagnostics.CodeAnalysis;
using Wetware.Core;

namespace Wetware.Membership.Gossip;

/// <summary>
/// The members that died or left, with the last signed record that each published. Their old records are rejected, returning members are
/// recognised, and members that died are contacted from time to time. Limited in number and time; the oldest are deleted first.
/// </summary>
internal sealed class Tombstones(int countMax, ulong keepMs)
{
    private readonly Dictionary<ulong, Grave> _graves = [];
    private readonly Queue<(ulong Tail, ulong At)> _order = new();
    private readonly List<ulong> _sought = [];

    internal int Count => _graves.Count;

    /// <summary>The time of the last death; zero if there was none.</summary>
    internal ulong LastDeath { get; private set; }

    internal void Add(SignedRecord record, Fate fate, ulong now)
    {
        Remove(record.Tail);
        while (_graves.Count >= countMax)
        {
            RemoveOldest();
        }

        _graves[record.Tail] = new Grave(record, fate, now);
        _order.Enqueue((record.Tail, now));
        if (fate != Fate.Left)
        {
            _sought.Add(record.Tail);
            LastDeath = now;
        }

        // Every tombstone is also in the expiry queue, so that it is deleted eventually.
        Invariant.Check(_graves.Count <= countMax && _graves.Count <= _order.Count && _sought.Count <= _graves.Count);
    }

    internal bool TryGet(ulong tail, [NotNullWhen(true)] out SignedRecord? record)
    {
        var known = _graves.TryGetValue(tail, out var grave);
        record = grave.Record;
        return known;
    }

    internal bool HasDied(ulong tail) => _graves.TryGetValue(tail, out var grave) && grave.Fate == Fate.Died;

    /// <summary>Whether a record is outdated, because the member died or left after it.</summary>
    internal bool Blocks(SignedRecord record) =>
        _graves.TryGetValue(record.Tail, out var grave)
        && (grave.Fate == Fate.Lost ? grave.Record.Supersedes(record) : !record.Supersedes(grave.Record));

    /// <summary>Whether a digest (the short id of a record) names a record that is outdated by its member's death or departure.</summary>
    internal bool Blocks(Digest digest, [NotNullWhen(true)] out SignedRecord? buried)
    {
        buried = null;
        if (!_graves.TryGetValue(digest.Tail, out var grave))
        {
            return false;
        }

        var order = (int)(digest.SeqLow - (uint)grave.Record.Record.Seq);
        buried = order < 0 || (order == 0 && grave.Fate != Fate.Lost) ? grave.Record : null;
        return buried is not null;
    }

    internal void Remove(ulong tail)
    {
        if (_graves.Remove(tail, out var grave) && grave.Fate != Fate.Left)
        {
            var wasSought = _sought.Remove(tail);
            Invariant.Check(wasSought);
        }
    }

    /// <summary>Deletes the entries whose time is over.</summary>
    internal void Expire(ulong now)
    {
        while (_order.TryPeek(out var oldest) && oldest.At + keepMs <= now)
        {
            RemoveOldest();
        }
    }

    /// <summary>A random member that died without leaving; false if there is none.</summary>
    internal bool TryRandomDead(ref Prng prng, [NotNullWhen(true)] out SignedRecord? record)
    {
        record = _sought.Count == 0 ? null : _graves[_sought[(int)prng.Below((ulong)_sought.Count)]].Record;
        return record is not null;
    }

    private void RemoveOldest()
    {
        var (tail, at) = _order.Dequeue();
        // Compare the times, because the member may have returned and died again. Its newer tombstone must then stay.
        if (_graves.TryGetValue(tail, out var grave) && grave.At == at)
        {
            Remove(tail);
        }
    }

    private readonly record struct Grave(SignedRecord Record, Fate Fate, ulong At);
}
