using System.Formats.Asn1;
using System.Security.Cryptography;

namespace Wetware.Core.Identity;

/// <summary>
/// The parts of an X.509 certificate (RFC 5280) that a <see cref="PeerCertificate"/> needs. The system's parser is not used, so every
/// system accepts the same certificates.
/// </summary>
internal sealed class CertificateFields
{
    private const string EcdsaSha256 = "1.2.840.10045.4.3.2";
    private const string CommonName = "2.5.4.3";
    private const int SerialBytes = 8;

    private static readonly Asn1Tag s_version = new(TagClass.ContextSpecific, 0, isConstructed: true);
    private static readonly Asn1Tag s_extensions = new(TagClass.ContextSpecific, 3, isConstructed: true);

    private readonly ReadOnlyMemory<byte> _signed;

    /// <summary>The certificate's signature; null unless it is ECDSA with SHA-256.</summary>
    private readonly byte[]? _signature;

    /// <summary>Parses a certificate, and verifies nothing.</summary>
    /// <exception cref="AsnContentException">It is not one certificate in DER.</exception>
    public CertificateFields(byte[] der)
    {
        var outer = new AsnReader(der, AsnEncodingRules.DER);
        var certificate = outer.ReadSequence();
        outer.ThrowIfNotEmpty();
        _signed = certificate.PeekEncodedValue();
        var body = certificate.ReadSequence();
        var algorithm = certificate.ReadSequence().ReadObjectIdentifier();
        var signature = certificate.ReadBitString(out var unusedBits);
        certificate.ThrowIfNotEmpty();
        _signature = unusedBits == 0 && algorithm == EcdsaSha256 ? signature : null;

        if (body.PeekTag() == s_version)
        {
            _ = body.ReadEncodedValue();
        }

        // Skips the serial number, the repeated algorithm, and the issuer.
        _ = (body.ReadEncodedValue(), body.ReadSequence(), body.ReadSequence());
        var validity = body.ReadSequence();
        (NotBefore, NotAfter) = (ReadTime(validity), ReadTime(validity));
        _ = body.ReadSequence();
        KeyInfo = body.ReadEncodedValue();
        while (body.HasData && body.PeekTag() != s_extensions)
        {
            _ = body.ReadEncodedValue();
        }

        for (var list = body.HasData ? body.ReadSequence(s_extensions).ReadSequence() : body; list.HasData; )
        {
            var extension = list.ReadSequence();
            var oid = extension.ReadObjectIdentifier();
            var isCritical = extension.PeekTag() == Asn1Tag.Boolean && extension.ReadBoolean();
            Extensions.Add((oid, isCritical, extension.ReadOctetString()));
        }
    }

    public DateTimeOffset NotBefore { get; }

    public DateTimeOffset NotAfter { get; }

    /// <summary>The SubjectPublicKeyInfo.</summary>
    public ReadOnlyMemory<byte> KeyInfo { get; }

    public List<(string Oid, bool IsCritical, byte[] Value)> Extensions { get; } = [];

    /// <summary>Makes a self-signed certificate for the name <c>CN=ww</c>, with extensions that are not critical.</summary>
    public static byte[] Write(P256Key key, DateTimeOffset notBefore, DateTimeOffset notAfter, List<(string Oid, byte[] Value)> extensions)
    {
        var body = new AsnWriter(AsnEncodingRules.DER);
        using (body.PushSequence())
        {
            using (body.PushSequence(s_version))
            {
                body.WriteInteger(2);
            }

            // The serial number is a hash of the certificate's new key, and so is random. The leading 1 keeps its encoding positive and
            // minimal.
            body.WriteInteger([1, .. SHA256.HashData(key.Point).AsSpan(0, SerialBytes)]);
            WriteAlgorithm(body);
            WriteName(body);
            using (body.PushSequence())
            {
                WriteTime(body, notBefore);
                WriteTime(body, notAfter);
            }

            WriteName(body);
            body.WriteEncodedValue(P256.InfoOf(key.Point));
            using (body.PushSequence(s_extensions))
            using (body.PushSequence())
            {
                foreach (var (oid, value) in extensions)
                {
                    using (body.PushSequence())
                    {
                        body.WriteObjectIdentifier(oid);
                        body.WriteOctetString(value);
                    }
                }
            }
        }

        var (signed, whole) = (body.Encode(), new AsnWriter(AsnEncodingRules.DER));
        using (whole.PushSequence())
        {
            whole.WriteEncodedValue(signed);
            WriteAlgorithm(whole);
            whole.WriteBitString(key.Sign(signed));
        }

        return whole.Encode();
    }

    /// <summary>The value of an extension; null if there is none.</summary>
    public byte[]? Find(string oid) => Extensions.Find(extension => extension.Oid == oid).Value;

    /// <summary>Whether the certificate is signed by its own key, which must be on P-256.</summary>
    public bool IsSelfSigned(P256Provider provider) =>
        _signature is not null && P256.TryParse(KeyInfo.Span, out var point) && provider.Verify(point, _signed.Span, _signature);

    private static DateTimeOffset ReadTime(AsnReader reader) =>
        reader.PeekTag() == Asn1Tag.UtcTime ? reader.ReadUtcTime() : reader.ReadGeneralizedTime();

    private static void WriteTime(AsnWriter writer, DateTimeOffset time)
    {
        if (time.UtcDateTime.Year is >= 1950 and < 2050)
        {
            writer.WriteUtcTime(time);
        }
        else
        {
            writer.WriteGeneralizedTime(time, omitFractionalSeconds: true);
        }
    }

    private static void WriteAlgorithm(AsnWriter writer)
    {
        using (writer.PushSequence())
        {
            writer.WriteObjectIdentifier(EcdsaSha256);
        }
    }

    private static void WriteName(AsnWriter writer)
    {
        using (writer.PushSequence())
        using (writer.PushSetOf())
        using (writer.PushSequence())
        {
            writer.WriteObjectIdentifier(CommonName);
            writer.WriteCharacterString(UniversalTagNumber.PrintableString, "ww");
        }
    }
}
