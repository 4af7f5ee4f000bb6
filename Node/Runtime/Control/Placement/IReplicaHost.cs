using Wetware.Host.Consensus;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Host.Replication;
using Wetware.Raft;

namespace Wetware.Host.Control.Placement;

/// <summary>Provides the replicas of a node with their settings and state machines. Called on the loop.</summary>
internal interface IReplicaHost
{
    /// <summary>Adds the timeouts and a seed to the configuration of a core.</summary>
    RaftConfig Configure(RaftConfig config);

    /// <summary>Creates a group with an empty state.</summary>
    /// <param name="create">Creates it from its machine and settings.</param>
    RaftGroup Open(Func<IReplicatedState, GroupSettings, RaftGroup> create);

    /// <summary>Frees the state of a group that has moved away.</summary>
    void Close(RaftGroup group);

    /// <summary>Prepares the state of a stopped replica, which may lack acknowledged commands, to be the first of a new epoch.</summary>
    /// <param name="group">The replica.</param>
    /// <param name="unapplied">The rest of its log.</param>
    /// <param name="awaitsSplit">See <see cref="GroupPlace.AwaitsSplit"/>.</param>
    IReplicatedState Continue(RaftGroup group, IEnumerable<Entry> unapplied, bool awaitsSplit);
}
