using Wetware.Core;
using Wetware.Protocol.Queues;
using Wetware.Queue.Frontier;
using Wetware.Queue.Messages;
using Wetware.Queue.Repair;
using Wetware.Queue.Storage;

namespace Wetware.Queue;

/// <summary>What happens to a message when its time has come, its lease ends, or it leaves the queue.</summary>
internal sealed partial class QueueState
{
    /// <summary>Whether a leased message is dead when its lease ends.</summary>
    public bool IsLastAttempt(LiveQueue queue, int slot) =>
        queue.Options.AttemptsMax > 0 && Messages.TriesOf(slot).Attempts >= queue.Options.AttemptsMax;

    /// <summary>Runs the timer of a message.</summary>
    public void Due(LiveQueue queue, int slot)
    {
        var state = Messages.Read(slot).State;
        if (state is MessageState.Ready or MessageState.Waiting)
        {
            Discard(queue, slot);
            return;
        }

        Timers.Remove(queue, slot);
        Messages.Unseal(slot);
        if (state == MessageState.Delayed)
        {
            Schedule(queue, slot, delay: 0);
            return;
        }

        Invariant.Check(state == MessageState.Leased);
        queue.Expired++;
        EndLease(queue, slot, delay: 0);
    }

    private void EndLease(LiveQueue queue, int slot, ulong delay)
    {
        queue.Lanes?.EndLease(slot);
        if (IsLastAttempt(queue, slot))
        {
            Become(queue, slot, MessageState.Dead, turn: 0);
            Pass(queue, slot);
            Bury(queue, slot);
        }
        else
        {
            Schedule(queue, slot, delay);
        }
    }

    /// <summary>Makes a message ready, unless another one of its group comes first. It is not in the digest at the moment.</summary>
    private void Admit(LiveQueue queue, int slot, ulong delay)
    {
        if (queue.Lanes is null && Messages.GroupOf(slot) is not 0 and var group && !queue.Groups.Enter(group, slot))
        {
            Stand(queue, slot, MessageState.Waiting);
        }
        else
        {
            Schedule(queue, slot, delay);
        }
    }

    /// <summary>Lets the next message of a group lead, because the first one leaves.</summary>
    private void Pass(LiveQueue queue, int slot)
    {
        var next = queue.Lanes is null && Messages.GroupOf(slot) is not 0 and var group ? queue.Groups.Pass(group, slot) : 0;
        if (next == 0)
        {
            return;
        }

        Messages.Unseal(next);
        if (Messages.DueOf(next) > 0)
        {
            Timers.Remove(queue, next);
        }

        Schedule(queue, next, delay: 0);
    }

    /// <summary>Makes a message ready, at once or after a delay. It is not in the digest at the moment.</summary>
    private void Schedule(LiveQueue queue, int slot, ulong delay)
    {
        if (delay > 0)
        {
            Become(queue, slot, MessageState.Delayed, Clock + delay);
            Timers.Add(queue, slot);
        }
        else
        {
            Stand(queue, slot, MessageState.Ready);
            queue.Append(slot);
        }
    }

    /// <summary>Gives a message a place in the queue, which it keeps until it expires.</summary>
    private void Stand(LiveQueue queue, int slot, MessageState state)
    {
        var order = queue.NextOrder;
        queue.NextOrder += queue.Lanes is null ? 1 : LaneSet.OrderStep;
        if (queue.Lanes is not null)
        {
            order += Messages.GroupOf(slot);
            Messages.SetGroup(slot, 0);
        }

        Become(queue, slot, state, order);
        if (Messages.DueOf(slot) > 0)
        {
            Timers.Add(queue, slot);
        }
    }

    /// <summary>Moves a dead message to the queue for dead messages, if this has room.</summary>
    private void Bury(LiveQueue queue, int slot)
    {
        var place = Messages.Read(slot).Payload;
        if (
            queue.DeadLetters.Length == 0
            || Queues.Find(queue.DeadLetters) is not { } other
            || other == queue
            || Messages.Count >= QueueLimits.MessagesMax
            || !other.CanTake((uint)place.Length)
        )
        {
            return;
        }

        var letter = new NewMessage
        {
            Payload = default,
            Priority = Messages.Read(slot).Priority,
            Group = Messages.GroupOf(slot),
        };
        var message = Messages.Read(slot);
        var health = Payloads.Inspect(message, queue.Number, Messages.OffsetOf(slot), out var stored);
        var offset = Enqueue(other, stored, place.HasHeaders, letter);
        if (health != PayloadHealth.Sound)
        {
            PayloadOwner.InheritDamage(this, other.Index.Find(offset), message.PayloadHash);
        }

        queue.Dropped++;
        Remove(queue, slot);
    }

    /// <summary>Removes a message in any state, without an ack.</summary>
    public void Discard(LiveQueue queue, int slot)
    {
        var state = Messages.Read(slot).State;
        Invariant.Check(state != MessageState.None);
        queue.Opening = null;
        if (state == MessageState.Ready && queue is { IsServing: true, Lanes: null })
        {
            queue.Line.Remove(slot);
        }

        if (queue.IsServing && Messages.DueOf(slot) > 0)
        {
            Timers.Remove(queue, slot);
        }

        queue.Dropped++;
        Remove(queue, slot);
    }

    /// <summary>Changes the state of a message, and adds it to the digest.</summary>
    private void Become(LiveQueue queue, int slot, MessageState state, ulong turn)
    {
        ref var message = ref Messages[slot];
        if (message.State != MessageState.None)
        {
            queue.CountOf(message.State)--;
        }

        queue.CountOf(state)++;
        message.State = state;
        message.Turn = turn;
        Messages.Seal(slot);
        Touch(queue);
    }

    private void Remove(LiveQueue queue, int slot)
    {
        var (state, payload) = (Messages.Read(slot).State, Messages.Read(slot).Payload);
        if (queue.IsServing && state == MessageState.Waiting)
        {
            queue.Groups.Remove(Messages.GroupOf(slot), slot);
        }
        else if (queue.IsServing && state != MessageState.Dead)
        {
            Pass(queue, slot);
        }

        queue.Lanes?.Remove(slot);
        queue.CountOf(state)--;
        queue.Bytes -= (uint)payload.Length;
        Payloads.Free(payload);
        queue.Index.Remove(slot);
        Touch(queue);
    }
}
