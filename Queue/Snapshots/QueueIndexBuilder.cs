using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Protocol.Queues;
using Wetware.Queue.Messages;

namespace Wetware.Queue.Snapshots;

/// <summary>
/// Builds the ready lists, groups and timers of a queue from its messages, in resumable steps. It first visits the messages by offset, and
/// sorts the ready and waiting ones into short runs. Then it merges the runs. The messages must not change meanwhile. Invariant: what it
/// has built follows from the messages and <see cref="Done"/>, so a restored replica can build the same.
/// </summary>
internal sealed class QueueIndexBuilder
{
    private const string SamePlace = "two messages of the snapshot have the same place in a queue";

    private readonly MessageStore _messages;
    private readonly LiveQueue _queue;
    private readonly PriorityQueue<Run, (ulong Order, int Number)> _runs = new();
    private readonly int[] _slots;
    private readonly ulong[] _orders;
    private int _count;

    /// <summary>During the merge, the run whose next message has the lowest order number.</summary>
    private Run? _least;
    private ulong _lastOrder;

    public QueueIndexBuilder(MessageStore messages, LiveQueue queue)
    {
        (_messages, _queue, Next) = (messages, queue, queue.Index.FindFrom(0));
        var length = Math.Min(queue.Ready + queue.Waiting, Limits.StepItemsMax);
        (_slots, _orders) = (new int[length], new ulong[length]);
        (queue.Line, queue.Groups) = (new(messages), new(messages));
        queue.Timers.Clear();
    }

    /// <summary>The work done so far: one item for each visited message, and one for each merged message.</summary>
    public ulong Done { get; private set; }

    /// <summary>The slot (the number in the message store) of the message that is visited next; 0 after the last one.</summary>
    public int Next { get; private set; }

    /// <summary>The number of work items that remain before a queue can enter service.</summary>
    public static ulong ItemsLeft(LiveQueue queue) => queue.Live + queue.Ready + queue.Waiting - (queue.Opening?.Done ?? 0);

    /// <summary>Does a number of work items, at most <see cref="ItemsLeft"/>.</summary>
    /// <exception cref="QueueSnapshotException">The messages do not fit together. This object must not be used again.</exception>
    public void Advance(ulong items)
    {
        while (items > 0)
        {
            var most = (int)Math.Min(items, MessagePage.Length);
            var done = (uint)(Next != 0 ? Visit(most) : Merge(_least ?? _runs.Dequeue(), most));
            items -= done;
            Done += done;
            _messages.MakeRoom();
        }
    }

    /// <summary>
    /// The messages from a slot to the end of its page, if the page has no expiries or groups and the queue no lanes; otherwise empty.
    /// </summary>
    private Span<Message> PlainFrom(int slot) => _queue.Lanes is null ? _messages.PlainFrom(slot) : default;

    /// <summary>
    /// Visits the next message. In a page without expiries or groups, it also visits the ready messages that directly follow.
    /// </summary>
    /// <returns>The number of visited messages.</returns>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private int Visit(int most)
    {
        var first = Next;
        var plain = PlainFrom(first);
        var count = 0;
        for (; count < Math.Min(most, plain.Length) && _count < _slots.Length && plain[count].State == MessageState.Ready; count++)
        {
            ref var message = ref plain[count];
            message.Next = 0;
            message.Previous = 0;
            _slots[_count] = first + count;
            _orders[_count++] = message.SortKey;
        }

        if (count == 0)
        {
            VisitOne(first);
            count = 1;
        }

        Next = _queue.Index.After(first + count - 1);
        if (_count > 0 && (_count == _slots.Length || Next == 0))
        {
            EndRun();
        }

        return count;
    }

    private void VisitOne(int slot)
    {
        ref var message = ref _messages[slot];
        (message.Next, message.Previous) = (0, 0);
        if (message.HasOrder)
        {
            (_slots[_count], _orders[_count]) = (slot, message.Order);
            _count++;
        }

        // Add the active (ready, delayed or leased) message of each message group first. Waiting messages are added later, during the
        // merge, and queue up behind it.
        if (message.State is not (MessageState.Dead or MessageState.Waiting))
        {
            SnapshotReader.Require(TryAddToGroup(slot), "two messages of the snapshot lead the same group");
        }

        if (_messages.DueOf(slot) > 0)
        {
            _queue.Timers.Add(slot);
        }
    }

    private void EndRun()
    {
        if (!IsAscending())
        {
            _orders.AsSpan(0, _count).Sort(_slots.AsSpan(0, _count));
            SnapshotReader.Require(IsAscending(), SamePlace);
        }

        _runs.Enqueue(new Run(_slots.AsSpan(0, _count), _runs.Count), (_orders[0], _runs.Count));
        _count = 0;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private bool IsAscending()
    {
        var i = 1;
        while (i < _count && _orders[i] > _orders[i - 1])
        {
            i++;
        }

        return i >= _count;
    }

    /// <summary>
    /// Merges the next message of a run. In a page without expiries or groups, it also merges the ready messages that follow both in the
    /// run and in the page.
    /// </summary>
    /// <returns>The number of merged messages.</returns>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private int Merge(Run run, int most)
    {
        var slot = run[run.Taken];
        var (order, state) = (_messages.Read(slot).Order, _messages.Read(slot).State);
        SnapshotReader.Require(order > _lastOrder, SamePlace);
        var plain = state == MessageState.Ready ? PlainFrom(slot) : default;
        var until = _runs.TryPeek(out _, out var other) ? other.Order : ulong.MaxValue;
        var count = 1;
        while (
            count < Math.Min(Math.Min(most, plain.Length), run.Length - run.Taken)
            && run[run.Taken + count] == slot + count
            && plain[count] is { State: MessageState.Ready } next
            && next.Priority == plain[0].Priority
            && next.SortKey < until
        )
        {
            order = plain[count++].SortKey;
        }

        run.Taken += count;
        _lastOrder = order;
        if (count > 1)
        {
            _queue.Line.Append(slot, plain[..count]);
        }
        else if (state == MessageState.Ready)
        {
            _queue.Append(slot);
        }
        else
        {
            Invariant.Check(state == MessageState.Waiting);
            SnapshotReader.Require(TryAddToGroup(slot), "a message of the snapshot has the wrong place in its group");
        }

        _least = run.Taken == run.Length ? null : _runs.EnqueueDequeue(run, (_messages.Read(run[run.Taken]).Order, run.Number));
        return count;
    }

    /// <summary>Adds a message to its message group, or to its lane if the queue has lanes.</summary>
    /// <returns>Whether its position matches its state: a waiting message must not be first in its group, and any other must be.</returns>
    private bool TryAddToGroup(int slot)
    {
        if (_queue.Lanes is { } lanes)
        {
            return lanes.TryRestore(slot);
        }

        var group = _messages.GroupOf(slot);
        return group == 0 || _queue.Groups.Enter(group, slot) == (_messages.Read(slot).State != MessageState.Waiting);
    }

    /// <summary>Slots that are sorted by the order of their messages. Consecutive ones, as in a plain backlog, take no memory.</summary>
    private sealed class Run(ReadOnlySpan<int> slots, int number)
    {
        public readonly int Length = slots.Length;
        public readonly int Number = number;
        public int Taken;
        private readonly int _first = slots[0];
        private readonly int[]? _slots = AreConsecutive(slots) ? null : slots.ToArray();

        public int this[int index] => _slots?[index] ?? (_first + index);

        [MethodImpl(MethodImplOptions.AggressiveOptimization)]
        private static bool AreConsecutive(ReadOnlySpan<int> slots)
        {
            var i = 1;
            while (i < slots.Length && slots[i] == slots[0] + i)
            {
                i++;
            }

            return i == slots.Length;
        }
    }
}
