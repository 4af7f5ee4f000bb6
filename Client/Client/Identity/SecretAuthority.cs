using Wetware.Core.Identity;

namespace Wetware.Client.Identity;

/// <summary>
/// The certificate authority of a cluster that has a secret. Its key is derived from the secret and the namespace, so each holder of the
/// secret signs its own certificate, and nodes admit it like any other.
/// </summary>
internal static class SecretAuthority
{
    /// <summary>
    /// The end of a certificate that a holder has signed for itself. Such a certificate counts as long as the nodes accept the secret. No
    /// issued certificate lasts this long, so the date also tells the two kinds apart.
    /// </summary>
    private static readonly DateTimeOffset s_never = new(9999, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>The key of one entry of the secret. The caller must dispose it.</summary>
    public static PeerKey KeyOf(ClusterSecret secret, string ns, CryptoProvider provider = CryptoProvider.Auto, int index = 0) =>
        secret.DeriveKey("authority/" + ns, index, provider);

    /// <summary>Signs the certificate of a holder of the secret, with one of its entries.</summary>
    public static byte[] Certify(PeerKey holder, ClusterSecret secret, string ns, string role, int index = 0)
    {
        using var authority = KeyOf(secret, ns, holder.Provider, index);
        return MembershipCertificate.Issue(authority, ns, holder.Peer, s_never, role);
    }

    /// <summary>Whether a holder of a secret has signed this certificate for itself.</summary>
    public static bool IsOfHolder(MembershipCertificate? certificate) => certificate?.End == s_never;

    /// <summary>Like <see cref="IsOfHolder(MembershipCertificate)"/>. It does not say of which secret.</summary>
    public static bool IsOfHolder(ReadOnlySpan<byte> certificate, string ns) =>
        MembershipCertificate.TryRead(certificate, ns, out var read) && IsOfHolder(read);
}
