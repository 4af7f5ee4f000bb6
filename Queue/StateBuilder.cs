using System.Runtime.InteropServices;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Queue;

/// <summary>Fills a state with the messages of a snapshot or a split.</summary>
/// <param name="state">The state.</param>
internal sealed class StateBuilder(QueueState state)
{
    /// <summary>
    /// Adds a message from a snapshot, without its place among the ready ones. The caller has validated the fields.
    /// </summary>
    /// <param name="queue">Its queue.</param>
    /// <param name="saved">Its fields.</param>
    /// <param name="place">Where its payload is in the snapshot; empty if <see cref="AddPayload"/> follows.</param>
    /// <returns>Its slot.</returns>
    public int AddMessage(LiveQueue queue, in SavedMessage saved, PayloadPlace place = default)
    {
        var slot = queue.Index.Add(saved.Offset);
        ref var message = ref state.Messages[slot];
        Invariant.Check(message.Priority == 0);
        (message.Priority, message.PayloadHash, message.Payload) = (saved.Priority, saved.PayloadHash, place);
        queue.Bytes += (uint)place.Length;
        Set(queue, slot, saved, hasColumns: saved.IsDelivered);
        return slot;
    }

    /// <summary>Gives a message a later state, in a queue that is out of service.</summary>
    public void Update(LiveQueue queue, int slot, in SavedMessage saved)
    {
        Invariant.Check(!queue.IsServing);
        state.Messages.Unseal(slot);
        queue.CountOf(state.Messages.Read(slot).State)--;
        Set(queue, slot, saved, hasColumns: true);
    }

    /// <summary>Stores the payload of a message from a snapshot.</summary>
    public void AddPayload(LiveQueue queue, int slot, ReadOnlySpan<byte> payload, bool hasHeaders = false)
    {
        state.Messages.Unseal(slot);
        ref var message = ref state.Messages[slot];
        message.Payload = state.Payloads.Add(state.Messages.QueueOf(slot), state.Messages.OffsetOf(slot), payload, hasHeaders);
        message.PayloadHash = (uint)StateHash.Of(payload);
        queue.Bytes += (uint)payload.Length;
        state.Messages.Seal(slot);
    }

    /// <summary>Puts the messages of a queue in their lines, and starts their timers.</summary>
    /// <exception cref="QueueSnapshotException">They do not fit together. The queue keeps its phase.</exception>
    public void Serve(LiveQueue queue)
    {
        (queue.Line, queue.Groups) = (new(state.Messages), new(state.Messages));
        var (ready, timed, last, isInOrder) = (new List<int>((int)(queue.Ready + queue.Waiting)), new List<int>(), 0UL, true);
        for (var slot = queue.Index.FindFrom(0); slot != 0; slot = queue.Index.After(slot))
        {
            ref var message = ref state.Messages[slot];
            (message.Next, message.Previous) = (0, 0);
            if (state.Messages.DueOf(slot) > 0)
            {
                timed.Add(slot);
            }

            if (message.HasOrder)
            {
                ready.Add(slot);
                (isInOrder, last) = (isInOrder && message.Order > last, message.Order);
            }
            else if (message.State != MessageState.Dead)
            {
                SnapshotReader.Require(TryAddToGroup(queue, slot), "two messages of the snapshot lead the same group");
            }
        }

        if (!isInOrder)
        {
            Sort(CollectionsMarshal.AsSpan(ready));
        }

        AddInOrder(queue, ready);
        timed.ForEach(state.Timers.Add);
        queue.Phase = QueuePhase.Serving;
        state.Touch(queue);
    }

    /// <summary>Takes a queue out of service.</summary>
    public void Close(LiveQueue queue)
    {
        Invariant.Check(queue is { IsServing: true, Lanes: null, Backlog: null });
        for (var slot = queue.Index.FindFrom(0); slot != 0 && state.Timers.Count > 0; slot = queue.Index.After(slot))
        {
            if (state.Messages.DueOf(slot) > 0)
            {
                state.Timers.Remove(slot);
            }
        }

        queue.Phase = QueuePhase.Leaving;
        state.Touch(queue);
    }

    private void Set(LiveQueue queue, int slot, in SavedMessage saved, bool hasColumns)
    {
        if (hasColumns)
        {
            state.Messages.SetTries(slot, new(saved.Lease, saved.Attempts));
            state.Messages.SetExpiry(slot, saved.Expires);
            state.Messages.SetGroup(slot, saved.Group);
        }

        ref var message = ref state.Messages[slot];
        message.State = saved.State;
        message.Turn = message.HasOrder ? saved.Order : saved.At;
        queue.CountOf(saved.State)++;
        state.Messages.Seal(slot);
    }

    /// <summary>Adds a message from a snapshot to its group.</summary>
    /// <returns>Whether this fits its state: a message that waits for others does not lead its group, and others do.</returns>
    private bool TryAddToGroup(LiveQueue queue, int slot)
    {
        if (queue.Lanes is { } lanes)
        {
            return lanes.TryRestore(slot);
        }

        var group = state.Messages.GroupOf(slot);
        return group == 0 || queue.Groups.Enter(group, slot) == (state.Messages.Read(slot).State != MessageState.Waiting);
    }

    private void Sort(Span<int> slots)
    {
        var orders = new ulong[slots.Length];
        for (var i = 0; i < slots.Length; i++)
        {
            orders[i] = state.Messages.Read(slots[i]).Order;
        }

        orders.AsSpan().Sort(slots);
        for (var i = 1; i < orders.Length; i++)
        {
            SnapshotReader.Require(orders[i] > orders[i - 1], "two messages of the snapshot have the same place in a queue");
        }
    }

    private void AddInOrder(LiveQueue queue, List<int> slots)
    {
        // A message can only wait for one that leads its group.
        foreach (var wanted in new[] { MessageState.Ready, MessageState.Waiting })
        {
            foreach (var slot in slots.Where(slot => state.Messages.Read(slot).State == wanted).Take((int)queue.CountOf(wanted)))
            {
                SnapshotReader.Require(TryAddToGroup(queue, slot), "a message of the snapshot has the wrong place in its group");
                if (wanted == MessageState.Ready)
                {
                    queue.Append(slot);
                }
            }
        }
    }
}
