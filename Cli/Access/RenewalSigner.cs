using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Identity;

namespace Wetware.Cli.Access;

/// <summary>
/// Signs new certificates for the peers that a node lists, but only for those that are in the authority's ledger or whose last certificate
/// was signed by the authority's current key. Neither the node's list nor a signature of an earlier authority key is trusted: a thief of
/// that key could have issued an operator's certificate, which would then survive the key rotation.
/// </summary>
/// <param name="authority">The private key of the cluster's certificate authority, which signs the new certificates.</param>
/// <param name="ns">The cluster's name.</param>
/// <param name="ledger">The record of what the authority's current and earlier keys have signed.</param>
/// <param name="end">The expiry of the new certificates.</param>
internal sealed class RenewalSigner(PeerKey authority, string ns, AuthorityLedger ledger, DateTimeOffset end)
{
    public (List<MembershipCertificate> Signed, Dictionary<PeerId, RenewalOutcome> Refused) Sign(IEnumerable<CertificateHolder> holders)
    {
        var known = ledger.Roles();
        var revoked = ledger.RevokedPeers();
        var signed = new List<MembershipCertificate>();
        var refused = new Dictionary<PeerId, RenewalOutcome>();
        foreach (var (peer, last, _, _) in holders)
        {
            var roles = known.GetValueOrDefault(peer.ToString()) ?? (last?.Issuer == authority.Peer ? last.Roles : null);
            if (revoked.Contains(peer.ToString()))
            {
                refused[peer] = new(RenewalState.Failed, "it is revoked, so no certificate lets it in");
            }
            else if (roles is null)
            {
                refused[peer] = new(
                    RenewalState.Failed,
                    $"this key has no record of it; if it is yours, run 'ww auth issue {peer} --role ROLE', and renew again"
                );
            }
            else
            {
                var isValid = MembershipCertificate.TryRead(MembershipCertificate.Issue(authority, ns, peer, end, roles), ns, out var one);
                Invariant.Check(isValid);
                signed.Add(one!);
            }
        }

        return (signed, refused);
    }
}
