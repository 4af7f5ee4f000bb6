using Wetware.Core;

namespace Wetware.Queue.Messages;

/// <summary>
/// The messages of a queue that have a timer (for a lease, a delay or an expiry), ordered by time and offset. So timers fire in the
/// same order on every replica, although their slots (their numbers in the message store) differ. Invariant: each message in the heap
/// stores its own position in the heap.
/// </summary>
internal sealed class TimerHeap(MessageStore messages)
{
    private SlotList _slots = new();

    public int Count => _slots.Count;

    /// <summary>The slot of the message whose timer is due first. The heap must not be empty.</summary>
    public int First => _slots[0];

    /// <summary>When the first timer is due; 0 if the heap is empty.</summary>
    public ulong NextDue { get; private set; }

    /// <summary>The slots, in an order that differs between replicas.</summary>
    public int[] ToArray() => [.. Enumerable.Range(0, Count).Select(place => _slots[place])];

    public void Clear() => (_slots, NextDue) = (new(), 0);

    /// <summary>Adds a message. Its deadline or expiry must already be set.</summary>
    public void Add(int slot)
    {
        var at = messages.DueOf(slot);
        Invariant.Check(at > 0);
        _slots.Add(slot);
        Rise(Count - 1, (at, slot));
    }

    public void Remove(int slot)
    {
        var (place, last) = (PlaceOf(slot), _slots.Pop());
        if (place != Count)
        {
            Move(place, last);
        }

        NextDue = Count == 0 ? 0 : NextDue;
    }

    /// <summary>Restores the order after the time of a message has changed.</summary>
    public void Update(int slot) => Move(PlaceOf(slot), slot);

    /// <summary>Restores the order after the times of any number of messages have changed.</summary>
    public void UpdateAll()
    {
        for (var place = 0; place < Count; place++)
        {
            var timer = TimerAt(place);
            if (place == 0 || Before(timer, TimerAt((place - 1) / 2)))
            {
                Rise(place, timer);
            }
        }
    }

    private int PlaceOf(int slot)
    {
        var place = messages.Read(slot).HeapPlace;
        Invariant.Check(place < Count && _slots[place] == slot);
        return place;
    }

    private void Move(int place, int slot)
    {
        var moved = (messages.DueOf(slot), slot);
        if (place > 0 && Before(moved, TimerAt((place - 1) / 2)))
        {
            Rise(place, moved);
        }
        else
        {
            Sink(place, moved);
        }
    }

    private void Rise(int place, (ulong At, int Slot) moved)
    {
        while (place > 0 && TimerAt((place - 1) / 2) is var parent && Before(moved, parent))
        {
            Put(place, parent.Slot);
            place = (place - 1) / 2;
        }

        Put(place, moved.Slot);
    }

    private void Sink(int place, (ulong At, int Slot) moved)
    {
        for (var child = (place * 2) + 1; child < Count; child = (place * 2) + 1)
        {
            var first = TimerAt(child);
            if (child + 1 < Count && TimerAt(child + 1) is var second && Before(second, first))
            {
                (first, child) = (second, child + 1);
            }

            if (!Before(first, moved))
            {
                break;
            }

            Put(place, first.Slot);
            place = child;
        }

        Put(place, moved.Slot);
    }

    private (ulong At, int Slot) TimerAt(int place)
    {
        var slot = _slots[place];
        return (messages.DueOf(slot), slot);
    }

    private void Put(int place, int slot)
    {
        _slots[place] = slot;
        messages[slot].HeapPlace = place;
        NextDue = place == 0 ? messages.DueOf(slot) : NextDue;
    }

    private bool Before((ulong At, int Slot) a, (ulong At, int Slot) b) =>
        a.At != b.At ? a.At < b.At : messages.OffsetOf(a.Slot) < messages.OffsetOf(b.Slot);
}
