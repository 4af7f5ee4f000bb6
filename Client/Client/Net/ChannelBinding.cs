using System.Security.Cryptography;

namespace Wetware.Client.Net;

/// <summary>
/// Identifies a connection on both ends: a hash of the certificates of both sides. Each side has proved in the handshake that it owns the
/// key of its certificate. A relay in between would need its own certificates, so its two connections would have different bindings (the
/// idea of tls-server-end-point, RFC 5929, for both sides). All zero without encryption.
/// </summary>
internal readonly struct ChannelBinding : IEquatable<ChannelBinding>
{
    public const int Size = SHA256.HashSizeInBytes;

    private readonly byte[]? _hash;

    private ChannelBinding(byte[] hash) => _hash = hash;

    /// <summary>The binding of a connection without encryption. It does not protect a login.</summary>
    public static ChannelBinding None => default;

    public ReadOnlySpan<byte> Bytes => _hash ?? Zero;

    private static ReadOnlySpan<byte> Zero => new byte[Size];

    /// <summary>The binding of a connection between the owners of two certificates in DER.</summary>
    public static ChannelBinding Of(ReadOnlySpan<byte> server, ReadOnlySpan<byte> client)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData("ww-channel-binding:"u8);
        hash.AppendData(SHA256.HashData(server));
        hash.AppendData(SHA256.HashData(client));
        return new ChannelBinding(hash.GetHashAndReset());
    }

    public bool Equals(ChannelBinding other) => Bytes.SequenceEqual(other.Bytes);

    public override bool Equals(object? obj) => obj is ChannelBinding other && Equals(other);

    public override int GetHashCode() => BitConverter.ToInt32(Bytes);
}
