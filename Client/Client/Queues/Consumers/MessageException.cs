using Wetware.Core;

namespace Wetware.Client;

/// <summary>
/// A consumer has failed to process one message, and continues with the others. The inner exception is that of the handler, the serializer
/// or the ack. The reason is a conflict if the lease was lost.
/// </summary>
public sealed class MessageException : WetwareException
{
    internal MessageException(Lease lease, FailureReason reason, string what, Exception? inner = null)
        : base(
            reason,
            $"message {lease.Offset} of queue '{lease.Queue.Name}', attempt {lease.Attempts}: {what}",
            ExceptionText.Printable(inner)
        ) => (Queue, Offset, Attempts) = (lease.Queue.Name, lease.Offset, lease.Attempts);

    /// <summary>The name of the queue or partition.</summary>
    public string Queue { get; }

    /// <summary>The offset of the message.</summary>
    public ulong Offset { get; }

    /// <summary>The number of the attempt. The first is 1.</summary>
    public uint Attempts { get; }

    /// <summary>Whether it reports that the message has become a dead letter.</summary>
    internal bool IsDead { get; init; }
}
