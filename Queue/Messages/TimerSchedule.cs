using Wetware.Core;

namespace Wetware.Queue.Messages;

/// <summary>
/// The timers of all queues in service, which are those that are not being moved to another Raft group. Each queue has a
/// <see cref="TimerHeap"/> of its own, so that its timers can run while another queue has many overdue ones. This is a heap of those
/// queues, ordered by the time of their earliest timer and then by their number. Invariant: a queue is in the heap if and only if it is in
/// service and has a timer.
/// </summary>
internal sealed class TimerSchedule
{
    private readonly List<(ulong At, LiveQueue Queue)> _heap = [];

    /// <summary>The number of timers.</summary>
    public int Count { get; private set; }

    /// <summary>The time of the first timer; 0 if there is none.</summary>
    public ulong NextDue => _heap.Count == 0 ? 0 : _heap[0].At;

    /// <summary>The queue with the first timer. There must be one.</summary>
    public LiveQueue First => _heap[0].Queue;

    /// <summary>Adds the timer of a message. Its deadline or expiry must already be set.</summary>
    public void Add(LiveQueue queue, int slot)
    {
        queue.Timers.Add(slot);
        Count++;
        Place(queue, queue.Timers.NextDue);
    }

    public void Remove(LiveQueue queue, int slot)
    {
        queue.Timers.Remove(slot);
        Count--;
        Place(queue, queue.Timers.NextDue);
    }

    /// <summary>Restores the order after the time of a message has changed.</summary>
    public void Update(LiveQueue queue, int slot)
    {
        queue.Timers.Update(slot);
        Place(queue, queue.Timers.NextDue);
    }

    /// <summary>Restores the order after the times of any number of a queue's messages have changed. The queue can be out of service.</summary>
    public void UpdateAll(LiveQueue queue)
    {
        queue.Timers.UpdateAll();
        if (queue.IsServing)
        {
            Place(queue, queue.Timers.NextDue);
        }
    }

    /// <summary>Starts the timers of a queue that enters service.</summary>
    public void Start(LiveQueue queue)
    {
        Invariant.Check(queue.TimerPlace < 0);
        Count += queue.Timers.Count;
        Place(queue, queue.Timers.NextDue);
    }

    /// <summary>Removes all timers of a queue that leaves service.</summary>
    public void Stop(LiveQueue queue)
    {
        Count -= queue.Timers.Count;
        queue.Timers.Clear();
        Place(queue, 0);
    }

    private static bool Before((ulong At, LiveQueue Queue) a, (ulong At, LiveQueue Queue) b) =>
        a.At != b.At ? a.At < b.At : a.Queue.Number < b.Queue.Number;

    private void Place(LiveQueue queue, ulong at)
    {
        var place = queue.TimerPlace;
        if (at == (place < 0 ? 0 : _heap[place].At))
        {
            return;
        }

        if (place < 0)
        {
            place = _heap.Count;
            _heap.Add(default);
        }

        var moved = (at, queue);
        if (at == 0)
        {
            (moved, queue.TimerPlace) = (_heap[^1], -1);
            _heap.RemoveAt(_heap.Count - 1);
        }

        if (place < _heap.Count)
        {
            Move(place, moved);
        }
    }

    private void Move(int place, (ulong At, LiveQueue Queue) moved)
    {
        for (; place > 0 && Before(moved, _heap[(place - 1) / 2]); place = (place - 1) / 2)
        {
            Put(place, _heap[(place - 1) / 2]);
        }

        for (var child = (place * 2) + 1; child < _heap.Count; child = (place * 2) + 1)
        {
            child += child + 1 < _heap.Count && Before(_heap[child + 1], _heap[child]) ? 1 : 0;
            if (!Before(_heap[child], moved))
            {
                break;
            }

            Put(place, _heap[child]);
            place = child;
        }

        Put(place, moved);
    }

    private void Put(int place, (ulong At, LiveQueue Queue) entry) => (_heap[place], entry.Queue.TimerPlace) = (entry, place);
}
