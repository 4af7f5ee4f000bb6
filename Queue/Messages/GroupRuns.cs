using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Messages;

/// <summary>
/// Lends the waiting messages of a group to the consumer that has leased the group's leader. A lent message has a lease number, but keeps
/// its state and its place. It becomes leased, with the same deadline, when the message before it is removed. So a group still has only
/// one leased message, and a run that ends early has nothing to put back. Invariant: the lent messages of a group are the first that
/// wait, and its leader is leased.
/// </summary>
/// <remarks>
/// A consumer gets 1 with the run 2, 3, 4, and starts each when the one before has succeeded. Its acks of 1 and 2 are still on their way
/// when a transaction acks 3. If that removed only 3, a crash would bring back 1 and 2, whose effects would then overwrite those of 3. So
/// an ack or nack of a lent message first acks all before it.
/// </remarks>
internal static class GroupRuns
{
    public static bool IsLent(MessageStore messages, int slot) =>
        messages.Read(slot).State == MessageState.Waiting && messages.TriesOf(slot).Mark == LeaseMark.Lent;

    /// <summary>Whether a run can follow a message that has just been leased. A run behind one that has failed would probably go back.</summary>
    public static bool CanLead(MessageStore messages, int slot) =>
        messages.TriesOf(slot) is { Mark: LeaseMark.Shared, Attempts: 1, HasExpired: false };

    /// <summary>Whether a waiting message can join a run. One that a dead consumer had goes alone, so that a poison message is found.</summary>
    public static bool CanLend(MessageStore messages, int slot, ulong deadline) =>
        messages.TriesOf(slot) is { Mark: LeaseMark.None, HasExpired: false }
        && !Times.HasPassed(messages.DeliveryOf(slot).Expires, deadline);

    public static void Lend(MessageStore messages, int slot, uint leaseFloor)
    {
        var tries = messages.TriesOf(slot);
        Invariant.Check(messages.Read(slot).State == MessageState.Waiting && tries.Mark == LeaseMark.None);
        SetTries(messages, slot, tries with { Lease = Math.Max(tries.Lease, leaseFloor) + 1, Mark = LeaseMark.Lent });
    }

    /// <summary>The slot of the leased message whose run includes a waiting one; 0 if there is none.</summary>
    public static int LeaderOf(MessageStore messages, MessageGroups groups, int slot)
    {
        if (!IsLent(messages, slot))
        {
            return 0;
        }

        var group = messages.GroupOf(slot);
        var first = groups.FirstWaiting(group);
        var next = first;
        while (next != slot && next != 0 && IsLent(messages, next))
        {
            next = groups.After(next, first);
        }

        var leader = groups.LeaderOf(group);
        return next == slot && messages.Read(leader).State == MessageState.Leased ? leader : 0;
    }

    /// <summary>Takes back a lent message and all behind it.</summary>
    /// <param name="messages">All messages.</param>
    /// <param name="groups">The groups of the message's queue.</param>
    /// <param name="slot">A waiting message; 0 for none. Nothing changes unless it is lent.</param>
    /// <param name="end">Why the run ends.</param>
    public static void TakeBack(MessageStore messages, MessageGroups groups, int slot, RunEnd end)
    {
        var first = slot == 0 ? 0 : groups.FirstWaiting(messages.GroupOf(slot));
        for (; slot != 0 && IsLent(messages, slot); slot = groups.After(slot, first))
        {
            var tries = messages.TriesOf(slot);
            var lease = end == RunEnd.Unseen ? tries.Lease - 1 : tries.Lease;
            SetTries(messages, slot, new(lease, tries.Attempts, HasExpired: end == RunEnd.Expired && tries.CanRecordExpiry));
        }
    }

    private static void SetTries(MessageStore messages, int slot, DeliveryCount tries)
    {
        messages.Unseal(slot);
        messages.SetTries(slot, tries);
        messages.Seal(slot);
    }
}
