using Wetware.Host.Consensus;

namespace Wetware.Host.Replication;

/// <summary>This node's replica of a group, with its machines.</summary>
/// <param name="Replica">Replicates the commands of both.</param>
/// <param name="BuiltIn">Serves <see cref="MachineKind.BuiltIn"/>.</param>
/// <param name="Application">Serves <see cref="MachineKind.Application"/>; null in the first group, where such requests are malformed.</param>
internal sealed record LocalGroup(GroupReplica Replica, IGroupMachine BuiltIn, IGroupMachine? Application)
{
    public RaftGroup Group => Replica.Group;

    public IGroupMachine MachineFor(in GroupRequest request) =>
        Application is not null && MachineKinds.Of(request.Bytes.Span) == MachineKind.Application ? Application : BuiltIn;

    /// <inheritdoc cref="IGroupMachine.CheckpointAsync"/>
    public Task CheckpointAsync(CancellationToken stop) =>
        Task.WhenAll(BuiltIn.CheckpointAsync(stop), Application?.CheckpointAsync(stop) ?? Task.CompletedTask);
}
