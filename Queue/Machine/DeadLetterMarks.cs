using Wetware.Protocol.Queues;
using Wetware.Queue.Messages;
using Wetware.Queue.Sessions;

namespace Wetware.Queue.Machine;

/// <summary>
/// Records the dead letters that a consumer publishes itself, because it counts the attempts, as a message bus does. They are then counted,
/// listed and retried like those that a queue has moved.
/// </summary>
internal static class DeadLetterMarks
{
    /// <summary>Whether a mark follows the enqueue of its message. So nobody can mark a message of another publisher.</summary>
    public static bool Follows(in OperationReader mark, OperationReader before) =>
        before.Kind == OperationKind.Enqueue && before.Queue == mark.Queue;

    /// <exception cref="Capnp.DecodeException">A text is malformed. That must show before anything has changed.</exception>
    public static QueueStatus Check(QueueState state, in OperationReader mark)
    {
        var letter = mark.Letter;
        _ = new AttemptFailure(letter.Error.Utf8, letter.Stack.Utf8);
        var source = state.Queues.Find(letter.Queue.Utf8);
        return state.Queues.Find(mark.Queue) is { IsOfClients: true, Backlog: null } holder && holder != source
            ? QueueStatus.Ok
            : QueueStatus.Malformed;
    }

    /// <returns>Absent if the message was not stored, its source queue is gone, or there is no room for the record.</returns>
    public static OperationOutcome Perform(QueueState state, in OperationReader mark, OutcomeRange enqueued)
    {
        var letter = mark.Letter;
        if (enqueued.Kind != OperationOutcome.Done || state.Letters.IsFull || state.Queues.Find(letter.Queue.Utf8) is not { } source)
        {
            return OperationOutcome.Absent;
        }

        var holder = state.Queues.Find(mark.Queue)!;
        if (holder.HasSubscribers || holder.Index.Find(enqueued.Offset) == 0 || mark.IsUnrecordedAt(state.Level))
        {
            return OperationOutcome.Absent;
        }

        var record = state.Letters.NewRecord(
            source.Name,
            letter.Offset,
            letter.Attempts,
            new(letter.Error.Utf8, letter.Stack.Utf8),
            state.Date
        );
        var bytes = state.Messages.Read(holder.Index.Find(enqueued.Offset)).Payload.Length;
        state.Letters.Set(holder, enqueued.Offset, record with { PayloadBytes = bytes });

        // A letter can return only within its Raft group, so a split must not separate the two queues by itself.
        source.IsUsedWithKeys = true;
        holder.IsUsedWithKeys = true;
        return OperationOutcome.Done;
    }
}
