using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Multiformats;
using Wetware.Host.Access;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Membership;
using Wetware.Protocol;
using Wetware.Protocol.Routing;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Control.Certificates;

/// <summary>Serves 'ww auth renew'. It needs no leader, because the certificates of the voters may have expired.</summary>
internal sealed class CertificateHandler(
    ClusterAdmission admission,
    CertificateCensus census,
    CertificateWatch own,
    CertificateBook book,
    MemberDirectory members,
    TableView table
)
{
    public void List(MemberAdmin.CertificatesResults.Builder results)
    {
        var nodes = FindNodes();
        var clients = census
            .Clients.Where(one => !nodes.ContainsKey(one.Peer))
            .OrderBy(static one => one.End)
            .Take(CertificateLimits.SeenMax)
            .ToList();
        var wire = results.InitHolders(nodes.Count + clients.Count);
        var next = 0;
        foreach (var (peer, addresses) in nodes)
        {
            var holder = wire[next++];
            Write(holder, peer, census.OfNode(peer));
            holder.IsNode = true;
            var list = holder.InitAddrs(addresses.Length);
            for (var i = 0; i < addresses.Length; i++)
            {
                list.SetData(i, addresses[i].Bytes);
            }
        }

        clients.ForEach(client => Write(wire[next++], client.Peer, client));
    }

    public async ValueTask RenewAsync(CallContext<MemberAdmin.RenewParams.Reader, MemberAdmin.RenewResults.Builder> call)
    {
        var wire = call.Params.Certificates;
        PeerText.Require("the number of certificates", wire.Count, ExceededLimit.Of(CertificateLimits.RenewalsMax));
        var signed = new ReadOnlyMemory<byte>[wire.Count];
        for (var i = 0; i < signed.Length; i++)
        {
            PeerText.Require("a certificate", wire[i].Length, ExceededLimit.Of(MembershipCertificate.BytesMax));
            signed[i] = wire[i].ToArray();
        }

        // Verify the signatures and sync the file on another thread, so that the connection is not stalled.
        var stop = call.Cancellation;
        call.Results.IsStored = await Task.Run(() => book.RenewAsync(signed, stop), stop).ConfigureAwait(false);
        call.Results.SetOwn((own.Current?.Bytes ?? default).Span);
    }

    private static void Write(CertificateHolder.Builder holder, in PeerId peer, MembershipCertificate? certificate)
    {
        holder.SetPeer(peer.Bytes);
        holder.SetCertificate((certificate?.Bytes ?? default).Span);
    }

    /// <summary>
    /// Returns the addresses of the nodes that need a certificate. It merges gossip, which has the newer addresses, with the member list,
    /// because gossip drops a node whose certificate has expired.
    /// </summary>
    private Dictionary<PeerId, Multiaddr[]> FindNodes()
    {
        var nodes = new Dictionary<PeerId, Multiaddr[]> { [own.Peer] = [] };
        foreach (var member in members.Members)
        {
            nodes[member.Peer] = [.. member.Addresses];
        }

        foreach (ref readonly var record in table.Snapshot.Select(Query.All))
        {
            nodes[record.Peer] = record.Profile.Addresses.ToArray();
        }

        return nodes.Where(node => admission.NeedsCertificate(node.Key)).ToDictionary();
    }
}
