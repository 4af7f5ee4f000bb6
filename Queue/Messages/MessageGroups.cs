using Wetware.Core;

namespace Wetware.Queue.Messages;

/// <summary>
/// The message groups of a queue. One message of a group leads: it is ready, delayed or leased. The others wait in a circular linked list,
/// so that the messages of a group are processed one after another. Invariant: the table has the message that leads each group, and the
/// first one that waits.
/// </summary>
/// <param name="messages">All messages.</param>
internal sealed class MessageGroups(MessageStore messages)
{
    private readonly GroupTable _table = new(messages);

    /// <summary>The slot of the message of a group that is ready, delayed or leased; 0 if there is none.</summary>
    public int LeaderOf(ulong group) => group == 0 ? 0 : _table.Find(group, isWaiting: false);

    /// <summary>The slot of the first message of a group that waits; 0 if there is none.</summary>
    public int FirstWaiting(ulong group) => group == 0 ? 0 : _table.Find(group, isWaiting: true);

    /// <summary>The slot of the message that waits behind another; 0 if that is the last.</summary>
    /// <param name="slot">A message that waits.</param>
    /// <param name="first">The first one of its group that waits.</param>
    public int After(int slot, int first) => messages.Read(slot).Next is var next && next != first ? next : 0;

    /// <summary>Adds a message to its group. The caller must set the message's state before it calls this object again.</summary>
    /// <returns>Whether it leads the group. Otherwise, it waits.</returns>
    public bool Enter(ulong group, int slot)
    {
        Invariant.Check(group != 0 && messages.Read(slot) is { Next: 0, Previous: 0 });
        if (_table.Find(group, isWaiting: false) == 0)
        {
            _table.Add(slot);
            return true;
        }

        var first = _table.Find(group, isWaiting: true);
        if (first == 0)
        {
            _table.Add(slot);
        }

        var (last, next) = first == 0 ? (slot, slot) : (messages.Read(first).Previous, first);
        (messages[slot].Previous, messages[slot].Next) = (last, next);
        (messages[last].Next, messages[next].Previous) = (slot, slot);
        return false;
    }

    /// <summary>Removes the message that leads a group.</summary>
    /// <returns>The slot of the group's next message, which takes the lead; 0 if there is none.</returns>
    public int Pass(ulong group, int slot)
    {
        _table.Remove(slot);
        var first = _table.Find(group, isWaiting: true);
        if (first != 0)
        {
            Leave(first, isFirst: true);
        }

        return first;
    }

    /// <summary>Removes a message that waits.</summary>
    public void Remove(ulong group, int slot)
    {
        var isFirst = _table.Find(group, isWaiting: true) == slot;
        if (isFirst)
        {
            _table.Remove(slot);
        }

        Leave(slot, isFirst);
    }

    private void Leave(int slot, bool isFirst)
    {
        var (previous, next) = (messages.Read(slot).Previous, messages.Read(slot).Next);
        Invariant.Check(messages.Read(previous).Next == slot && messages.Read(next).Previous == slot);
        (messages[previous].Next, messages[next].Previous) = (next, previous);
        (messages[slot].Previous, messages[slot].Next) = (0, 0);
        if (isFirst && next != slot)
        {
            _table.Add(next);
        }
    }
}
