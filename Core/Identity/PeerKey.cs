namespace Wetware.Core.Identity;

/// <summary>
/// The private key of a peer: ECDSA on P-256, or Ed25519. Its text form is PKCS#8 PEM. Not safe for concurrent use.
/// </summary>
public sealed class PeerKey : IDisposable
{
    /// <summary>
    /// The peer's ECDSA key. For an Ed25519 peer, it is a P-256 key derived from the seed, which is only used for key agreement.
    /// </summary>
    private readonly P256Key _key;

    /// <summary>The seed (the private key) of an Ed25519 peer; null for an ECDSA peer.</summary>
    private readonly byte[]? _seed;
    private readonly Membership _membership;

    private PeerKey(P256Key key, byte[]? seed, Membership membership)
    {
        // Check the package versions here, because every node and client loads a key when it starts. That includes nodes and clients of
        // releases up to 0.6.3, which have no check of their own.
        PackageVersions.RequireSame();
        (_key, _seed, _membership) = (key, seed, membership);
        Public = seed is null ? PublicKey.FromEcdsa(key) : PublicKey.FromEd25519(Curves.PublicOfEd25519(seed));
    }

    /// <summary>The public key.</summary>
    internal PublicKey Public { get; }

    /// <summary>The peer that has this key.</summary>
    public PeerId Peer => Public.Peer;

    /// <summary>
    /// The <see cref="MembershipCertificate"/> that this peer presents, as bytes; empty if it has none. All copies of the key share it. It
    /// can be replaced while the key is in use.
    /// </summary>
    public ReadOnlyMemory<byte> Certificate
    {
        get => _membership.Certificate;
        set => _membership.Certificate = value.ToArray();
    }

    /// <summary>
    /// The public P-256 key that others use for key agreement with this peer, as the coordinates of its point. It is empty for an ECDSA
    /// peer, whose identity key serves that purpose.
    /// </summary>
    internal ReadOnlyMemory<byte> Exchange => _seed is null ? default : _key.Point;

    /// <summary>The provider of this key, and of the session keys and TLS connections that are made for it.</summary>
    internal CryptoProvider Provider => _key.Provider.Kind;

    /// <summary>Makes a new random key.</summary>
    /// <param name="kind">ECDSA or Ed25519.</param>
    /// <exception cref="ArgumentOutOfRangeException">The kind is neither ECDSA nor Ed25519.</exception>
    public static PeerKey Create(KeyKind kind = KeyKind.Ecdsa) => Create(kind, CryptoProvider.Auto);

    /// <summary>Parses a key from PEM text.</summary>
    /// <exception cref="FormatException">The text is not an unencrypted P-256 or Ed25519 private key.</exception>
    public static PeerKey FromPem(string pem) => FromPem(pem, default);

    /// <summary>Parses a key from PEM text, and adds its membership certificate.</summary>
    /// <param name="pem">The private key as PEM text.</param>
    /// <param name="certificate">See <see cref="Certificate"/>.</param>
    /// <exception cref="FormatException">The text is not an unencrypted P-256 or Ed25519 private key.</exception>
    public static PeerKey FromPem(string pem, ReadOnlyMemory<byte> certificate) => FromPem(pem, certificate, CryptoProvider.Auto);

    /// <summary>Makes a copy for another thread. The caller must dispose it.</summary>
    internal PeerKey Copy() => new(_key.Copy(), _seed, _membership);

    /// <summary>The key as PKCS#8 PEM text. Keep it secret: anyone who has it can act as this peer.</summary>
    public string ToPem() => _seed is null ? P256Pem.Write(_key) : Ed25519Pem.Write(_seed);

    /// <summary>
    /// Signs <paramref name="message"/>, in at most 72 bytes: ECDSA over its SHA-256, in DER, or Ed25519 (RFC 8032).
    /// </summary>
    internal byte[] Sign(ReadOnlySpan<byte> message)
    {
        var signature = _seed is null ? _key.Sign(message) : Curves.SignEd25519(_seed, message);
        Invariant.Check(signature.Length <= P256.SignatureBytesMax);
        return signature;
    }

    /// <summary>Computes the secret shared with the owner of a <see cref="SessionKey"/>; null if that is not a valid key.</summary>
    /// <param name="session">The public half of the other party's session key.</param>
    /// <param name="purpose">The purpose of the secret. Each purpose has an independent secret.</param>
    internal byte[]? Agree(ReadOnlySpan<byte> session, ReadOnlySpan<byte> purpose) => P256.Agree(_key, session, purpose);

    /// <inheritdoc/>
    public void Dispose() => _key.Dispose();

    internal static PeerKey Create(KeyKind kind, CryptoProvider option)
    {
        var provider = P256Provider.For(option);
        return kind switch
        {
            KeyKind.Ecdsa => new(provider.Create(), null, new Membership()),
            KeyKind.Ed25519 => FromSeed(provider, P256.NewSecret(provider), new Membership()),
            _ => throw new ArgumentOutOfRangeException(nameof(kind), kind, "a new key is Ecdsa or Ed25519"),
        };
    }

    internal static PeerKey FromPem(string pem, ReadOnlyMemory<byte> certificate, CryptoProvider option)
    {
        ArgumentNullException.ThrowIfNull(pem);
        var (provider, membership) = (P256Provider.For(option), new Membership { Certificate = certificate.ToArray() });
        return Ed25519Pem.TryRead(pem, out var seed) ? FromSeed(provider, seed, membership) : new(provider.ReadPem(pem), null, membership);
    }

    /// <summary>Derives an ECDSA key. The same secret and purpose always give the same key.</summary>
    internal static PeerKey Derive(ReadOnlySpan<byte> secret, ReadOnlySpan<byte> purpose, CryptoProvider option) =>
        new(P256.Derive(P256Provider.For(option), secret, purpose), null, new Membership());

    private static PeerKey FromSeed(P256Provider provider, byte[] seed, Membership membership) =>
        new(P256.Derive(provider, seed, "ww-exchange"u8), seed, membership);

    /// <summary>The certificate that all copies of a key share.</summary>
    private sealed class Membership
    {
        private byte[] _certificate = [];

        public byte[] Certificate
        {
            get => Volatile.Read(ref _certificate);
            set => Volatile.Write(ref _certificate, value);
        }
    }
}
