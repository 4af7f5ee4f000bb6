using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;

namespace Wetware.Core.Identity;

/// <summary>A peer's public key in libp2p's protobuf form, and the peer id that is derived from it.</summary>
internal sealed class PublicKey : IEquatable<PublicKey>
{
    /// <summary>The longest encoded key in bytes. An RSA key of 4,096 bits takes about 560. Longer keys are rejected.</summary>
    public const int BytesMax = 1024;

    private const int KindField = 1;
    private const int DataField = 2;

    private readonly byte[] _encoded;
    private readonly byte[] _data;

    private PublicKey(KeyKind kind, byte[] data)
    {
        Kind = kind;
        _data = data;
        var output = new ArrayBufferWriter<byte>(data.Length + 8);
        Protobuf.WriteVarint(output, KindField, (ulong)kind);
        Protobuf.WriteBytes(output, DataField, data);
        _encoded = output.WrittenSpan.ToArray();
        Invariant.Check(_encoded.Length <= BytesMax);
        Peer = PeerId.FromPublicKey(_encoded);
    }

    /// <summary>The kind of the key.</summary>
    public KeyKind Kind { get; }

    /// <summary>The peer that has the key.</summary>
    public PeerId Peer { get; }

    /// <summary>The protobuf form.</summary>
    public ReadOnlySpan<byte> Encoded => _encoded;

    /// <summary>The key in the format of its kind. For ECDSA it is a SubjectPublicKeyInfo.</summary>
    public ReadOnlySpan<byte> Data => _data;

    /// <summary>Parses the protobuf form. Returns false unless it is one key in its deterministic encoding.</summary>
    public static bool TryParse(ReadOnlySpan<byte> encoded, [NotNullWhen(true)] out PublicKey? key)
    {
        key = null;
        var rest = encoded;
        if (
            encoded.Length > BytesMax
            || !Protobuf.TryReadField(ref rest, out var first, out var kind, out _)
            || first != KindField
            || !Protobuf.TryReadField(ref rest, out var second, out _, out var data)
            || second != DataField
            || data.Length == 0
            || kind > (ulong)KeyKind.Ecdsa
        )
        {
            return false;
        }

        // Accept only the canonical encoding, because another encoding of the same key would give it a second peer id.
        var candidate = new PublicKey((KeyKind)kind, data.ToArray());
        key = candidate.Encoded.SequenceEqual(encoded) ? candidate : null;
        return key is not null;
    }

    /// <summary>
    /// Verifies a signature of <paramref name="message"/>: ECDSA with SHA-256 in DER, or Ed25519. Returns false for RSA keys.
    /// </summary>
    public bool Verify(ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature) => Verify(message, signature, CryptoProvider.Auto);

    /// <inheritdoc/>
    public bool Equals(PublicKey? other) => other is not null && Encoded.SequenceEqual(other.Encoded);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as PublicKey);

    /// <inheritdoc/>
    public override int GetHashCode() => Peer.GetHashCode();

    internal static PublicKey FromEcdsa(P256Key key) => new(KeyKind.Ecdsa, P256.InfoOf(key.Point));

    internal static PublicKey FromEd25519(byte[] key) => new(KeyKind.Ed25519, key);

    internal bool Verify(ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature, CryptoProvider provider) =>
        Kind switch
        {
            KeyKind.Ed25519 => Curves.VerifyEd25519(_data, message, signature),
            KeyKind.Secp256k1 => Curves.VerifySecp256k1(_data, SHA256.HashData(message), signature),
            KeyKind.Ecdsa => P256.TryParse(_data, out var point) && P256Provider.For(provider).Verify(point, message, signature),
            _ => false,
        };
}
