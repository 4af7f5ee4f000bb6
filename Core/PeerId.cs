using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using Wetware.Core.Multiformats;

namespace Wetware.Core;

/// <summary>
/// Identifies a peer: the multihash of its protobuf-encoded public key, as libp2p defines it (specs/peer-ids). Keys of at most 42 bytes
/// (Ed25519) are included unhashed, longer ones (ECDSA, RSA) as their SHA-256. The text form is base58btc. The bytes are stored inline, so
/// copies and comparisons do not allocate. The default value is <see cref="None"/>.
/// Invariant: the bytes past <see cref="Length"/> are zero.
/// </summary>
public readonly struct PeerId : IEquatable<PeerId>, IComparable<PeerId>, ISpanFormattable, IUtf8SpanFormattable
{
    /// <summary>The longest id in bytes: a header of 2 and a key of 42.</summary>
    public const int BytesMax = 44;

    /// <summary>The longest encoded key that an id contains unhashed, in bytes.</summary>
    internal const int InlineKeyBytesMax = 42;

    /// <summary>The longest text in ASCII digits.</summary>
    internal const int TextMax = (BytesMax * 138 / 100) + 1;

    private readonly Block _block;

    private PeerId(ReadOnlySpan<byte> multihash)
    {
        Invariant.Check(multihash.Length is > 0 and <= BytesMax);
        var block = default(Block);
        block[0] = (byte)multihash.Length;
        multihash.CopyTo(((Span<byte>)block)[1..]);
        _block = block;
    }

    /// <summary>The id of no peer.</summary>
    public static PeerId None => default;

    /// <summary>Whether this is <see cref="None"/>.</summary>
    public bool IsNone => _block[0] == 0;

    /// <summary>The length of the multihash in bytes; 0 for <see cref="None"/>.</summary>
    public int Length => _block[0];

    /// <summary>The multihash. The span points into this struct, so it is valid only as long as the variable that holds the id.</summary>
    [UnscopedRef]
    public ReadOnlySpan<byte> Bytes => ((ReadOnlySpan<byte>)_block).Slice(1, _block[0]);

    /// <summary>
    /// The last 64 bits of the id. For hashed keys they are uniformly distributed. Use them as a short name, not as proof of identity.
    /// </summary>
    internal ulong Tail
    {
        get
        {
            Span<byte> last = stackalloc byte[sizeof(ulong)];
            last.Clear();
            var bytes = Bytes;
            var count = Math.Min(bytes.Length, last.Length);
            bytes[^count..].CopyTo(last[^count..]);
            return BinaryPrimitives.ReadUInt64BigEndian(last);
        }
    }

    /// <summary>The id of the peer that has a public key.</summary>
    /// <param name="encodedKey">The key in libp2p's protobuf form.</param>
    public static PeerId FromPublicKey(ReadOnlySpan<byte> encodedKey)
    {
        Span<byte> multihash = stackalloc byte[BytesMax];
        if (encodedKey.Length <= InlineKeyBytesMax)
        {
            multihash[0] = Multihash.Identity;
            multihash[1] = (byte)encodedKey.Length;
            encodedKey.CopyTo(multihash[2..]);
            return new PeerId(multihash[..(2 + encodedKey.Length)]);
        }

        multihash[0] = Multihash.Sha256;
        multihash[1] = Multihash.Sha256Bytes;
        SHA256.HashData(encodedKey, multihash[2..]);
        return new PeerId(multihash[..(2 + Multihash.Sha256Bytes)]);
    }

    /// <summary>Parses the binary form. Returns false unless it is exactly one identity or SHA-256 multihash.</summary>
    public static bool TryFromBytes(ReadOnlySpan<byte> multihash, out PeerId id)
    {
        id = default;
        if (multihash.Length > BytesMax || !Multihash.TryParse(multihash, out _, out _))
        {
            return false;
        }

        id = new PeerId(multihash);
        return true;
    }

    /// <summary>Parses base58btc text. Returns false if it is not a peer id.</summary>
    public static bool TryParse(ReadOnlySpan<byte> text, out PeerId id)
    {
        id = default;
        Span<byte> multihash = stackalloc byte[BytesMax];
        return text.Length <= TextMax && Base58.TryDecode(text, multihash, out var written) && TryFromBytes(multihash[..written], out id);
    }

    /// <inheritdoc cref="TryParse(ReadOnlySpan{byte}, out PeerId)"/>
    public static bool TryParse(ReadOnlySpan<char> text, out PeerId id)
    {
        id = default;
        Span<byte> ascii = stackalloc byte[TextMax];
        return text.Length <= TextMax && Encoding.UTF8.TryGetBytes(text, ascii, out var written) && TryParse(ascii[..written], out id);
    }

    /// <summary>Parses base58btc text.</summary>
    /// <exception cref="FormatException">The text is not a peer id.</exception>
    public static PeerId Parse(string text) =>
        TryParse(text.AsSpan(), out var id) ? id : throw new FormatException($"'{text}' is not a peer id");

    /// <inheritdoc/>
    public bool Equals(PeerId other) => Equals(in other);

    /// <summary>Whether both identify the same peer.</summary>
    public bool Equals(in PeerId other) => ((ReadOnlySpan<byte>)_block).SequenceEqual(other._block);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => obj is PeerId other && Equals(in other);

    /// <inheritdoc/>
    public override int GetHashCode()
    {
        // For ids that are hashes, the last bytes are random enough. Bytes from the middle are mixed in to spread the ids that contain an
        // unhashed key.
        var middle = Unsafe.ReadUnaligned<ulong>(ref Unsafe.AsRef(in _block[16]));
        return (Tail ^ (middle * 0x9E3779B97F4A7C15)).GetHashCode();
    }

    /// <summary>Orders by the bytes of the multihash.</summary>
    public int CompareTo(PeerId other) => Bytes.SequenceCompareTo(other.Bytes);

    /// <summary>The base58btc text; empty for <see cref="None"/>.</summary>
    public override string ToString()
    {
        Span<byte> ascii = stackalloc byte[Base58.DigitsMax];
        return Encoding.ASCII.GetString(ascii[..Base58.Encode(Bytes, ascii)]);
    }

    /// <inheritdoc/>
    public string ToString(string? format, IFormatProvider? formatProvider) => ToString();

    /// <inheritdoc/>
    public bool TryFormat(Span<char> destination, out int charsWritten, ReadOnlySpan<char> format, IFormatProvider? provider)
    {
        Span<byte> ascii = stackalloc byte[Base58.DigitsMax];
        var length = Base58.Encode(Bytes, ascii);
        charsWritten = 0;
        return length <= destination.Length && Encoding.ASCII.TryGetChars(ascii[..length], destination, out charsWritten);
    }

    /// <inheritdoc/>
    public bool TryFormat(Span<byte> utf8Destination, out int bytesWritten, ReadOnlySpan<char> format, IFormatProvider? provider)
    {
        Span<byte> ascii = stackalloc byte[Base58.DigitsMax];
        var length = Base58.Encode(Bytes, ascii);
        var fits = ascii[..length].TryCopyTo(utf8Destination);
        bytesWritten = fits ? length : 0;
        return fits;
    }

    /// <summary>Whether both identify the same peer.</summary>
    public static bool operator ==(in PeerId left, in PeerId right) => left.Equals(in right);

    /// <summary>Whether the two name different peers.</summary>
    public static bool operator !=(in PeerId left, in PeerId right) => !left.Equals(in right);

    /// <summary>Orders by bytes.</summary>
    public static bool operator <(PeerId left, PeerId right) => left.CompareTo(right) < 0;

    /// <summary>Orders by bytes.</summary>
    public static bool operator >(PeerId left, PeerId right) => left.CompareTo(right) > 0;

    /// <summary>Orders by bytes.</summary>
    public static bool operator <=(PeerId left, PeerId right) => left.CompareTo(right) <= 0;

    /// <summary>Orders by bytes.</summary>
    public static bool operator >=(PeerId left, PeerId right) => left.CompareTo(right) >= 0;

    /// <summary>One byte of length, then the multihash.</summary>
    [InlineArray(48)]
    private struct Block
    {
        private byte _first;
    }
}
