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
    public static OutcomeRange Refused(QueueStatus status, int failed = 0, int operations = 1) =>
        new(OperationOutcome.Absent, (ulong)failed, operations, Stored: 0, status);
}
