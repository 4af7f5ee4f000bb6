using Org.BouncyCastle.Asn1;
using Org.BouncyCastle.Asn1.Sec;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Crypto.Signers;
using Org.BouncyCastle.Math.EC.Rfc8032;

namespace Wetware.Core.Identity;

/// <summary>The two curves of libp2p that the base library does not have. Their code is only loaded when a key needs it.</summary>
internal static class Curves
{
    /// <summary>The length in bytes of an Ed25519 seed, and also of its public key.</summary>
    internal const int Ed25519Bytes = 32;

    /// <summary>The public key for an Ed25519 seed (RFC 8032).</summary>
    internal static byte[] PublicOfEd25519(ReadOnlySpan<byte> seed)
    {
        Invariant.Check(seed.Length == Ed25519Bytes);
        var key = new byte[Ed25519Bytes];
        Ed25519.GeneratePublicKey(seed, key);
        return key;
    }

    /// <summary>Signs a message with an Ed25519 seed.</summary>
    internal static byte[] SignEd25519(ReadOnlySpan<byte> seed, ReadOnlySpan<byte> message)
    {
        var signature = new byte[Ed25519.SignatureSize];
        Ed25519.Sign(seed, message, signature);
        return signature;
    }

    /// <summary>
    /// Verifies an Ed25519 signature. A key of small order is refused, because with such a key one signature can be valid for all messages.
    /// </summary>
    internal static bool VerifyEd25519(ReadOnlySpan<byte> key, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature) =>
        key.Length == Ed25519Bytes
        && signature.Length == Ed25519.SignatureSize
        && Ed25519.ValidatePublicKeyPartial(key)
        && Ed25519.Verify(signature, key, message);

    /// <summary>Verifies an ECDSA signature on secp256k1, in DER, of a message's SHA-256.</summary>
    internal static bool VerifySecp256k1(ReadOnlySpan<byte> key, ReadOnlySpan<byte> hash, ReadOnlySpan<byte> signature)
    {
        try
        {
            var curve = SecNamedCurves.GetByName("secp256k1");
            var domain = new ECDomainParameters(curve.Curve, curve.G, curve.N, curve.H);
            var signer = new ECDsaSigner();
            signer.Init(forSigning: false, new ECPublicKeyParameters(curve.Curve.DecodePoint(key.ToArray()), domain));
            var pair = Asn1Sequence.GetInstance(signature.ToArray());
            return pair.Count == 2
                && signer.VerifySignature(
                    hash.ToArray(),
                    DerInteger.GetInstance(pair[0]).PositiveValue,
                    DerInteger.GetInstance(pair[1]).PositiveValue
                );
        }
        catch (Exception failure) when (failure is ArgumentException or InvalidOperationException or IOException or FormatException)
        {
            // The key or the signature is malformed.
            return false;
        }
    }
}
