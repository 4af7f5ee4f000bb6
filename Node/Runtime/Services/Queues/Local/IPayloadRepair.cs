using Wetware.Queue;

namespace Wetware.Host.Services.Queues.Local;

/// <summary>Repairs the damaged message payloads that queries encounter.</summary>
internal interface IPayloadRepair
{
    /// <summary>Tries to replace a damaged payload by an intact copy. Returns whether it succeeded.</summary>
    Task<bool> RepairForQueryAsync(ReplicaQueues replica, DamagedPayload damaged);
}
