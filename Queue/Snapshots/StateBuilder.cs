using Wetware.Core;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Snapshots;

/// <summary>Fills a state with the messages of a snapshot or of a split (a move of queues between Raft groups).</summary>
/// <param name="state">The state.</param>
internal sealed class StateBuilder(QueueState state)
{
    /// <summary>
    /// Adds a message from a snapshot, without linking it into its queue's list of ready messages. The caller has validated the fields.
    /// </summary>
    /// <param name="queue">Its queue.</param>
    /// <param name="saved">Its fields.</param>
    /// <param name="place">Where its payload is in the snapshot; empty if <see cref="AddPayload"/> follows.</param>
    /// <returns>Its slot.</returns>
    public int AddMessage(LiveQueue queue, in SavedMessage saved, PayloadLocation place = default)
    {
        var slot = queue.Index.Add(saved.Offset);
        ref var message = ref state.Messages[slot];
        Invariant.Check(message.Priority == 0);
        (message.Priority, message.PayloadHash, message.Payload) = (saved.Priority, saved.PayloadHash, place);
        queue.Bytes += (uint)place.Length;
        Set(queue, slot, saved, hasColumns: saved.IsDelivered);
        return slot;
    }

    /// <summary>Overwrites a message's fields with newer saved values. Its queue must be out of service.</summary>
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
        message.PayloadHash = state.HashOf(payload);
        queue.Bytes += (uint)payload.Length;
        state.Messages.Seal(slot);
    }

    /// <summary>Puts a queue into service: it builds the ready lists and groups, and starts the timers.</summary>
    /// <exception cref="QueueSnapshotException">The messages are inconsistent. The queue keeps its phase.</exception>
    public void Serve(LiveQueue queue)
    {
        var (left, opening) = (QueueIndexBuilder.ItemsLeft(queue), queue.Opening ?? new(state.Messages, queue));
        queue.Opening = null;
        opening.Advance(left);
        state.Timers.Start(queue);
        queue.Phase = QueuePhase.Serving;
        state.Dirty.Add(queue);
    }

    /// <summary>Takes a queue out of service, because a split moves it away. Its timers stop.</summary>
    public void Close(LiveQueue queue)
    {
        Invariant.Check(queue is { IsServing: true, Lanes: null, Backlog: null });
        state.Timers.Stop(queue);
        queue.Phase = QueuePhase.Leaving;
        state.Dirty.Add(queue);
    }

    private void Set(LiveQueue queue, int slot, in SavedMessage saved, bool hasColumns)
    {
        if (hasColumns)
        {
            state.Messages.SetTries(slot, saved.Tries);
            state.Messages.SetExpiry(slot, saved.Expires);
            state.Messages.SetGroup(slot, saved.Group);
        }

        ref var message = ref state.Messages[slot];
        message.State = saved.State;
        message.SortKey = message.HasOrder ? saved.Order : saved.At;
        queue.CountOf(saved.State)++;
        state.Messages.Seal(slot);
    }
}
