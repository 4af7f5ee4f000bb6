using Wetware.Core;
using Wetware.Core.Identity;

namespace Wetware.Host.Access;

/// <summary>
/// A signed statement that revokes a peer, or names a successor key of the certificate authority. The signature is verified, but nobody has
/// checked yet that the signer is the cluster's authority.
/// </summary>
/// <param name="Signer">The id of the key that signed the statement.</param>
/// <param name="Peer">The revoked peer, or the successor key, which can then sign certificates too.</param>
/// <param name="IsRevocation">Whether <c>Peer</c> is revoked. Otherwise it is the signer's successor.</param>
/// <param name="IsMutual">Whether the successor has signed too.</param>
/// <param name="Bytes">The signed statement.</param>
internal sealed record Statement(PeerId Signer, PeerId Peer, bool IsRevocation, bool IsMutual, ReadOnlyMemory<byte> Bytes)
{
    /// <summary>A deduplication key: equal for statements with the same meaning, even if their signatures differ.</summary>
    public string Key => $"{Signer} {(IsRevocation ? "revokes" : "names")} {Peer}";

    /// <summary>Parses a statement for a cluster; null if it is malformed or forged.</summary>
    public static Statement? Open(ReadOnlySpan<byte> bytes, string ns)
    {
        var signer = bytes.Length > MembershipCertificate.BytesMax ? PeerId.None : MembershipCertificate.SignerOf(bytes);
        return signer.IsNone ? null
            : MembershipCertificate.TryOpenRevocation(bytes, ns, signer, out var peer) ? new(signer, peer, true, false, bytes.ToArray())
            : MembershipCertificate.TryOpenSuccession(bytes, ns, signer, out peer, out var isMutual)
                ? new(signer, peer, false, isMutual, bytes.ToArray())
            : null;
    }
}
