namespace Wetware.Core.Identity;

/// <summary>
/// An ephemeral key pair on P-256 for key agreement, which exists only in memory. It gives forward secrecy: once two session keys are
/// disposed of, the secrets that they shared cannot be computed again, even with the identity keys of their owners. Not safe for concurrent
/// use.
/// </summary>
internal sealed class SessionKey : IDisposable
{
    /// <summary>The length of a public key in bytes: the two coordinates of its point.</summary>
    public const int PublicBytes = 64;

    private readonly P256Key _key;

    /// <summary>Creates a random key pair.</summary>
    public SessionKey()
        : this(CryptoProvider.Auto) { }

    internal SessionKey(CryptoProvider provider)
    {
        _key = P256Provider.For(provider).CreateForAgreement();
        Public = _key.Point;
    }

    /// <summary>The public key. Must not be changed.</summary>
    public byte[] Public { get; }

    /// <summary>Computes the secret shared with the owner of another session key; null if that is not a valid key.</summary>
    /// <param name="other">The public half of the other session key.</param>
    /// <param name="purpose">The purpose of the secret. Each purpose has an independent secret.</param>
    public byte[]? Agree(ReadOnlySpan<byte> other, ReadOnlySpan<byte> purpose) => P256.Agree(_key, other, purpose);

    /// <summary>Computes the secret shared with the owner of a peer's identity key; null if that is not a valid P-256 key.</summary>
    /// <param name="other">The peer's public identity key.</param>
    /// <param name="purpose">The purpose of the secret. Each purpose has an independent secret.</param>
    public byte[]? Agree(PublicKey other, ReadOnlySpan<byte> purpose)
    {
        ArgumentNullException.ThrowIfNull(other);
        return other.Kind == KeyKind.Ecdsa && P256.TryParse(other.Data, out var theirs) ? P256.Agree(_key, theirs, purpose) : null;
    }

    /// <inheritdoc/>
    public void Dispose() => _key.Dispose();
}
