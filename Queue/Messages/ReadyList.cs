using System.Diagnostics.CodeAnalysis;
using System.Numerics;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Messages;

/// <summary>
/// The ready messages of a queue in the order in which they are leased: a linked list through their slots (their numbers in the message
/// store) for each priority. Invariant: a bit of the mask is set if and only if the list of its priority has a message.
/// </summary>
/// <param name="messages">All messages.</param>
/// <param name="prefersReturned">Whether messages that were leased before come first, whatever their priority.</param>
internal sealed class ReadyList(MessageStore messages, bool prefersReturned = false)
{
    private readonly int[] _firsts = new int[QueueLimits.PriorityMax + 2];
    private readonly int[] _lasts = new int[QueueLimits.PriorityMax + 2];
    private uint _mask;

    /// <summary>The slot of the message that is leased next; 0 if there is none.</summary>
    public int First => _mask == 0 ? 0 : _firsts[BitOperations.Log2(_mask)];

    /// <summary>Adds a message at the end of its list, or at the front if it <see cref="DeliveryCount.GoesFirst"/>.</summary>
    /// <remarks>
    /// A consumer returns messages 7, 6 and 5, which get the order numbers 20, 21 and 22, and the list starts with 5, 6, 7. A replica that
    /// loads a snapshot adds the messages by their order numbers, and so builds the same list.
    /// </remarks>
    public void Append(int slot)
    {
        var priority = RankOf(slot);
        Invariant.Check(priority < _firsts.Length && messages.Read(slot) is { Next: 0, Previous: 0 });
        ref var last = ref _lasts[priority];
        if (last == 0)
        {
            _firsts[priority] = slot;
            _mask |= 1u << priority;
        }
        else if (messages.TriesOf(slot).GoesFirst)
        {
            messages[_firsts[priority]].Previous = slot;
            messages[slot].Next = _firsts[priority];
            _firsts[priority] = slot;
            return;
        }
        else
        {
            messages[last].Next = slot;
            messages[slot].Previous = last;
        }

        last = slot;
    }

    /// <summary>
    /// Appends messages of one priority that are in consecutive slots, starting at <c>slot</c>. The list must have been created without
    /// <c>prefersReturned</c>, and none of them may go first.
    /// </summary>
    [SuppressMessage("Maintainability", "CA1517", Justification = "It writes fields of the elements.")]
    public void Append(int slot, Span<Message> range)
    {
        Invariant.Check(!prefersReturned);
        Append(slot);
        for (var i = 1; i < range.Length; i++)
        {
            range[i - 1].Next = slot + i;
            range[i].Previous = slot + i - 1;
        }

        _lasts[RankOf(slot)] = slot + range.Length - 1;
    }

    public void Remove(int slot)
    {
        ref var message = ref messages[slot];
        var (previous, next, priority) = (message.Previous, message.Next, RankOf(slot));
        (message.Previous, message.Next) = (0, 0);
        if (previous == 0)
        {
            _firsts[priority] = next;
        }
        else
        {
            messages[previous].Next = next;
        }

        if (next == 0)
        {
            _lasts[priority] = previous;
        }
        else
        {
            messages[next].Previous = previous;
        }

        if (previous == 0 && next == 0)
        {
            Invariant.Check(_firsts[priority] == 0 && _lasts[priority] == 0);
            _mask &= ~(1u << priority);
        }
    }

    private int RankOf(int slot) =>
        prefersReturned && messages.TriesOf(slot).Lease > 0 ? QueueLimits.PriorityMax + 1 : messages.Read(slot).Priority;
}
