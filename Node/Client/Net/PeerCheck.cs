using System.Security.Cryptography.X509Certificates;
using Wetware.Core;
using Wetware.Core.Identity;

namespace Wetware.Client.Net;

/// <summary>Checks the certificate of the other side in one handshake, and keeps the result.</summary>
/// <param name="expected">The expected peer; <see cref="PeerId.None"/> for any.</param>
/// <param name="verified">Checks signatures and validity.</param>
/// <param name="admission">Asked whether the peer is let in.</param>
internal sealed class PeerCheck(PeerId expected, VerifiedCertificates verified, IAdmission admission)
{
    /// <summary>The peer, after its identity has been proved.</summary>
    public PeerId Peer { get; private set; } = PeerId.None;

    /// <summary>The certificate in DER.</summary>
    public byte[] Certificate { get; private set; } = [];

    /// <summary>Why the certificate was rejected; null if it was not.</summary>
    public string? Refusal { get; private set; }

    /// <summary>
    /// Ignores the platform's result, because no authority is involved: a certificate is valid if its peer has signed it.
    /// </summary>
    public bool IsBelieved(X509Certificate? certificate, X509Chain? chain)
    {
        Certificate = certificate?.GetRawCertData() ?? [];
        Refusal = Judge(certificate as X509Certificate2, chain);
        return Refusal is null;
    }

    /// <summary>The peer that answered instead of the expected one; <see cref="PeerId.None"/> if that was not the reason.</summary>
    public PeerId Other { get; private set; } = PeerId.None;

    private string? Judge(X509Certificate2? certificate, X509Chain? chain)
    {
        if (chain is not null && chain.ChainPolicy.ExtraStore.Any(extra => !extra.RawDataMemory.Span.SequenceEqual(Certificate)))
        {
            return "it sent more than one certificate";
        }

        if (!verified.TryVerify(certificate, out var proved, out var fault))
        {
            return PeerCertificate.Explain(fault);
        }

        if (!expected.IsNone && proved.Peer != expected)
        {
            Other = proved.Peer;
            return $"it is peer {proved.Peer}, not {expected}";
        }

        if (admission.Refuse(proved.Peer, proved.Membership.Span, asNode: false) is { } refusal)
        {
            return $"peer {proved.Peer} is not let in: {refusal}";
        }

        Peer = proved.Peer;
        return null;
    }
}
