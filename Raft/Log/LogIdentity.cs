using Wetware.Core;

namespace Wetware.Raft.Log;

/// <summary>
/// The owner of a data folder. The incarnation is a random number that is chosen for a new folder and stored in the cluster's
/// configuration, so that a node whose disk was wiped is not mistaken for its former self.
/// </summary>
/// <param name="Cluster">The cluster.</param>
/// <param name="Node">The node.</param>
/// <param name="Incarnation">
/// The incarnation to store if the folder is new. An existing folder keeps its own, which <see cref="WriteAheadLog.Identity"/> returns.
/// </param>
public readonly record struct LogIdentity(ulong Cluster, NodeId Node, ulong Incarnation);
