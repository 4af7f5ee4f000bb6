using Wetware.Capnp;
using Wetware.Core;
using Wetware.Core.Identity;

namespace Wetware.Client.Net;

/// <summary>Lets a client with a certificate verify that a node belongs to the same cluster, before it sends any data.</summary>
internal static class NodeCredentials
{
    /// <summary>
    /// The most successions that a node presents. A succession is a signed statement that replaces the key of the certificate authority. A
    /// certificate expires long before the key has been replaced this often.
    /// </summary>
    public const int SuccessionsMax = 8;

    /// <summary>
    /// Whether the client's certificate authority, or an earlier or later key of that authority, has certified a peer as a node.
    /// </summary>
    /// <param name="credentials">
    /// The node's certificate, then the successions of the authority. A node with a list of secrets has a certificate of each instead.
    /// </param>
    /// <param name="node">The peer that has proved its id.</param>
    /// <param name="authority">The id of the authority's key that has signed the client's certificate.</param>
    /// <param name="ns">The cluster's name.</param>
    public static bool Prove(PointerListReader<DataReader> credentials, PeerId node, PeerId authority, string ns)
    {
        if (credentials.Count is 0 or > SuccessionsMax + 1 || OfNode(credentials[0].Span) is not { } certificate)
        {
            return false;
        }

        var (earlier, later) = (authority, authority);
        for (var i = 1; i < credentials.Count && certificate.Issuer != earlier && certificate.Issuer != later; i++)
        {
            if (OfNode(credentials[i].Span)?.Issuer == authority)
            {
                return true;
            }

            later = MembershipCertificate.TryOpenSuccession(credentials[i].Span, ns, later, out var next, out _) ? next : later;

            // Any key can name a successor, so a predecessor is trusted only if the trusted key has signed the succession too.
            var back = credentials[^i].Span;
            var signer = MembershipCertificate.SignerOf(back);
            var precedes = MembershipCertificate.TryOpenSuccession(back, ns, signer, out next, out var isMutual) && isMutual;
            earlier = precedes && next == earlier ? signer : earlier;
        }

        return certificate.Issuer == earlier || certificate.Issuer == later;

        MembershipCertificate? OfNode(ReadOnlySpan<byte> bytes) =>
            MembershipCertificate.TryRead(bytes, ns, out var read)
            && read.Peer == node
            && read.Roles.Contains(MembershipCertificate.NodeRole)
                ? read
                : null;
    }
}
