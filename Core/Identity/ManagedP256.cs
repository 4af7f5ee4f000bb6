using System.Security.Cryptography;
using Org.BouncyCastle.Crypto.Agreement;
using Org.BouncyCastle.Crypto.Digests;
using Org.BouncyCastle.Crypto.EC;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Crypto.Signers;
using Org.BouncyCastle.Math;
using Org.BouncyCastle.Math.EC.Multiplier;
using Org.BouncyCastle.Security;
using Org.BouncyCastle.Utilities;

namespace Wetware.Core.Identity;

/// <summary>P-256 from BouncyCastle, whose code is only loaded when this provider is used.</summary>
internal sealed class ManagedP256 : P256Provider
{
    private readonly ECDomainParameters _domain = new(CustomNamedCurves.GetByName("secp256r1"));

    // The static constructor delays loading BouncyCastle. Without it, the runtime may create the instance as soon as it compiles a method
    // that mentions it.
    static ManagedP256() => Instance = new ManagedP256();

    private ManagedP256() { }

    public static P256Provider Instance { get; }

    public override CryptoProvider Kind => CryptoProvider.Managed;

    public override P256Key Create() =>
        Import(BigIntegers.CreateRandomInRange(BigInteger.One, _domain.N.Subtract(BigInteger.One), new SecureRandom()));

    public override P256Key Import(byte[] scalar) => Import(new BigInteger(1, scalar));

    public override P256Key ReadPem(string pem)
    {
        var (scalar, point) = P256Pem.Read(pem);
        var number = new BigInteger(1, scalar);
        var key = number.SignValue > 0 && number.CompareTo(_domain.N) < 0 ? Import(number) : null;
        return key is not null && (point is null || point.AsSpan().SequenceEqual(key.Point))
            ? key
            : throw new FormatException(P256Pem.NoKey);
    }

    public override bool Verify(ReadOnlySpan<byte> point, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature)
    {
        if (signature.Length > P256.SignatureBytesMax || PublicOf(point) is not { } key)
        {
            return false;
        }

        // The signer accepts only strict DER. For other bytes, it returns false instead of throwing.
        var signer = new DsaDigestSigner(new ECDsaSigner(), new Sha256Digest());
        signer.Init(forSigning: false, key);
        signer.BlockUpdate(message);
        return signer.VerifySignature(signature.ToArray());
    }

    private Key Import(BigInteger number) =>
        new(
            this,
            new ECPrivateKeyParameters(number, _domain),
            new FixedPointCombMultiplier().Multiply(_domain.G, number).GetEncoded(compressed: false)[1..]
        );

    /// <summary>Decodes a public key; null if the point is not on the curve.</summary>
    private ECPublicKeyParameters? PublicOf(ReadOnlySpan<byte> point)
    {
        try
        {
            byte[] encoded = [P256.Uncompressed, .. point];
            return new ECPublicKeyParameters(_domain.Curve.DecodePoint(encoded), _domain);
        }
        catch (ArgumentException)
        {
            return null;
        }
    }

    /// <summary>A private key in BouncyCastle's form. Safe for concurrent use.</summary>
    private sealed class Key(ManagedP256 provider, ECPrivateKeyParameters key, byte[] own) : P256Key
    {
        private ECPrivateKeyParameters? _key = key;

        public override P256Provider Provider => provider;

        public override byte[] Point => own;

        private ECPrivateKeyParameters Private => _key ?? throw new ObjectDisposedException(nameof(P256Key));

        public override byte[] ExportScalar() => BigIntegers.AsUnsignedByteArray(P256.CoordinateBytes, Private.D);

        public override P256Key Copy() => new Key(provider, Private, own);

        /// <summary>Signs deterministically: the nonce is derived from the key and the message (RFC 6979).</summary>
        public override byte[] Sign(ReadOnlySpan<byte> message)
        {
            var signer = new ECDsaSigner(new HMacDsaKCalculator(new Sha256Digest()));
            signer.Init(forSigning: true, Private);
            var pair = signer.GenerateSignature(SHA256.HashData(message));
            return StandardDsaEncoding.Instance.Encode(signer.Order, pair[0], pair[1]);
        }

        public override byte[]? Agree(ReadOnlySpan<byte> point)
        {
            var agreement = new ECDHBasicAgreement();
            agreement.Init(Private);
            return provider.PublicOf(point) is { } theirs
                ? BigIntegers.AsUnsignedByteArray(P256.CoordinateBytes, agreement.CalculateAgreement(theirs))
                : null;
        }

        public override void Dispose() => _key = null;
    }
}
