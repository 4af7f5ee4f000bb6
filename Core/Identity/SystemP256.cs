using System.Security.Cryptography;

namespace Wetware.Core.Identity;

/// <summary>P-256 from the operating system's library.</summary>
internal sealed class SystemP256 : P256Provider
{
    private SystemP256() { }

    public static P256Provider Instance { get; } = new SystemP256();

    public override CryptoProvider Kind => CryptoProvider.System;

    /// <summary>Whether the import of a point failed because it is off the curve. Windows reports that as an unsupported curve.</summary>
    public static bool IsBadPoint(Exception failure) => failure is CryptographicException or PlatformNotSupportedException;

    public override P256Key Create() => new Key(ECDsa.Create(ECCurve.NamedCurves.nistP256));

    public override P256Key CreateForAgreement() => new Key(ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256));

    public override P256Key Import(byte[] scalar) =>
        new Key(ECDsa.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, D = scalar }));

    public override P256Key ReadPem(string pem)
    {
        var key = ECDsa.Create();
        try
        {
            key.ImportFromPem(pem);
            // The import also accepts a public key. Exporting the private parameters throws for such a key, which rejects it.
            if (key.ExportParameters(includePrivateParameters: true).Curve.Oid?.Value == P256.Oid)
            {
                return new Key(key);
            }
        }
        catch (Exception failure) when (IsBadPoint(failure) || failure is ArgumentException)
        {
            key.Dispose();
            throw new FormatException(P256Pem.NoKey, failure);
        }

        key.Dispose();
        throw new FormatException(P256Pem.OtherCurve);
    }

    public override bool Verify(ReadOnlySpan<byte> point, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature)
    {
        try
        {
            using var key = ECDsa.Create(ParametersOf(point));
            return key.VerifyData(message, signature, HashAlgorithmName.SHA256, DSASignatureFormat.Rfc3279DerSequence);
        }
        catch (Exception failure) when (IsBadPoint(failure))
        {
            return false;
        }
    }

    private static ECParameters ParametersOf(ReadOnlySpan<byte> point) =>
        new()
        {
            Curve = ECCurve.NamedCurves.nistP256,
            Q = new ECPoint { X = point[..P256.CoordinateBytes].ToArray(), Y = point[P256.CoordinateBytes..].ToArray() },
        };

    /// <param name="key">The base library's ECDSA or ECDH key, which this object disposes of. Only an ECDSA key can sign.</param>
    internal sealed class Key(ECAlgorithm key) : P256Key
    {
        public override P256Provider Provider => Instance;

        public override byte[] Point => field ??= PointOf(key.ExportParameters(includePrivateParameters: false).Q);

        /// <summary>The key as the system's TLS needs it.</summary>
        public ECDsa Signer => (ECDsa)key;

        public override byte[] ExportScalar() => key.ExportParameters(includePrivateParameters: true).D!;

        public override P256Key Copy() => new Key(ECDsa.Create(key.ExportParameters(includePrivateParameters: true)));

        public override byte[] Sign(ReadOnlySpan<byte> message) =>
            Signer.SignData(message, HashAlgorithmName.SHA256, DSASignatureFormat.Rfc3279DerSequence);

        public override byte[]? Agree(ReadOnlySpan<byte> point)
        {
            using var converted = key is ECDsa ? ECDiffieHellman.Create(key.ExportParameters(includePrivateParameters: true)) : null;
            try
            {
                using var theirs = ECDiffieHellman.Create(ParametersOf(point));
                using var theirsPublic = theirs.PublicKey;
                return (converted ?? (ECDiffieHellman)key).DeriveRawSecretAgreement(theirsPublic);
            }
            catch (Exception failure) when (IsBadPoint(failure))
            {
                return null;
            }
        }

        public override void Dispose() => key.Dispose();

        private static byte[] PointOf(ECPoint point)
        {
            Invariant.Check(point.X?.Length == P256.CoordinateBytes && point.Y?.Length == P256.CoordinateBytes);
            return [.. point.X, .. point.Y];
        }
    }
}
