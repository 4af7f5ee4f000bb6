using Wetware.Protocol.Queues;

namespace Wetware.Host.Migration.Format2;

/// <summary>One transaction of format 2: either all of its operations take effect, or none.</summary>
internal sealed class OldTransaction(OldState state)
{
    private readonly HashSet<OldMessage> _claimed = [];
    private readonly Dictionary<OldQueue, (long Added, long Removed)> _changes = [];
    private long _bytes;

    /// <returns>Whether the operations took effect.</returns>
    public bool Execute(List<OldOperation> operations)
    {
        if (!operations.TrueForAll(Check) || !HasRoom())
        {
            return false;
        }

        operations.ForEach(Perform);
        return true;
    }

    private bool Check(OldOperation operation)
    {
        if (operation.Milliseconds > OldLimits.DelayMillisecondsMax || state.Find(operation.Queue) is not { } queue)
        {
            return false;
        }

        if (operation.Kind == OperationKind.Enqueue)
        {
            if (queue.AcceptsMore && !(operation.Key is { } key && queue.Keys.Contains(key)))
            {
                Count(queue, added: 1, removed: 0, operation.Payload.Length);
            }

            return operation is { Payload.Length: <= OldLimits.PayloadBytesMax, KeyBytes: <= OldLimits.KeyBytesMax }
                && operation.Key.HasValue == queue.Options.Dedupe;
        }

        if (!queue.Messages.TryGetValue(operation.Offset, out var message) || !_claimed.Add(message))
        {
            return false;
        }

        if (operation.Kind is OperationKind.Ack or OperationKind.Drop)
        {
            Count(queue, added: 0, removed: 1, -message.Payload.Length);
        }

        return operation switch
        {
            { Kind: OperationKind.Revive or OperationKind.Drop } => message.State == MessageState.Dead,
            { Kind: null } or { Kind: OperationKind.Extend, Milliseconds: 0 } => false,
            _ => message.State == MessageState.Leased && message.Lease == operation.Lease,
        };
    }

    private void Count(OldQueue queue, int added, int removed, int bytes)
    {
        var before = _changes.GetValueOrDefault(queue);
        _changes[queue] = (before.Added + added, before.Removed + removed);
        _bytes += bytes;
    }

    private bool HasRoom()
    {
        var fits =
            state.MessageCount + _changes.Values.Sum(static change => change.Added - change.Removed) <= OldLimits.MessagesMax
            && state.PayloadBytes + _bytes <= OldLimits.PayloadBytesTotalMax;
        return _changes.All(one => one.Value.Added == 0 || (fits && HasRoom(one.Key, one.Value.Added, one.Value.Removed)));
    }

    private static bool HasRoom(OldQueue queue, long added, long removed) =>
        (ulong)(queue.Messages.Count + added - removed) <= (queue.Options.MessagesMax is > 0 and var most ? most : OldLimits.MessagesMax)
        && queue.Keys.Count + added <= OldLimits.KeysMax
        && queue.NextOffset + (ulong)added - queue.Messages.Keys.FirstOrDefault(queue.NextOffset) <= OldLimits.OffsetSpanMax;

    private void Perform(OldOperation operation)
    {
        var queue = state.Find(operation.Queue)!;
        if (operation.Kind == OperationKind.Enqueue)
        {
            Enqueue(queue, operation);
            return;
        }

        var message = queue.Messages[operation.Offset];
        switch (operation.Kind)
        {
            case OperationKind.Ack:
                queue.Acked++;
                state.Remove(message);
                break;
            case OperationKind.Nack:
                queue.Nacked++;
                message.Attempts -= operation.GivesBack ? 1u : 0;
                state.EndLease(message, operation.Milliseconds);
                break;
            case OperationKind.Extend:
                state.Hold(message, operation.Milliseconds);
                break;
            case OperationKind.Revive:
                message.Attempts = 0;
                state.Schedule(message, delay: 0);
                break;
            default:
                queue.Dropped++;
                state.Remove(message);
                break;
        }
    }

    private void Enqueue(OldQueue queue, OldOperation operation)
    {
        if (operation.Key is { } known && queue.Keys.Contains(known))
        {
            queue.Duplicates++;
        }
        else if (!queue.AcceptsMore)
        {
            queue.Refused++;
        }
        else
        {
            if (operation.Key is { } key)
            {
                queue.Keys.Add(key);
            }

            var message = new OldMessage(queue, queue.NextOffset++, operation.Payload);
            state.Add(message);
            state.Schedule(message, operation.Milliseconds);
        }
    }
}
