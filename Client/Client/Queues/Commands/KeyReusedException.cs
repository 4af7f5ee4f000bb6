using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>Thrown if an idempotency key was already used for a different request. The new request had no effect.</summary>
internal sealed class KeyReusedException(QueueId place)
    : WetwareException(FailureReason.Conflict, "the idempotency key was used for another request")
{
    /// <summary>
    /// Where to look for the record of the other request: in the placement group (shard) of this queue, and in the groups from which the
    /// queue has moved.
    /// </summary>
    public QueueId Place => place;
}
