using System.Security.Authentication;
using Wetware.Core;
using Wetware.Core.Identity;

namespace Wetware.Client.Net;

/// <summary>Checks the other side of one handshake, and keeps the result.</summary>
/// <param name="protocol">The application protocol, which both sides must select.</param>
/// <param name="expected">The expected peer; <see cref="PeerId.None"/> for any.</param>
/// <param name="verified">Checks signatures and validity.</param>
/// <param name="admission">Decides whether the peer may connect.</param>
internal sealed class PeerCheck(byte[] protocol, PeerId expected, VerifiedCertificates verified, IAdmission admission)
{
    /// <summary>The application protocol.</summary>
    public byte[] Protocol => protocol;

    /// <summary>Whether the handshake ended without agreeing on the expected application protocol.</summary>
    public bool HasOtherProtocol { get; private set; }

    /// <summary>The peer, after its identity has been proved.</summary>
    public PeerId Peer { get; private set; } = PeerId.None;

    /// <summary>The other side's TLS certificate in DER.</summary>
    public byte[] Certificate { get; private set; } = [];

    /// <summary>The membership certificate within it; empty for none.</summary>
    public ReadOnlyMemory<byte> Membership { get; private set; }

    /// <summary>Why the certificate was rejected; null if it was not.</summary>
    public string? Refusal { get; private set; }

    /// <summary>The peer that answered instead of the expected one; <see cref="PeerId.None"/> if that was not the reason.</summary>
    public PeerId Other { get; private set; } = PeerId.None;

    /// <summary>
    /// Whether the peer has proved its key, and is not admitted. A dialer still completes that handshake, so that the peer sees its
    /// certificate and can log the cause too. <see cref="Finish"/> then refuses the connection.
    /// </summary>
    public bool IsStranger { get; private set; }

    /// <summary>
    /// Checks a certificate. No certificate authority is involved: the certificate is valid if the peer's own key has signed it.
    /// </summary>
    /// <param name="certificate">In DER; empty if there is none.</param>
    /// <param name="hasOthers">Whether more certificates came with it.</param>
    public bool IsBelieved(byte[] certificate, bool hasOthers)
    {
        Certificate = certificate;
        Refusal = hasOthers ? "it sent more than one certificate" : Judge(certificate);
        return Refusal is null;
    }

    /// <summary>Ends the check, after <see cref="IsBelieved"/>.</summary>
    /// <param name="selected">The application protocol of the handshake.</param>
    /// <exception cref="AuthenticationException">
    /// The peer's certificate was missing or rejected, or the peer has selected another protocol.
    /// </exception>
    public void Finish(ReadOnlySpan<byte> selected)
    {
        HasOtherProtocol = !selected.SequenceEqual(protocol);
        if (Peer.IsNone || HasOtherProtocol)
        {
            throw new AuthenticationException(Refusal ?? "no application protocol was selected");
        }
    }

    private string? Judge(byte[] certificate)
    {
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
            IsStranger = true;
            return $"peer {proved.Peer} is not let in: {refusal}";
        }

        Peer = proved.Peer;
        Membership = proved.Membership;
        return null;
    }
}
