using System.Formats.Asn1;
using System.Security.Cryptography;

namespace Wetware.Core.Identity;

/// <summary>A private key on P-256 as PEM: PKCS #8 (RFC 5208) around the form of SEC 1 (RFC 5915), or that form alone.</summary>
internal static class P256Pem
{
    internal const string NoKey = "not an unencrypted PEM private key";
    internal const string OtherCurve = "the private key is neither on the curve P-256 nor Ed25519";

    private const string Label = "PRIVATE KEY";
    private const string EcPublicKey = "1.2.840.10045.2.1";

    private static readonly Asn1Tag s_curve = new(TagClass.ContextSpecific, 0, isConstructed: true);
    private static readonly Asn1Tag s_point = new(TagClass.ContextSpecific, 1, isConstructed: true);

    internal static string Write(P256Key key)
    {
        var writer = new AsnWriter(AsnEncodingRules.DER);
        using (writer.PushSequence())
        {
            writer.WriteInteger(0);
            using (writer.PushSequence())
            {
                writer.WriteObjectIdentifier(EcPublicKey);
                writer.WriteObjectIdentifier(P256.Oid);
            }

            using (writer.PushOctetString())
            using (writer.PushSequence())
            {
                writer.WriteInteger(1);
                writer.WriteOctetString(key.ExportScalar());
                using (writer.PushSequence(s_point))
                {
                    writer.WriteBitString([P256.Uncompressed, .. key.Point]);
                }
            }
        }

        return PemEncoding.WriteString(Label, writer.Encode());
    }

    /// <summary>Returns the private number, and the point if the text has it uncompressed. Blocks that are no keys are skipped.</summary>
    /// <exception cref="FormatException">The text is not one unencrypted private key on P-256.</exception>
    internal static (byte[] Scalar, byte[]? Point) Read(string pem)
    {
        var keys = new List<(string Label, byte[] Der)>();
        for (var rest = pem.AsSpan(); PemEncoding.TryFind(rest, out var fields); rest = rest[fields.Location.End..])
        {
            if (rest[fields.Label].EndsWith(" KEY", StringComparison.Ordinal))
            {
                keys.Add((rest[fields.Label].ToString(), Convert.FromBase64String(rest[fields.Base64Data].ToString())));
            }
        }

        try
        {
            return keys switch
            {
                [(Label, var der)] => ReadPkcs8(der),
                [("EC " + Label, var der)] => ReadSec1(der, curve: null),
                _ => throw new FormatException(NoKey),
            };
        }
        catch (AsnContentException failure)
        {
            throw new FormatException(NoKey, failure);
        }
    }

    private static (byte[] Scalar, byte[]? Point) ReadPkcs8(byte[] der)
    {
        var key = new AsnReader(der, AsnEncodingRules.BER).ReadSequence();
        _ = key.ReadIntegerBytes();
        var algorithm = key.ReadSequence();
        return algorithm.ReadObjectIdentifier() == EcPublicKey
            ? ReadSec1(key.ReadOctetString(), algorithm.ReadObjectIdentifier())
            : throw new FormatException(NoKey);
    }

    private static (byte[] Scalar, byte[]? Point) ReadSec1(byte[] der, string? curve)
    {
        var key = new AsnReader(der, AsnEncodingRules.BER).ReadSequence();
        _ = key.ReadIntegerBytes();
        var scalar = key.ReadOctetString();
        var named = key.HasData && key.PeekTag() == s_curve ? key.ReadSequence(s_curve).ReadObjectIdentifier() : curve;
        if (named != P256.Oid || (curve ?? named) != named)
        {
            throw new FormatException(OtherCurve);
        }

        var point = key.HasData ? key.ReadSequence(s_point).ReadBitString(out _) : null;
        return (scalar, point is [P256.Uncompressed, ..] ? point[1..] : null);
    }
}
