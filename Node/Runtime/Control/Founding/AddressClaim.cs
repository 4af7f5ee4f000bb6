using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Consensus.Joining;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Platform.Net;
using Wetware.Membership.Routing;
using Wetware.Raft;

namespace Wetware.Host.Control.Founding;

/// <summary>Finds out whether this node's cluster must stop, because it runs at the address of a voter of an older cluster.</summary>
/// <remarks>
/// Node 1 has founded a cluster, and nodes 2 and 3 have joined it. All stop. Node 1 returns first, without its folder, founds a second
/// cluster, and takes writes. Then nodes 2 and 3 return. Clients have all three addresses, and would get two answers for one key.
/// </remarks>
internal static class AddressClaim
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(2);

    /// <summary>Asks one node of each older cluster for its voters. Returns why this cluster must stop; null if it need not.</summary>
    /// <param name="own">The lineage of this cluster.</param>
    /// <param name="ours">Its members.</param>
    /// <param name="others">The gossip records of all other nodes that have a lineage.</param>
    /// <param name="pool">The connections to other nodes.</param>
    /// <param name="round">Grows with each call, so that the nodes of a cluster are asked in turn.</param>
    /// <param name="stop">Ends the work.</param>
    public static async Task<string?> FindAsync(
        Lineage own,
        IReadOnlyCollection<MemberInfo> ours,
        IReadOnlyCollection<PeerRecord> others,
        PeerPool pool,
        int round,
        CancellationToken stop
    )
    {
        var older = others
            .Where(other => own.To(other.Profile.Lineage!) == Kinship.Rival && HistoryId.Yields(own.Id, other.Profile.Lineage!.Id))
            .GroupBy(static other => other.Profile.Lineage!.Id);
        foreach (var cluster in older)
        {
            var answer = await AskAsync(cluster.ElementAt(round % cluster.Count()), pool, stop).ConfigureAwait(false);

            // A voter that runs has moved, if a member of this cluster has its recorded address.
            var absent = answer.Voters.Where(voter => answer.History == cluster.Key && !cluster.Any(node => node.Peer == voter.Peer));
            if (absent.FirstOrDefault(voter => ours.Any(member => Endpoints.AreSame(voter.Addresses, member.Addresses))) is { } taken)
            {
                var address = string.Join(' ', taken.Addresses.Select(Endpoints.WithoutPeer));
                return ClusterAdvice.Younger(own.ToString(), Lineage.Text(cluster.Key), address);
            }
        }

        return null;
    }

    private static async Task<ClusterVoters> AskAsync(PeerRecord node, PeerPool pool, CancellationToken stop)
    {
        using var limit = stop.WithTimeout(s_patience, pool.Time);
        try
        {
            var remote = await pool.GetAsync(node.Peer, [.. node.Profile.Addresses]).WaitAsync(limit.Token).ConfigureAwait(false);
            return await ClusterVoters.AskAsync(remote.Consensus, limit.Token).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is WetwareException or OperationCanceledException)
        {
            return ClusterVoters.Unknown;
        }
    }
}
