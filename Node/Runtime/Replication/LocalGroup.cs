using Wetware.Host.Consensus;

namespace Wetware.Host.Replication;

/// <summary>This node's replica of a group, with the services for its queues and keys and for the application's state machine.</summary>
/// <param name="Replica">Replicates the commands of both services.</param>
/// <param name="BuiltIn">Serves <see cref="RequestTarget.BuiltIn"/>.</param>
/// <param name="Application">
/// Serves <see cref="RequestTarget.Application"/>; null in group 1, where such requests are malformed.
/// </param>
internal sealed record LocalGroup(GroupReplica Replica, IGroupService BuiltIn, IGroupService? Application)
{
    public RaftGroup Group => Replica.Group;

    public IGroupService ServiceFor(in GroupRequest request) =>
        Application is not null && RequestTargets.Of(request.Bytes.Span) == RequestTarget.Application ? Application : BuiltIn;

    /// <inheritdoc cref="IGroupService.CheckpointAsync"/>
    public Task CheckpointAsync(CancellationToken stop) =>
        Task.WhenAll(BuiltIn.CheckpointAsync(stop), Application?.CheckpointAsync(stop) ?? Task.CompletedTask);
}
