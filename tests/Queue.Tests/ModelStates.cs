using Wetware.Protocol.Queues;

namespace Wetware.Queue.Tests;

/// <summary>How messages of the model change their states.</summary>
internal partial class Model
{
    private void Due(ModelQueue queue, ModelMessage message)
    {
        switch (message.State)
        {
            case MessageState.Leased:
                queue.Expired++;
                var isExcused = IsExcused(message);
                message.IsSuspect |= message.Sharing != LeaseSharing.Unknown;
                End(queue, message, 0, isExcused, "the lease expired");
                break;
            case MessageState.Delayed:
                Line(queue, message, 0);
                break;
            default:
                queue.Dropped++;
                Remove(queue, message);
                break;
        }
    }

    private ulong DelayOf(QueueOperation operation) =>
        !operation.IsScheduled ? operation.Milliseconds
        : operation.Milliseconds > Clock ? operation.Milliseconds - Clock
        : 0;

    private ModelMessage NewMessage(ModelQueue queue, QueueOperation operation) =>
        new()
        {
            Offset = queue.NextOffset,
            Payload = operation.Payload.ToArray(),
            Headers = operation.Headers.ToArray(),
            Priority = operation.Priority,
            Group = operation.Group,
            Expires = operation.TimeToLiveMilliseconds == 0 ? 0 : Clock + operation.TimeToLiveMilliseconds,
        };

    private void End(ModelQueue queue, ModelMessage message, ulong delay, bool givesBack, string error)
    {
        message.Attempts -= givesBack ? 1u : 0;
        if (!givesBack && queue.Options.AttemptsMax > 0 && message.Attempts >= queue.Options.AttemptsMax)
        {
            (message.State, message.At) = (MessageState.Dead, 0);
            Bury(queue, message, error);
            Pass(queue, message.Group);
        }
        else
        {
            Line(queue, message, delay);
        }
    }

    private void Bury(ModelQueue queue, ModelMessage message, string error)
    {
        var time = DateTimeOffset.FromUnixTimeMilliseconds((long)Clock);
        var letter = new DeadLetter(queue.Name, message.Offset, message.Attempts, error, time) { Group = message.Group };
        var other = _queues.Find(t => t.Name == queue.Options.DeadLetters && t != queue && !t.Options.Dedupe);
        if (
            other is not null
            && HasRoom(other, message)
            && (other.Options.AcceptedMax == 0 || other.NextOffset < other.Options.AcceptedMax)
        )
        {
            message = Move(queue, message, other);
        }
        else if (message.Letter is { } first)
        {
            letter = letter with { Queue = first.Queue, Offset = first.Offset };
        }

        message.Letter = _level > 1 ? letter : null;
    }

    private static bool HasRoom(ModelQueue queue, ModelMessage message) =>
        queue.Options.DropsOldest
            ? message.Bytes <= queue.BytesMax
            : (ulong)queue.Messages.Count < queue.MessagesMax && queue.Bytes + message.Bytes <= queue.BytesMax;

    private ModelMessage Move(ModelQueue queue, ModelMessage message, ModelQueue other)
    {
        var moved = new ModelMessage
        {
            Offset = other.NextOffset++,
            Payload = message.Payload,
            Headers = message.Headers,
            Priority = message.Priority,
            Group = message.Group,
        };
        other.Times.Add(Clock);
        other.Messages.Add(moved);
        Admit(other, moved, 0);
        Remove(queue, message);
        queue.Dropped++;
        other.Moved = (other.Moved.Messages + 1, other.Moved.Bytes + (long)message.Bytes);
        queue.Moved = (queue.Moved.Messages - 1, queue.Moved.Bytes - (long)message.Bytes);
        return moved;
    }

    private void Line(ModelQueue queue, ModelMessage message, ulong delay)
    {
        message.State = delay > 0 ? MessageState.Delayed : MessageState.Ready;
        message.At = delay > 0 ? Clock + delay : message.Expires;
        message.Order = delay > 0 ? 0 : queue.NextOrder++;
    }

    private void Remove(ModelQueue queue, ModelMessage message)
    {
        queue.Messages.Remove(message);
        if (message.Leads)
        {
            Pass(queue, message.Group);
        }
    }

    /// <summary>One message of a group leads at a time.</summary>
    private void Admit(ModelQueue queue, ModelMessage message, ulong delay)
    {
        if (message.Group > 0 && queue.Messages.Exists(other => other != message && other.Group == message.Group && other.Leads))
        {
            (message.State, message.At, message.Order) = (MessageState.Waiting, message.Expires, queue.NextOrder++);
        }
        else
        {
            Line(queue, message, delay);
        }
    }

    private void Pass(ModelQueue queue, ulong group)
    {
        var waiting = queue.Messages.Where(message => message.Group == group && message.State == MessageState.Waiting);
        if (group > 0 && waiting.MinBy(message => message.Order) is { } next)
        {
            Line(queue, next, 0);
        }
    }
}
