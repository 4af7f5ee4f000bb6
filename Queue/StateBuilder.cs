using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Queue;

/// <summary>Fills a state with the messages of a snapshot.</summary>
/// <param name="state">The state.</param>
internal sealed class StateBuilder(QueueState state)
{
    /// <summary>
    /// Adds a message from a snapshot, without its payload and its place among the ready ones. The caller has validated the fields.
    /// </summary>
    /// <returns>Its slot.</returns>
    public int AddMessage(LiveQueue queue, in SavedMessage saved)
    {
        var slot = queue.Index.Add(saved.Offset);
        if (saved.IsDelivered)
        {
            ref var delivery = ref state.Messages.Deliver(slot);
            (delivery.At, delivery.Lease, delivery.Attempts) = (saved.At, saved.Lease, saved.Attempts);
            (delivery.Expires, delivery.Group) = (saved.Expires, saved.Group);
        }

        ref var message = ref state.Messages[slot];
        (message.State, message.Order, message.PayloadHash) = (saved.State, saved.Order, saved.PayloadHash);
        Invariant.Check(message.Priority == 0);
        message.Priority = saved.Priority;
        queue.CountOf(saved.State)++;
        state.Messages.Seal(slot);
        if (saved.At > 0)
        {
            state.Timers.Add(message.Delivery);
        }

        return slot;
    }

    /// <summary>Sets the place of a payload that is in the snapshot.</summary>
    public void AddPayload(LiveQueue queue, int slot, PayloadPlace place)
    {
        state.Messages.Unseal(slot);
        state.Messages[slot].Payload = place;
        queue.Bytes += (uint)place.Length;
        state.Messages.Seal(slot);
    }

    /// <summary>Stores the payload of a message from a snapshot.</summary>
    public void AddPayload(LiveQueue queue, int slot, ReadOnlySpan<byte> payload)
    {
        state.Messages.Unseal(slot);
        ref var message = ref state.Messages[slot];
        message.Payload = state.Payloads.Add(state.Messages.QueueOf(slot), state.Messages.OffsetOf(slot), payload, hasHeaders: false);
        message.PayloadHash = (uint)StateHash.Of(payload);
        queue.Bytes += (uint)payload.Length;
        state.Messages.Seal(slot);
    }

    /// <summary>Adds a message from a snapshot to its group.</summary>
    /// <returns>Whether this fits its state: a message that waits for others does not lead its group, and others do.</returns>
    public bool TryAddToGroup(LiveQueue queue, int slot)
    {
        if (queue.Lanes is { } lanes)
        {
            return lanes.TryRestore(slot);
        }

        var group = state.Messages.GroupOf(slot);
        return group == 0 || queue.Groups.Enter(group, slot) == (state.Messages.Read(slot).State != MessageState.Waiting);
    }

    /// <summary>Appends a ready message from a snapshot.</summary>
    public void AddReady(LiveQueue queue, int slot)
    {
        Invariant.Check(state.Messages.Read(slot).State == MessageState.Ready);
        queue.Append(slot);
    }
}
