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

    /// <summary>
    /// The DER bytes before the private number, in hexadecimal: version 0, the algorithm and its curve, and the start of the SEC 1 key with
    /// its version 1.
    /// </summary>
    private const string BeforeScalar = "308187020100" + "301306072A8648CE3D020106082A8648CE3D030107" + "046D306B0201010420";

    /// <summary>
    /// The DER bytes before the point, in hexadecimal: the tag [1], and the start of a bit string with an uncompressed point.
    /// </summary>
    private const string BeforePoint = "A14403420004";

    private static Asn1Tag CurveTag => new(TagClass.ContextSpecific, 0, isConstructed: true);
    private static Asn1Tag PointTag => new(TagClass.ContextSpecific, 1, isConstructed: true);

    /// <summary>
    /// Writes a key as PKCS #8 PEM. All fields have fixed lengths, so the DER around the private number and the point is constant.
    /// </summary>
    internal static string Write(P256Key key)
    {
        var scalar = key.ExportScalar();
        Invariant.Check(scalar.Length == P256.CoordinateBytes);
        return PemEncoding.WriteString(
            Label,
            [.. Convert.FromHexString(BeforeScalar), .. scalar, .. Convert.FromHexString(BeforePoint), .. key.Point]
        );
    }

    /// <summary>
    /// Returns the private scalar, and the public point if the text has it uncompressed. PEM blocks that are not keys are skipped.
    /// </summary>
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
        var named = key.HasData && key.PeekTag() == CurveTag ? key.ReadSequence(CurveTag).ReadObjectIdentifier() : curve;
        if (named != P256.Oid || (curve ?? named) != named)
        {
            throw new FormatException(OtherCurve);
        }

        var point = key.HasData ? key.ReadSequence(PointTag).ReadBitString(out _) : null;
        return (scalar, point is [P256.Uncompressed, ..] ? point[1..] : null);
    }
}
