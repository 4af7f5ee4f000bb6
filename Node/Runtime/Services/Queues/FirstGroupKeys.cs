using Wetware.Client;
using Wetware.Host.Services.Queues.Local;

namespace Wetware.Host.Services.Queues;

/// <summary>
/// The node's own access to the queues and keys of Raft group 1, which every member replicates, without a check of rights.
/// </summary>
/// <param name="Queues">Answers queries from this node's replica.</param>
/// <param name="Commands">Carries out commands, exactly once each.</param>
internal sealed record FirstGroupKeys(ReplicaQueues Queues, QueueSender Commands)
{
    /// <summary>The keys that the node keeps for a service.</summary>
    public ReservedKeys Of(string service, bool isLinear = true) => new(service, Commands, query => Queues.QueryAsync(query, isLinear));
}
