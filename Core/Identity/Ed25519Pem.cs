using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;

namespace Wetware.Core.Identity;

/// <summary>An Ed25519 private key as PKCS#8 PEM (RFC 8410), as <c>openssl genpkey -algorithm ed25519</c> writes it.</summary>
internal static class Ed25519Pem
{
    private const string Label = "PRIVATE KEY";

    /// <summary>The DER bytes before the 32-byte seed, which are the same for every key.</summary>
    private static ReadOnlySpan<byte> Head =>
        [0x30, 0x2e, 0x02, 0x01, 0x00, 0x30, 0x05, 0x06, 0x03, 0x2b, 0x65, 0x70, 0x04, 0x22, 0x04, 0x20];

    internal static string Write(ReadOnlySpan<byte> seed)
    {
        Invariant.Check(seed.Length == Curves.Ed25519Bytes);
        return PemEncoding.WriteString(Label, [.. Head, .. seed]) + "\n";
    }

    /// <summary>Reads the seed of an Ed25519 private key from PEM text. Returns false for any other text.</summary>
    internal static bool TryRead(string pem, [NotNullWhen(true)] out byte[]? seed)
    {
        seed = null;
        if (!PemEncoding.TryFind(pem, out var fields) || !pem.AsSpan()[fields.Label].SequenceEqual(Label))
        {
            return false;
        }

        var bytes = new byte[fields.DecodedDataLength];
        if (
            !Convert.TryFromBase64Chars(pem.AsSpan()[fields.Base64Data], bytes, out var count)
            || count != Head.Length + Curves.Ed25519Bytes
            || !bytes.AsSpan().StartsWith(Head)
        )
        {
            return false;
        }

        seed = bytes[Head.Length..];
        return true;
    }
}
