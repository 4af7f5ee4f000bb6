using Wetware.Core;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Services.Queues;
using Wetware.Protocol;

namespace Wetware.Host.Services.Groups;

/// <summary>This node's replicas of the state machines of the application. Safe for concurrent use.</summary>
internal interface IMachineReplicas
{
    /// <summary>Whether the replica in a group is stopped, slow, doubtful or without its code, so that other members should be asked.</summary>
    bool IsDown(GroupId group);

    /// <summary>Answers a request whose bytes are a <see cref="Protocol.Machines.MachineRequest"/>. A command allocates nothing.</summary>
    ValueTask<Outcome> ServeAsync(GroupRequest request, Recipient recipient, CancellationToken stop);

    /// <summary>Records the results of a group's machine in its log, if that is possible, so that a replay of a backup can compare them.</summary>
    Task CheckpointAsync(GroupId group, CancellationToken stop);
}
