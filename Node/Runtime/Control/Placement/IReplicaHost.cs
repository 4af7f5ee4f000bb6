using Wetware.Host.Consensus;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Host.Replication;
using Wetware.Raft;

namespace Wetware.Host.Control.Placement;

/// <summary>Provides the replicas of a node with their settings and replicated states. Called on the Raft loop.</summary>
internal interface IReplicaHost
{
    /// <summary>Adds the timeouts and a random seed to the Raft configuration of a replica.</summary>
    RaftConfig Configure(RaftConfig config);

    /// <summary>Creates a group with an empty state.</summary>
    /// <param name="create">Creates the group from its replicated state and its settings.</param>
    RaftGroup Open(Func<IReplicatedState, GroupSettings, RaftGroup> create);

    /// <summary>Frees the state of a group that has moved away.</summary>
    void Close(RaftGroup group);

    /// <summary>
    /// Turns the state of a stopped replica into the initial state of its recovered group. Acknowledged commands may be missing from it.
    /// </summary>
    /// <param name="group">The replica.</param>
    /// <param name="unapplied">The entries of its log that it has not applied.</param>
    /// <param name="awaitsSplit">See <see cref="GroupPlace.AwaitsSplit"/>.</param>
    IReplicatedState Continue(RaftGroup group, IEnumerable<Entry> unapplied, bool awaitsSplit);
}
