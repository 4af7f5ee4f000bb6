using System.Security.Cryptography;

namespace Wetware.Core.Identity;

/// <summary>
/// The code for the curve P-256 that both providers (the system's library and BouncyCastle) use. A public key has one accepted form: a
/// SubjectPublicKeyInfo with a named curve and an uncompressed point (RFC 5480). The header of this form is constant, so no other input
/// reaches a provider's parser.
/// </summary>
internal static class P256
{
    /// <summary>The object identifier of the curve.</summary>
    internal const string Oid = "1.2.840.10045.3.1.7";

    internal const int CoordinateBytes = 32;

    /// <summary>The longest signature in DER, in bytes.</summary>
    internal const int SignatureBytesMax = 72;

    /// <summary>The byte before the two coordinates of a point (SEC 1).</summary>
    internal const byte Uncompressed = 4;

    private static ReadOnlySpan<byte> Head =>
        [
            0x30,
            0x59,
            0x30,
            0x13,
            0x06,
            0x07,
            0x2a,
            0x86,
            0x48,
            0xce,
            0x3d,
            0x02,
            0x01,
            0x06,
            0x08,
            0x2a,
            0x86,
            0x48,
            0xce,
            0x3d,
            0x03,
            0x01,
            0x07,
            0x03,
            0x42,
            0x00,
            0x04,
        ];

    /// <summary>
    /// Returns the point of a SubjectPublicKeyInfo, or false if it has another form. It does not check that the point is on the curve.
    /// </summary>
    internal static bool TryParse(ReadOnlySpan<byte> info, out ReadOnlySpan<byte> point)
    {
        var isValid = info.Length == Head.Length + (2 * CoordinateBytes) && info.StartsWith(Head);
        point = isValid ? info[Head.Length..] : default;
        return isValid;
    }

    /// <summary>The SubjectPublicKeyInfo of a point.</summary>
    internal static byte[] InfoOf(ReadOnlySpan<byte> point) => [.. Head, .. point];

    /// <summary>Returns 32 random bytes: the SHA-256 of a newly generated private key.</summary>
    internal static byte[] NewSecret(P256Provider provider)
    {
        using var key = provider.Create();
        return SHA256.HashData(key.ExportScalar());
    }

    /// <summary>Derives a private key from a secret. The same secret and purpose always give the same key.</summary>
    internal static P256Key Derive(P256Provider provider, ReadOnlySpan<byte> secret, ReadOnlySpan<byte> purpose)
    {
        var number = new byte[CoordinateBytes];
        HKDF.DeriveKey(HashAlgorithmName.SHA256, secret, number, salt: [], info: purpose);
        // Clear the highest bit, so that the number is below the order of the curve.
        number[0] &= 0x7f;
        return provider.Import(number);
    }

    /// <summary>
    /// Derives a shared secret for a purpose from a private key and another party's public point, by ECDH and HKDF. Returns null if the
    /// point is invalid.
    /// </summary>
    internal static byte[]? Agree(P256Key key, ReadOnlySpan<byte> point, ReadOnlySpan<byte> purpose)
    {
        if (point.Length != 2 * CoordinateBytes || key.Agree(point) is not { } shared)
        {
            return null;
        }

        var secret = new byte[SHA256.HashSizeInBytes];
        HKDF.DeriveKey(HashAlgorithmName.SHA256, shared, secret, salt: [], info: purpose);
        CryptographicOperations.ZeroMemory(shared);
        return secret;
    }
}
