using Wetware.Core;
using Wetware.Host.Consensus.Proposals;
using Wetware.Protocol;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Queues;

/// <summary>The queues and keys of all groups, wherever their replicas are. Safe for concurrent use.</summary>
internal interface IGroupQueues
{
    /// <summary>Sends a request to its group. Only a command can have another outcome than committed.</summary>
    /// <exception cref="WetwareException">There is no such group, or it has not answered another request than a command.</exception>
    Task<Outcome> SendAsync(GroupRequest request, CancellationToken cancellationToken);

    /// <summary>
    /// Sends a command or a query of a client, which has its own retry loop. The bytes and the recipient's buffer are borrowed until the
    /// task ends. If this node has a replica of the group, it allocates nothing.
    /// </summary>
    /// <inheritdoc cref="SendAsync" path="/exception"/>
    ValueTask<Outcome> RequestAsync(GroupRequest request, Recipient recipient, CancellationToken cancellationToken) =>
        new(SendAsync(request.Detach(), cancellationToken));

    /// <summary>
    /// Waits until one of some keys of the first group has another revision. Unlike a watch, it sees reserved keys. Without a replica to
    /// observe, only the token ends the wait, so the caller needs a timeout.
    /// </summary>
    /// <exception cref="WetwareException">The node is stopping.</exception>
    Task WhenChangedAsync(IReadOnlyList<KeyValue> keys, CancellationToken cancellationToken) =>
        Task.Delay(Timeout.Infinite, cancellationToken);

    /// <summary>How often a group was recovered, as far as this node knows. It may have lost queues each time.</summary>
    int EpochOf(GroupId group) => 0;
}
