using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Multiformats;

namespace Wetware.Host.Consensus.Joining;

/// <summary>
/// Keeps an empty node out of a cluster that has only found it at an address. It is for a node that admits everybody, or all clusters of
/// its user, so that only its options can say where it belongs.
/// </summary>
/// <remarks>
/// A voter of a cluster is retired, but not removed. Weeks later, another application gets its address, and starts a node there. The
/// cluster still dials that address. If the node joined, the application would read and overwrite that cluster's keys.
/// </remarks>
/// <param name="named">Returns the addresses of other nodes that the options name.</param>
/// <param name="sharesSecret">Returns whether a peer has the secret that this node was given, which an open node can have too.</param>
internal sealed class AdoptionRule(Func<IEnumerable<Multiaddr>> named, Func<PeerId, bool> sharesSecret)
{
    /// <summary>Checks that a node is named, shares the secret, or is in a cluster with a voter at a named address, which may be down.</summary>
    /// <exception cref="WetwareException">None of these holds.</exception>
    public async Task RequireNamedAsync(Multiaddr address, RemoteNode node, CancellationToken limit)
    {
        if (named().Contains(address) || sharesSecret(node.Peer))
        {
            return;
        }

        var places = named().Select(Endpoints.ToEndPoint).OfType<System.Net.EndPoint>().ToHashSet();
        var cluster = await ClusterVoters.AskAsync(node.Consensus, limit).ConfigureAwait(false);
        if (!cluster.Voters.SelectMany(static voter => voter.Addresses).Any(one => places.Contains(Endpoints.ToEndPoint(one)!)))
        {
            var member = Endpoints.WithoutPeer(address);
            throw new WetwareException(
                $"the cluster of {member} has found this empty node at its address, but the node was not told to join it. "
                    + $"To join it, start the node with --join {member} (option Join). For a cluster of its own, choose another "
                    + "address or --namespace (options Listen, Namespace)"
            );
        }
    }
}
