using System.Collections.Concurrent;
using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Core.Identity;

namespace Wetware.Host.Access;

/// <summary>
/// Lists the certificates of this node and of its clients, so that their expiry can be reported to operators. Safe for concurrent use.
/// </summary>
internal sealed class CertificateCensus(ClusterAdmission admission, CertificateWatch own, Func<PeerId, bool> isMember, TimeProvider time)
{
    /// <summary>
    /// Other nodes under whose identity (account) this node has run work. Each has a certificate of the authority, which bounds their
    /// number.
    /// </summary>
    private readonly ConcurrentDictionary<PeerId, byte> _accounts = new();

    public DateTimeOffset Now => time.GetUtcNow();

    /// <summary>The certificate that this node presents; null if it has none, or needs none.</summary>
    public MembershipCertificate? Own => OfNode(own.Peer);

    /// <summary>
    /// The certificates of the clients that have been seen, without those that have expired long ago. A former member is a client while its
    /// account is in use, for example by a detached program that it has started.
    /// </summary>
    public IEnumerable<MembershipCertificate> Clients
    {
        get
        {
            var oldest = Now - CertificateLimits.Retention;
            return admission.Certificates.Where(one => one.End >= oldest && HasAccount(one) && !(IsOfNode(one) && IsMember(one.Peer)));
        }
    }

    public bool IsMember(PeerId peer) => peer == own.Peer || isMember(peer);

    public bool IsRevoked(PeerId peer) => admission.Authorities.IsRevoked(peer);

    /// <summary>Records that this node runs work on behalf of another node, which is not connected.</summary>
    public void NoteAccount(MembershipCertificate? certificate)
    {
        if (certificate is not null && admission.Counts(certificate) && IsOfNode(certificate) && certificate.Peer != own.Peer)
        {
            _accounts.TryAdd(certificate.Peer, 0);
        }
    }

    /// <summary>
    /// Whether work on this node can depend on a certificate staying valid. For a node's certificate, true only if this node has run work
    /// on that node's behalf. False for the authority's self-signed one, which is new for each login.
    /// </summary>
    public bool HasAccount(MembershipCertificate certificate) =>
        IsOfNode(certificate) ? _accounts.ContainsKey(certificate.Peer) : certificate.Peer != certificate.Issuer;

    /// <summary>The certificate of a node; null if none is known, it needs none, or it has the secret.</summary>
    public MembershipCertificate? OfNode(in PeerId peer) =>
        (peer == own.Peer ? own.Current : admission.CertificateOf(peer)) is { } known
        && admission.NeedsCertificate(peer)
        && !SecretAuthority.IsOfHolder(known)
            ? known
            : null;

    private static bool IsOfNode(MembershipCertificate certificate) => certificate.Roles.Contains(MembershipCertificate.NodeRole);
}
