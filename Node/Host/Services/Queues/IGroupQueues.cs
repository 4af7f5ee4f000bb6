using Wetware.Core;
using Wetware.Protocol;

namespace Wetware.Host.Services.Queues;

/// <summary>The queues and keys of all groups, wherever their replicas are. Safe for concurrent use.</summary>
internal interface IGroupQueues
{
    /// <summary>Sends a request to its group. Only a command can have another outcome than committed.</summary>
    /// <exception cref="WetwareException">There is no such group, or it has not answered another request than a command.</exception>
    Task<Outcome> SendAsync(GroupRequest request, CancellationToken cancellationToken);
}
