using System.Diagnostics.CodeAnalysis;
using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Wetware.Core.Identity;

/// <summary>
/// A TLS certificate that names its peer, as libp2p specifies (specs/tls). The certificate has a key of its own, with which it is
/// self-signed. An extension contains the peer's public identity key, and the identity key's signature of the certificate's key. No
/// authority is involved.
/// </summary>
internal static class PeerCertificate
{
    /// <summary>The libp2p public-key extension.</summary>
    public const string ExtensionOid = "1.3.6.1.4.1.53594.1.1";

    /// <summary>
    /// The extension with the peer's membership certificate. It is not critical, so other implementations ignore it. Its object identifier
    /// is made from a UUID, which needs no registration.
    /// </summary>
    private const string MembershipOid = "2.25.155843029613408352497211680137458931072";

    private const string SignaturePrefix = "libp2p-tls-handshake:";

    /// <summary>Makes a certificate for the system's TLS with a new private key, which exists in memory only, except on Windows.</summary>
    /// <param name="key">The peer's identity key, which signs the new key.</param>
    /// <param name="notBefore">The start of the certificate's validity.</param>
    /// <param name="notAfter">The end of the certificate's validity.</param>
    public static X509Certificate2 Create(PeerKey key, DateTimeOffset notBefore, DateTimeOffset notAfter)
    {
        ArgumentNullException.ThrowIfNull(key);
        ArgumentOutOfRangeException.ThrowIfLessThan(notAfter, notBefore);
        using var own = (SystemP256.Key)SystemP256.Instance.Create();
        using var certificate = X509CertificateLoader.LoadCertificate(Encode(key, own, notBefore, notAfter));
        if (!OperatingSystem.IsWindows())
        {
            return certificate.CopyWithPrivateKey(own.Signer);
        }

        // Schannel signs in another process, so it needs the key in the user's key store. Disposing the certificate deletes it there.
        using var ephemeral = certificate.CopyWithPrivateKey(own.Signer);
        return X509CertificateLoader.LoadPkcs12(ephemeral.Export(X509ContentType.Pkcs12), password: null);
    }

    /// <summary>The membership certificate in a verified TLS certificate; empty if there is none.</summary>
    public static ReadOnlyMemory<byte> FindMembership(ReadOnlySpan<byte> der)
    {
        try
        {
            return new CertificateFields(der.ToArray()).Find(MembershipOid);
        }
        catch (AsnContentException failure)
        {
            throw new CryptographicException("the certificate is malformed", failure);
        }
    }

    /// <summary>Verifies a certificate and returns its peer, or false and the reason if it is invalid.</summary>
    /// <param name="der">The certificate in DER. It may come from an untrusted source.</param>
    /// <param name="now">The time at which it must be valid.</param>
    /// <param name="peer">The public identity key of the peer that the certificate names.</param>
    /// <param name="fault">Why the certificate was rejected.</param>
    public static bool TryVerify(
        ReadOnlySpan<byte> der,
        DateTimeOffset now,
        [NotNullWhen(true)] out PublicKey? peer,
        out CertificateFault fault
    ) => (fault = Verify(der, now, CryptoProvider.Auto, out peer)) == CertificateFault.None && peer is not null;

    /// <summary>The text for a fault.</summary>
    public static string Explain(CertificateFault fault) =>
        fault switch
        {
            CertificateFault.None => "its certificate is valid",
            CertificateFault.Missing => "it sent no certificate",
            CertificateFault.Malformed => "its certificate is malformed",
            CertificateFault.NotYetValid => "its certificate is not valid yet; compare the clocks",
            CertificateFault.Expired => "its certificate has expired",
            CertificateFault.NotSelfSigned => "its certificate is not signed by its own key",
            CertificateFault.NoPeerKey => "its certificate names no peer",
            CertificateFault.BadPeerKey => "the peer key in its certificate is malformed or of an unsupported kind",
            _ => "the peer key in its certificate did not sign it",
        };

    /// <summary>Makes a certificate in DER.</summary>
    /// <param name="key">The peer's identity key, which signs the certificate's key.</param>
    /// <param name="own">The certificate's own key.</param>
    /// <param name="notBefore">The start of its validity.</param>
    /// <param name="notAfter">The end of its validity.</param>
    internal static byte[] Encode(PeerKey key, P256Key own, DateTimeOffset notBefore, DateTimeOffset notAfter)
    {
        var signature = key.Sign(SignedBytes(P256.InfoOf(own.Point)));
        List<(string, byte[])> extensions = [(ExtensionOid, EncodeExtension(key.Public.Encoded, signature))];
        if (key.Certificate is { IsEmpty: false } membership)
        {
            extensions.Add((MembershipOid, membership.ToArray()));
        }

        return CertificateFields.Write(own, notBefore, notAfter, extensions);
    }

    /// <summary>Like <see cref="TryVerify"/>, with a given provider. The peer is null unless the certificate is valid.</summary>
    internal static CertificateFault Verify(ReadOnlySpan<byte> der, DateTimeOffset now, CryptoProvider provider, out PublicKey? peer)
    {
        peer = null;
        try
        {
            return der.IsEmpty ? CertificateFault.Missing
                : der.Length > IdentityLimits.CertificateBytesMax ? CertificateFault.Malformed
                : Verify(new CertificateFields(der.ToArray()), now, provider, out peer);
        }
        catch (AsnContentException)
        {
            return CertificateFault.Malformed;
        }
    }

    private static CertificateFault Verify(CertificateFields certificate, DateTimeOffset now, CryptoProvider provider, out PublicKey? peer)
    {
        peer = null;
        if (now < certificate.NotBefore)
        {
            return CertificateFault.NotYetValid;
        }

        if (now > certificate.NotAfter)
        {
            return CertificateFault.Expired;
        }

        if (!certificate.IsSelfSigned(P256Provider.For(provider)))
        {
            return CertificateFault.NotSelfSigned;
        }

        if (certificate.Extensions.Exists(static extension => extension.IsCritical && extension.Oid != ExtensionOid))
        {
            return CertificateFault.Malformed;
        }

        if (certificate.Find(ExtensionOid) is not { } named)
        {
            return CertificateFault.NoPeerKey;
        }

        var (encoded, signature) = DecodeExtension(named);
        if (!PublicKey.TryParse(encoded, out var key) || key.Kind == KeyKind.Rsa)
        {
            return CertificateFault.BadPeerKey;
        }

        if (!key.Verify(SignedBytes(certificate.KeyInfo.Span), signature, provider))
        {
            return CertificateFault.BadPeerSignature;
        }

        peer = key;
        return CertificateFault.None;
    }

    private static byte[] SignedBytes(ReadOnlySpan<byte> info) => [.. Encoding.ASCII.GetBytes(SignaturePrefix), .. info];

    private static byte[] EncodeExtension(ReadOnlySpan<byte> key, ReadOnlySpan<byte> signature)
    {
        var writer = new AsnWriter(AsnEncodingRules.DER);
        using (writer.PushSequence())
        {
            writer.WriteOctetString(key);
            writer.WriteOctetString(signature);
        }

        return writer.Encode();
    }

    private static (byte[] Key, byte[] Signature) DecodeExtension(byte[] value)
    {
        var outer = new AsnReader(value, AsnEncodingRules.DER);
        var pair = outer.ReadSequence();
        outer.ThrowIfNotEmpty();
        var decoded = (pair.ReadOctetString(), pair.ReadOctetString());
        pair.ThrowIfNotEmpty();
        return decoded;
    }
}
