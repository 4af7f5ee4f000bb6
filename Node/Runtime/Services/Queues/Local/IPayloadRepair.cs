using Wetware.Queue;

namespace Wetware.Host.Services.Queues.Local;

/// <summary>Replaces the damaged payloads that queries meet.</summary>
internal interface IPayloadRepair
{
    /// <summary>Tries to replace one, and returns whether it has.</summary>
    Task<bool> RepairForQueryAsync(ReplicaQueues replica, DamagedPayload damaged);
}
