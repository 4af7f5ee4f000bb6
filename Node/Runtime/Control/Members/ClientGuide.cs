using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Access;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Membership;
using Wetware.Protocol.Routing;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Control.Members;

/// <summary>
/// Gives clients this node's certificate, so that they can verify the node, and the addresses of other nodes, to which they can fail over.
/// Every client gets this, whatever its rights, because a failover must not depend on the policy. Safe for concurrent use.
/// </summary>
/// <param name="group">Group 1, the Raft group of all members. Clients are told its leader.</param>
/// <param name="loop">All groups of this node.</param>
/// <param name="table">The known nodes.</param>
/// <param name="certificate">Returns the membership certificate of this node.</param>
/// <param name="further">The certificates of the further entries of its secret.</param>
/// <param name="authorities">The keys that have signed certificates.</param>
internal sealed class ClientGuide(
    RaftGroup group,
    RaftLoop loop,
    TableView table,
    Func<ReadOnlyMemory<byte>> certificate,
    IReadOnlyList<ReadOnlyMemory<byte>> further,
    Authorities authorities
) : Guide.IServer
{
    /// <summary>
    /// The maximum number of addresses of one node that are sent to clients, so that a host with many does not crowd out other nodes.
    /// </summary>
    private const int AddressesEachMax = 8;

    /// <summary>Adds the addresses, the certificate, and a capability for later updates to the answer to a login.</summary>
    public void Welcome(Terminal.LoginResults.Builder login)
    {
        using var guide = Guide.Client.Serve(this);
        login.SetGuide(guide);
        Look().Write(login.InitDirections());
        ReadOnlyMemory<byte>[] credentials =
        [
            certificate(),
            .. further,
            .. authorities.Successions.TakeLast(NodeCredentials.SuccessionsMax),
        ];
        var wire = login.InitCredentials(credentials.Length);
        for (var i = 0; i < credentials.Length; i++)
        {
            wire.SetData(i, credentials[i].Span);
        }
    }

    public ValueTask DirectionsAsync(CallContext<Guide.DirectionsParams.Reader, Guide.DirectionsResults.Builder> call)
    {
        Look().Write(call.Results.InitDirections());
        return ValueTask.CompletedTask;
    }

    private NodeDirections Look()
    {
        var status = group.Status;
        var own = new Lineage(group.Directory.Histories, isWritten: false);
        var nodes = new List<(Multiaddr Address, PeerId Peer)>();
        foreach (ref readonly var record in table.Snapshot.Select(Query.All.Take(NodeDirections.NodesMax)))
        {
            if (own.To(record.Profile.Lineage ?? Lineage.None) is Kinship.Same or Kinship.Predecessor)
            {
                var peer = record.Peer;
                nodes.AddRange(record.Profile.Addresses.ToArray().Take(AddressesEachMax).Select(address => (address, peer)));
            }
        }

        // Add members from the replicated member list too: after a start, gossip can take seconds to find them.
        foreach (var member in group.Directory.Members.Where(member => !nodes.Exists(node => node.Peer == member.Peer)))
        {
            nodes.AddRange(member.Addresses.Take(AddressesEachMax).Select(address => (address, member.Peer)));
        }

        // Report no leader if this node cannot serve, as when its disk hangs. Clients then move to another node.
        var serves = group.Refusal is null && loop.DiskFault != DiskFault.Stalled;
        return new NodeDirections(
            serves ? status.Leader : NodeId.None,
            serves && status.IsLeader,
            loop.Groups.All.Any(other => other != group && other.Status.IsLeader),
            own.Ids,
            [.. nodes.Take(NodeDirections.NodesMax)]
        );
    }
}
