using Wetware.Protocol.Queues;

namespace Wetware.Queue.Sessions;

/// <summary>The outcome of one operation, or of several consecutive ones. See <c>Outcome</c> in <c>queue.capnp</c> for the fields.</summary>
internal readonly record struct OutcomeRange(
    OperationOutcome Kind,
    ulong Offset,
    int Count = 0,
    int Stored = 0,
    QueueStatus Status = QueueStatus.Ok
)
{
    /// <summary>The outcome of all operations of a refused command in a batch.</summary>
    /// <remarks>
    /// For a full subscriber, <c>failed</c> is the number of a queue. Released clients reject an offset that is no index of an operation,
    /// but ignore the kind of a refusal. So the kind has the queue's place in the table of queues, which identifies it too.
    /// </remarks>
    public static OutcomeRange Refused(QueueStatus status, int failed = 0, int operations = 1) =>
        status == QueueStatus.QueueMessagesFull && failed > 0
            ? new((OperationOutcome)(QueueLimits.QueuesMax + (failed % QueueLimits.QueuesMax)), 0, operations, Stored: 0, status)
            : new(OperationOutcome.Absent, (ulong)failed, operations, Stored: 0, status);
}
