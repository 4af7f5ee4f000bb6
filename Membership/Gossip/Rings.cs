using System.Runtime.InteropServices;
using Wetware.Core;

namespace Wetware.Membership.Gossip;

/// <summary>
/// Assigns each member its observers, which probe it to detect its failure. Every member has a place in each of a few rings, determined by
/// a hash of its peer id. In each ring, a member is observed by the one before it. So all nodes with the same view (list of live members)
/// agree on the observers without communication. Rings with independent hashes form a graph in which all members are a few steps apart, and
/// which stays connected when many members fail (Suresh and others, "Rapid", 2018, section 4.1). In a small view, several rings often have
/// the same predecessor. Then the ring's nearest earlier member that is not yet an observer is used, so that each member has as many
/// observers as rings, if there are enough members.
/// </summary>
internal sealed class Rings
{
    /// <summary>
    /// The largest view in which further observers are searched for when rings share a predecessor. In a larger view of n members, only
    /// about one member in n squared has a single observer.
    /// </summary>
    private const int SmallMax = 64;

    private readonly ulong _self;
    private readonly MemberView _view;
    private readonly ulong[] _after;
    private readonly ulong[] _before;
    private readonly List<ulong> _neighbours = [];
    private readonly List<ulong> _subjects = [];
    private readonly List<ulong> _observers = [];

    internal Rings(ulong self, int count, MemberView view)
    {
        _self = self;
        _view = view;
        _after = new ulong[count];
        _before = new ulong[count];
        _after.AsSpan().Fill(self);
        _before.AsSpan().Fill(self);
    }

    /// <summary>The members next to this one in any ring, each once. This node forwards new records to them.</summary>
    internal List<ulong> Neighbours => _neighbours;

    /// <summary>The members that this one observes, each once.</summary>
    internal List<ulong> Subjects => _subjects;

    /// <summary>Adds a new member of the view.</summary>
    internal void Add(ulong tail)
    {
        Invariant.Check(tail != _self && _view.Contains(tail));
        // In a small view, any new member can change the observers. The extra 1 covers the change from a small view to a large one.
        var changed = _view.Count <= SmallMax + 1;
        for (var ring = 0; ring < _after.Length; ring++)
        {
            var distance = Distance(ring, _self, tail);
            if (_after[ring] == _self || distance < Distance(ring, _self, _after[ring]))
            {
                _after[ring] = tail;
                changed = true;
            }

            if (_before[ring] == _self || Distance(ring, tail, _self) < Distance(ring, _before[ring], _self))
            {
                _before[ring] = tail;
                changed = true;
            }
        }

        if (changed)
        {
            Refresh();
        }
    }

    /// <summary>Removes a member that is no longer in the view.</summary>
    internal void Remove(ulong tail)
    {
        Invariant.Check(tail != _self && !_view.Contains(tail));
        var changed = IsSmall;
        for (var ring = 0; ring < _after.Length; ring++)
        {
            if (_after[ring] == tail || _before[ring] == tail)
            {
                _after[ring] = After(ring, _self);
                _before[ring] = Before(ring, _self, []);
                changed = true;
            }
        }

        if (changed)
        {
            Refresh();
        }
    }

    /// <summary>The members that observe <paramref name="subject"/>, each once.</summary>
    internal void Observers(ulong subject, List<ulong> observers)
    {
        observers.Clear();
        for (var ring = 0; ring < _before.Length; ring++)
        {
            var before = Before(ring, subject, IsSmall ? CollectionsMarshal.AsSpan(observers) : []);
            if (before != subject && !observers.Contains(before))
            {
                observers.Add(before);
            }
        }

        Invariant.Check(observers.Count <= _before.Length && !observers.Contains(subject));
    }

    private bool IsSmall => _view.Count <= SmallMax;

    /// <summary>The distance from one member to another along a ring.</summary>
    private static ulong Distance(int ring, ulong from, ulong to) => Place(ring, to) - Place(ring, from);

    private static ulong Place(int ring, ulong tail) => SignedRecord.Mix(tail ^ (((ulong)ring + 1) * 0xD1B54A32D192ED03));

    private ulong After(int ring, ulong of)
    {
        var (best, least) = (of, ulong.MaxValue);
        for (var i = 0; i < _view.Count; i++)
        {
            var tail = _view[i].Tail;
            var distance = Distance(ring, of, tail);
            if (tail != of && distance <= least)
            {
                (best, least) = (tail, distance);
            }
        }

        return best;
    }

    private ulong Before(int ring, ulong of, ReadOnlySpan<ulong> passedOver)
    {
        var (best, least) = (of, ulong.MaxValue);
        for (var i = 0; i < _view.Count; i++)
        {
            var tail = _view[i].Tail;
            var distance = Distance(ring, tail, of);
            if (tail != of && distance <= least && !passedOver.Contains(tail))
            {
                (best, least) = (tail, distance);
            }
        }

        return best;
    }

    private void Refresh()
    {
        _neighbours.Clear();
        _subjects.Clear();
        for (var ring = 0; ring < _after.Length; ring++)
        {
            AddOnce(_subjects, _after[ring]);
            AddOnce(_neighbours, _after[ring]);
            AddOnce(_neighbours, _before[ring]);
        }

        for (var i = 0; IsSmall && i < _view.Count; i++)
        {
            Observers(_view[i].Tail, _observers);
            if (_observers.Contains(_self))
            {
                AddOnce(_subjects, _view[i].Tail);
            }
        }

        Invariant.Check(_neighbours.Count <= 2 * _after.Length);
    }

    private void AddOnce(List<ulong> list, ulong tail)
    {
        if (tail != _self && !list.Contains(tail))
        {
            list.Add(tail);
        }
    }
}
