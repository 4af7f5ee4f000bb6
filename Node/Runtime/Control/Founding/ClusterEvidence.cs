using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Host.Consensus.Membership;
using Wetware.Membership.Routing;
using Wetware.Protocol;
using Wetware.Protocol.Health;

namespace Wetware.Host.Control.Founding;

/// <summary>
/// What the gossip records of other nodes show about this node's cluster: a second cluster with the same name, or voters that lost their
/// data. Each node judges only for itself: no node accepts another node's verdict about its data.
/// </summary>
/// <param name="Kinship">The relation of this cluster to the other one; the most severe relation if there are several others.</param>
/// <param name="Condition">What an operator should know and do; null if there is nothing.</param>
internal readonly record struct ClusterEvidence(Kinship Kinship, HealthCondition? Condition)
{
    /// <summary>The maximum number of nodes that a message lists by name. The others are only counted.</summary>
    private const int NamedMax = 3;

    /// <summary>Compares this node with the others.</summary>
    /// <param name="own">The ids of the clusters from which this node's data descends.</param>
    /// <param name="status">The status of this node's replica of group 1, the Raft group of all members.</param>
    /// <param name="members">The members of that group.</param>
    /// <param name="others">The gossip records of all other nodes.</param>
    /// <param name="folder">The data folder of this node.</param>
    public static ClusterEvidence Judge(
        Lineage own,
        GroupStatus status,
        MemberDirectory members,
        IReadOnlyCollection<PeerRecord> others,
        string folder
    )
    {
        var foreign = others
            .Where(other => other.Profile.Lineage is { } lineage && own.To(lineage) > Kinship.Prevails)
            .ToLookup(other => (Kinship: own.To(other.Profile.Lineage!), other.Profile.Lineage!.Id));
        if (foreign.Count > 0)
        {
            var (kinship, id) = foreign.Max(static cluster => cluster.Key);
            var nodes = Name([.. foreign[(kinship, id)].Select(static node => node.Peer.ToString())]);
            return new(
                kinship,
                new(ConditionKind.OtherCluster, default, ClusterAdvice.OtherCluster(kinship, own.ToString(), Lineage.Text(id), nodes))
            );
        }

        var isUnled = status.Leader == NodeId.None && status.Voters.Contains(status.Node);
        return new(Kinship.Same, isUnled ? JudgeVoters(status, members, others, folder) : null);
    }

    /// <summary>
    /// Returns a health condition if so many voters came back without their data that the others are no majority; otherwise null.
    /// </summary>
    private static HealthCondition? JudgeVoters(
        GroupStatus status,
        MemberDirectory members,
        IReadOnlyCollection<PeerRecord> others,
        string folder
    )
    {
        var empty = others.Where(static other => other.Profile.Lineage is { Id: 0 }).ToArray();
        var lost = status
            .Voters.Where(voter => voter != status.Node)
            .Select(members.Find)
            .OfType<MemberInfo>()
            .Where(voter => !others.Any(other => other.Peer == voter.Peer && other.Profile.Lineage is not { Id: 0 }))
            .Where(voter => Array.Exists(empty, other => other.Peer == voter.Peer || IsAt(voter, other)))
            .ToArray();
        Invariant.Check(lost.Length < status.Voters.Length);
        return 2 * (status.Voters.Length - lost.Length) > status.Voters.Length
            ? null
            : new(
                ConditionKind.MajorityLost,
                new(status.Group),
                ClusterAdvice.LostMajority(
                    lost.Length,
                    status.Voters.Length,
                    Name([.. lost.Select(static voter => string.Join(' ', voter.Addresses.Select(Endpoints.WithoutPeer)))]),
                    members.Find(status.Node)?.Peer.ToString() ?? status.Node.ToString(),
                    folder
                )
            );
    }

    /// <summary>Whether a node listens where a voter did.</summary>
    private static bool IsAt(MemberInfo voter, PeerRecord other) => Endpoints.AreSame(voter.Addresses, other.Profile.Addresses.ToArray());

    private static string Name(string[] nodes) =>
        string.Join(", ", nodes.Order(StringComparer.Ordinal).Take(NamedMax))
        + (nodes.Length > NamedMax ? $" and {nodes.Length - NamedMax} more" : "");
}
