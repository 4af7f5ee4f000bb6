using System.Security.Cryptography;

namespace Wetware.Core.Identity;

/// <summary>
/// The private key of a peer: ECDSA on P-256, or Ed25519. Its text form is PKCS#8 PEM. Not safe for concurrent use.
/// </summary>
public sealed class PeerKey : IDisposable
{
    private const int SignatureBytesMax = 72;

    /// <summary>An ECDSA key, or for Ed25519 the key on P-256 that follows from it. That one only agrees on secrets.</summary>
    private readonly ECDsa _key;

    /// <summary>The Ed25519 key; null for ECDSA.</summary>
    private readonly byte[]? _seed;
    private readonly Membership _membership;

    private PeerKey(ECDsa key, byte[]? seed, Membership membership)
    {
        (_key, _seed, _membership) = (key, seed, membership);
        Public = seed is null ? PublicKey.FromEcdsa(key) : PublicKey.FromEd25519(Curves.PublicOfEd25519(seed));
    }

    /// <summary>The public key.</summary>
    public PublicKey Public { get; }

    /// <summary>The peer that has this key.</summary>
    public PeerId Peer => Public.Peer;

    /// <summary>
    /// The <see cref="MembershipCertificate"/> that this peer presents, as bytes; empty if it has none. All copies of the key have the
    /// same. It can be replaced while the key is in use.
    /// </summary>
    public ReadOnlyMemory<byte> Certificate
    {
        get => _membership.Certificate;
        set => _membership.Certificate = value.ToArray();
    }

    /// <summary>
    /// The public key on P-256 with which others agree on a secret with this peer, as the coordinates of its point; empty if that is the
    /// peer's own key.
    /// </summary>
    public ReadOnlyMemory<byte> Exchange => _seed is null ? default : P256.PointOf(_key);

    /// <summary>Makes a new random key.</summary>
    /// <param name="kind">ECDSA or Ed25519.</param>
    /// <exception cref="ArgumentOutOfRangeException">The kind is another one.</exception>
    public static PeerKey Create(KeyKind kind = KeyKind.Ecdsa) =>
        kind switch
        {
            KeyKind.Ecdsa => new(ECDsa.Create(ECCurve.NamedCurves.nistP256), null, new Membership()),
            KeyKind.Ed25519 => FromSeed(P256.NewSecret(), new Membership()),
            _ => throw new ArgumentOutOfRangeException(nameof(kind), kind, "a new key is Ecdsa or Ed25519"),
        };

    /// <summary>Parses a key from PEM text.</summary>
    /// <exception cref="FormatException">The text is not an unencrypted P-256 or Ed25519 private key.</exception>
    public static PeerKey FromPem(string pem) => FromPem(pem, default);

    /// <summary>Parses a key from PEM text, and adds its membership certificate.</summary>
    /// <param name="pem">The key.</param>
    /// <param name="certificate">See <see cref="Certificate"/>.</param>
    /// <exception cref="FormatException">The text is not an unencrypted P-256 or Ed25519 private key.</exception>
    public static PeerKey FromPem(string pem, ReadOnlyMemory<byte> certificate)
    {
        ArgumentNullException.ThrowIfNull(pem);
        var membership = new Membership { Certificate = certificate.ToArray() };
        return Ed25519Pem.TryRead(pem, out var seed) ? FromSeed(seed, membership) : new PeerKey(ReadEcdsa(pem), null, membership);
    }

    /// <summary>Makes a copy for another thread. The caller must dispose it.</summary>
    public PeerKey Copy()
    {
        if (_seed is not null)
        {
            return FromSeed(_seed, _membership);
        }

        return new PeerKey(ECDsa.Create(_key.ExportParameters(includePrivateParameters: true)), null, _membership);
    }

    /// <summary>The key as PKCS#8 PEM text. Keep it secret: its owner can act as this peer.</summary>
    public string ToPem() => _seed is null ? _key.ExportPkcs8PrivateKeyPem() : Ed25519Pem.Write(_seed);

    /// <summary>
    /// Signs <paramref name="message"/>, in at most 72 bytes: ECDSA over its SHA-256, in DER, or Ed25519 (RFC 8032).
    /// </summary>
    public byte[] Sign(ReadOnlySpan<byte> message)
    {
        var signature = _seed is null
            ? _key.SignData(message, HashAlgorithmName.SHA256, DSASignatureFormat.Rfc3279DerSequence)
            : Curves.SignEd25519(_seed, message);
        Invariant.Check(signature.Length <= SignatureBytesMax);
        return signature;
    }

    /// <summary>Computes the secret shared with the owner of a <see cref="SessionKey"/>; null if that is not a valid key.</summary>
    /// <param name="session">The public session key.</param>
    /// <param name="purpose">The purpose of the secret. Each purpose has an independent secret.</param>
    public byte[]? Agree(ReadOnlySpan<byte> session, ReadOnlySpan<byte> purpose)
    {
        if (!SessionKey.TryParse(session, out var theirs))
        {
            return null;
        }

        using var mine = ECDiffieHellman.Create(_key.ExportParameters(includePrivateParameters: true));
        return SessionKey.Agree(mine, theirs, purpose);
    }

    /// <inheritdoc/>
    public void Dispose() => _key.Dispose();

    private static PeerKey FromSeed(byte[] seed, Membership membership) => new(P256.Derive(seed, "ww-exchange"u8), seed, membership);

    private static ECDsa ReadEcdsa(string pem)
    {
        var key = ECDsa.Create();
        try
        {
            key.ImportFromPem(pem);
            // The import also accepts a public key. The export of the private key fails for it.
            if (key.ExportParameters(includePrivateParameters: true).Curve.Oid.Value == P256.Oid)
            {
                return key;
            }
        }
        catch (Exception failure) when (failure is CryptographicException or ArgumentException)
        {
            key.Dispose();
            throw new FormatException("not an unencrypted PEM private key", failure);
        }

        key.Dispose();
        throw new FormatException("the private key is neither on the curve P-256 nor Ed25519");
    }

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
