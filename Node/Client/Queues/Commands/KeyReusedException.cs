using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>The idempotency key belongs to another request. This one had no effect.</summary>
internal sealed class KeyReusedException(QueueId place)
    : WetwareException(FailureReason.Conflict, "the idempotency key was used for another request")
{
    /// <summary>The placement group of the command, and the queue in whose former groups the record can be too.</summary>
    public QueueId Place => place;
}
