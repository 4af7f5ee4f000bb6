using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Access;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Links;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Consensus.Storage;
using Wetware.Host.Health;
using Wetware.Raft.Log;

namespace Wetware.Host.Replication;

/// <summary>
/// This node as a member of its cluster: the parts of the consensus layer that replication, the services and the control plane use.
/// </summary>
internal interface ILocalMember
{
    /// <summary>This node as a member. With a new data folder, the node has a different member number.</summary>
    MemberInfo Self { get; }

    /// <summary>Whether this node has never been a member of a cluster.</summary>
    bool IsFresh { get; }

    RaftLoop Loop { get; }

    /// <summary>
    /// Raft group 1, which every member replicates. It has the state of the cluster itself, and all queues that are not placed elsewhere.
    /// </summary>
    RaftGroup Group { get; }

    TimeSpan ProposalTimeout { get; }

    /// <summary>The cluster level (format version) that the data folder requires.</summary>
    FolderLevel Folder { get; }

    /// <summary>
    /// The log of all groups. Only its store of snapshot parts (the files that snapshots refer to) can be used outside the Raft loop.
    /// </summary>
    WriteAheadLog StoredLog { get; }

    SnapshotStore Snapshots { get; }

    /// <summary>Provides snapshots of the groups for backups.</summary>
    Backups Backups { get; }

    /// <summary>The connections to other members.</summary>
    RaftLinks Links { get; }

    LinkMonitor LinkMonitor { get; }

    ConsensusConditions Conditions { get; }

    CertificateCensus Census { get; }

    CertificateConditions Certificates { get; }

    /// <summary>All health conditions of the node. The layers above consensus add their own conditions to it.</summary>
    NodeHealth Health { get; }

    /// <summary>Returns the peer id and the addresses of a member; null if it is unknown.</summary>
    (PeerId Peer, IReadOnlyList<Multiaddr> Addresses)? Locate(NodeId member);
}
