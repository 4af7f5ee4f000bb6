using Wetware.Core;
using Wetware.Host.Consensus.Proposals;
using Wetware.Protocol;

namespace Wetware.Host.Replication;

/// <summary>Routes requests to all Raft groups, wherever their replicas are. Safe for concurrent use.</summary>
internal interface IGroupRouter
{
    /// <summary>The clock of the node.</summary>
    TimeProvider Time { get; }

    /// <summary>
    /// Sends a request with retries, for a sender without its own retry loop, such as the node's background work. A failed command is
    /// returned as an outcome; any other request throws if it gets no answer.
    /// </summary>
    /// <exception cref="WetwareException">There is no such group, or a request that is not a command got no answer.</exception>
    Task<Outcome> SendAsync(GroupRequest request, CancellationToken cancellationToken);

    /// <summary>
    /// Sends a request of a client. A command gets only one attempt, because the client has the retry loop. The bytes and the recipient's
    /// buffer are borrowed until the task ends.
    /// </summary>
    /// <inheritdoc cref="SendAsync" path="/exception"/>
    ValueTask<Outcome> RequestAsync(GroupRequest request, Recipient recipient, CancellationToken cancellationToken) =>
        new(SendAsync(request, cancellationToken));

    /// <summary>This node's replica of a group; null if it has none.</summary>
    LocalGroup? FindLocal(GroupId group) => null;

    /// <summary>
    /// The cluster level (version of the replicated behaviour) of a group, or that of group 1 if this node has no replica; 0 if it is
    /// unknown.
    /// </summary>
    int LevelOf(GroupId group) => 0;

    /// <summary>Whether this node's replica of a group knows of a disk or memory alarm; false if it has no replica.</summary>
    bool HasAlarm(GroupId group) => false;

    /// <summary>Whether the alarm is for a disk, or for memory that is full even for the cluster's own writes.</summary>
    bool LacksRoom(GroupId group) => false;

    /// <summary>The node to which this one forwards the commands of a group; none if it leads the group, or does not know who does.</summary>
    PeerId LeaderOf(GroupId group) => PeerId.None;

    /// <summary>How often a group was recovered, as far as this node knows. It may have lost data each time.</summary>
    int EpochOf(GroupId group) => 0;
}
