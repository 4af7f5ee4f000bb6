using Wetware.Host.Consensus.Proposals;
using Wetware.Protocol;

namespace Wetware.Host.Replication;

/// <summary>
/// Serves the requests for one part of a group's replicated state, through this node's replica: either the queues and keys, or the
/// application's state machine. Safe for concurrent use.
/// </summary>
internal interface IGroupService
{
    /// <summary>
    /// Whether the application's state machine on this node is stopped, slow or possibly diverged, so that other members should be asked
    /// first.
    /// </summary>
    bool IsDown => false;

    /// <summary>Whether a request asks about this replica itself, which then answers even without a vote or a leader.</summary>
    bool IsAboutReplica(in GroupRequest request) => false;

    /// <summary>
    /// Makes one attempt to serve a request. The outcome is <c>Dropped</c> if another member should be asked. The request's bytes and the
    /// recipient's buffer are borrowed until the task ends.
    /// </summary>
    ValueTask<Outcome> ServeAsync(GroupRequest request, Recipient recipient, CancellationToken stop);

    /// <summary>
    /// Called before a backup of the replica. Writes a checksum of the state to the log, which a restore can compare with its own result.
    /// </summary>
    Task CheckpointAsync(CancellationToken stop) => Task.CompletedTask;

    /// <summary>
    /// Whether this replica may raise its group from a level that is only replayed. Without a running state machine, that is the leader's job.
    /// </summary>
    Task<bool> MayRaiseAsync(bool isLeader, CancellationToken stop) => Task.FromResult(isLeader);
}
