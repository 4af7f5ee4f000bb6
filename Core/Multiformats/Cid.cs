using System.Security.Cryptography;
using Org.BouncyCastle.Crypto.Digests;

namespace Wetware.Core.Multiformats;

/// <summary>
/// Identifies content: a CIDv1 (multiformats.io) of raw bytes or of a dag-pb block, as IPFS assigns it. The text form is
/// lower-case base32. The default value identifies no content.
/// </summary>
public readonly struct Cid : IEquatable<Cid>
{
    /// <summary>The length of the binary form: version, codec, and a multihash of 34 bytes.</summary>
    public const int Bytes = 4 + Multihash.Sha256Bytes;

    private const byte Version = 1;
    private const byte RawCodec = 0x55;
    private const byte TreeCodec = 0x70;
    private const char Base32Prefix = 'b';
    private const string Digits = "abcdefghijklmnopqrstuvwxyz234567";
    private const int BitsPerDigit = 5;

    private readonly byte[]? _bytes;

    private Cid(byte[] bytes)
    {
        Invariant.Check(bytes.Length == Bytes);
        _bytes = bytes;
    }

    /// <summary>Whether this is the default value.</summary>
    public bool IsNone => _bytes is null;

    /// <summary>The binary form; empty for the default value.</summary>
    public ReadOnlySpan<byte> Span => _bytes;

    /// <summary>Whether the content is a dag-pb block, which links to others, and not raw bytes.</summary>
    public bool IsTree => Span is [_, TreeCodec, ..];

    /// <summary>Computes the id of the given content.</summary>
    /// <param name="content">The content.</param>
    /// <param name="hash">The hash function.</param>
    /// <param name="isTree">Whether the content is a dag-pb block.</param>
    public static Cid Of(ReadOnlySpan<byte> content, ContentHash hash = ContentHash.Sha256, bool isTree = false) =>
        new([
            Version,
            isTree ? TreeCodec : RawCodec,
            (byte)hash,
            Multihash.Sha256Bytes,
            .. hash switch
            {
                ContentHash.Sha256 => SHA256.HashData(content),
                ContentHash.Blake3 => Blake3(content),
                _ => throw new ArgumentOutOfRangeException(nameof(hash)),
            },
        ]);

    /// <summary>Whether this is the id of the given content.</summary>
    public bool Identifies(ReadOnlySpan<byte> content) => Span is [_, _, var hash, ..] && this == Of(content, (ContentHash)hash, IsTree);

    /// <summary>Parses the binary form. Returns false for another version, codec or hash function.</summary>
    public static bool TryFromBytes(ReadOnlySpan<byte> bytes, out Cid cid)
    {
        var isValid =
            bytes.Length == Bytes
            && bytes is [Version, RawCodec or TreeCodec, Multihash.Sha256 or (byte)ContentHash.Blake3, Multihash.Sha256Bytes, ..];
        cid = isValid ? new Cid(bytes.ToArray()) : default;
        return isValid;
    }

    /// <summary>Parses the text form.</summary>
    public static bool TryParse(ReadOnlySpan<char> text, out Cid cid)
    {
        cid = default;
        if (text.Length != 1 + DigitCount || text[0] != Base32Prefix)
        {
            return false;
        }

        var bytes = new byte[Bytes];
        var (pending, bits, at) = (0, 0, 0);
        foreach (var digit in text[1..])
        {
            var value = Digits.IndexOf(digit, StringComparison.Ordinal);
            if (value < 0)
            {
                return false;
            }

            pending = (pending << BitsPerDigit) | value;
            bits += BitsPerDigit;
            if (bits >= 8)
            {
                bits -= 8;
                bytes[at++] = (byte)(pending >> bits);
                pending &= (1 << bits) - 1;
            }
        }

        return pending == 0 && TryFromBytes(bytes, out cid);
    }

    /// <inheritdoc/>
    public bool Equals(Cid other) => Span.SequenceEqual(other.Span);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => obj is Cid other && Equals(other);

    /// <inheritdoc/>
    public override int GetHashCode() => _bytes is null ? 0 : BitConverter.ToInt32(_bytes, Bytes - sizeof(int));

    /// <summary>
    /// The text, such as <c>bafkreihdwdcefgh4dqkjv67uzcmw7ojee6xedzdetojuzjevtenxquvyku</c>; empty for the default value.
    /// </summary>
    public override string ToString()
    {
        if (_bytes is null)
        {
            return string.Empty;
        }

        return string.Create(1 + DigitCount, _bytes, static (text, bytes) =>
        {
            text[0] = Base32Prefix;
            for (var i = 0; i < DigitCount; i++)
            {
                var bit = i * BitsPerDigit;
                var pair = (bytes[bit / 8] << 8) | ((bit / 8) + 1 < bytes.Length ? bytes[(bit / 8) + 1] : 0);
                text[i + 1] = Digits[(pair >> (16 - BitsPerDigit - (bit % 8))) & 31];
            }
        });
    }

    /// <summary>Whether both identify the same content.</summary>
    public static bool operator ==(Cid left, Cid right) => left.Equals(right);

    /// <summary>Whether they identify different content.</summary>
    public static bool operator !=(Cid left, Cid right) => !left.Equals(right);

    private static int DigitCount => ((Bytes * 8) + BitsPerDigit - 1) / BitsPerDigit;

    private static byte[] Blake3(ReadOnlySpan<byte> content)
    {
        var (hash, digest) = (new Blake3Digest(), new byte[Multihash.Sha256Bytes]);
        hash.BlockUpdate(content);
        hash.DoFinal(digest);
        return digest;
    }
}
