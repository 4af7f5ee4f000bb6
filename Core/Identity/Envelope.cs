using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using Wetware.Core.Multiformats;

namespace Wetware.Core.Identity;

/// <summary>
/// A signed payload: libp2p's signed envelope (RFC 0002). The signature covers the domain, the payload type and the payload, each with its
/// length, so a signature for one purpose is invalid for another.
/// Invariant: the signature of an instance was verified.
/// </summary>
internal sealed class Envelope
{
    private const int KeyField = 1;
    private const int TypeField = 2;
    private const int PayloadField = 3;
    private const int SignatureField = 5;
    private const int CompanionField = 15;

    private readonly byte[] _payload;

    private Envelope(PublicKey signer, byte[] payload)
    {
        Signer = signer;
        _payload = payload;
    }

    /// <summary>The public key that signed the payload. The caller must check whether it trusts this key.</summary>
    public PublicKey Signer { get; }

    /// <summary>The signed payload.</summary>
    public ReadOnlyMemory<byte> Payload => _payload;

    /// <summary>Signs a payload and returns the envelope's bytes.</summary>
    /// <param name="key">The private key that signs.</param>
    /// <param name="domain">The purpose of the payload. Both sides know it, and the envelope does not contain it.</param>
    /// <param name="payloadType">The type of the payload.</param>
    /// <param name="payload">The payload.</param>
    public static byte[] Seal(PeerKey key, string domain, ReadOnlySpan<byte> payloadType, ReadOnlySpan<byte> payload)
    {
        var signature = key.Sign(Signed(domain, payloadType, payload));
        var output = new ArrayBufferWriter<byte>(key.Public.Encoded.Length + payload.Length + signature.Length + 32);
        Protobuf.WriteBytes(output, KeyField, key.Public.Encoded);
        Protobuf.WriteBytes(output, TypeField, payloadType);
        Protobuf.WriteBytes(output, PayloadField, payload);
        Protobuf.WriteBytes(output, SignatureField, signature);
        return output.WrittenSpan.ToArray();
    }

    /// <summary>
    /// Parses an envelope and verifies its signature. Returns false and the reason if the envelope is malformed, has another domain or
    /// payload type, or has an invalid signature.
    /// </summary>
    /// <param name="bytes">At most <see cref="IdentityLimits.EnvelopeBytesMax"/> bytes.</param>
    /// <param name="domain">The expected domain.</param>
    /// <param name="payloadType">The expected payload type.</param>
    /// <param name="envelope">The opened envelope.</param>
    /// <param name="fault">Why the envelope was rejected.</param>
    public static bool TryOpen(
        ReadOnlySpan<byte> bytes,
        string domain,
        ReadOnlySpan<byte> payloadType,
        [NotNullWhen(true)] out Envelope? envelope,
        out EnvelopeFault fault
    )
    {
        envelope = null;
        fault = EnvelopeFault.Malformed;
        if (
            bytes.Length > IdentityLimits.EnvelopeBytesMax
            || !TrySplit(bytes, out var encodedKey, out var type, out var payload, out var signature)
        )
        {
            return false;
        }

        if (!PublicKey.TryParse(encodedKey, out var key))
        {
            fault = EnvelopeFault.BadKey;
            return false;
        }

        if (!type.SequenceEqual(payloadType))
        {
            fault = EnvelopeFault.OtherPayload;
            return false;
        }

        if (!key.Verify(Signed(domain, payloadType, payload), signature))
        {
            fault = EnvelopeFault.BadSignature;
            return false;
        }

        fault = EnvelopeFault.None;
        envelope = new Envelope(key, payload.ToArray());
        return true;
    }

    /// <summary>
    /// Appends data to an envelope, for example a certificate. The signature does not cover the data, so the receiver must verify it
    /// separately. Protobuf readers that do not know the field skip it.
    /// </summary>
    public static byte[] Attach(ReadOnlySpan<byte> envelope, ReadOnlySpan<byte> companion)
    {
        var output = new ArrayBufferWriter<byte>(envelope.Length + companion.Length + 8);
        output.Write(envelope);
        Protobuf.WriteBytes(output, CompanionField, companion);
        return output.WrittenSpan.ToArray();
    }

    /// <summary>
    /// Returns the envelope without the data that <c>Attach</c> has appended. <c>companion</c> receives that data; it is empty if there is
    /// none.
    /// </summary>
    public static ReadOnlySpan<byte> Detach(ReadOnlySpan<byte> bytes, out ReadOnlySpan<byte> companion)
    {
        companion = default;
        for (var rest = bytes; rest.Length > 0; )
        {
            var before = rest.Length;
            if (!Protobuf.TryReadField(ref rest, out var field, out _, out var value))
            {
                break;
            }

            if (field == CompanionField && rest.Length == 0)
            {
                companion = value;
                return bytes[..^before];
            }
        }

        return bytes;
    }

    /// <summary>Parses an envelope without verifying its signature, for cheap tests before the verification.</summary>
    public static bool TrySplit(
        ReadOnlySpan<byte> bytes,
        out ReadOnlySpan<byte> key,
        out ReadOnlySpan<byte> type,
        out ReadOnlySpan<byte> payload,
        out ReadOnlySpan<byte> signature
    )
    {
        key = type = payload = signature = default;
        for (var rest = bytes; rest.Length > 0; )
        {
            if (!Protobuf.TryReadField(ref rest, out var field, out _, out var value))
            {
                return false;
            }

            switch (field)
            {
                case KeyField:
                    key = value;
                    break;
                case TypeField:
                    type = value;
                    break;
                case PayloadField:
                    payload = value;
                    break;
                case SignatureField:
                    signature = value;
                    break;
                default:
                    return false;
            }
        }

        return key.Length > 0 && signature.Length > 0;
    }

    /// <summary>The bytes that the signature covers.</summary>
    private static byte[] Signed(string domain, ReadOnlySpan<byte> payloadType, ReadOnlySpan<byte> payload)
    {
        var domainBytes = Encoding.UTF8.GetByteCount(domain);
        var length =
            Varint.Length((ulong)domainBytes)
            + domainBytes
            + Varint.Length((ulong)payloadType.Length)
            + payloadType.Length
            + Varint.Length((ulong)payload.Length)
            + payload.Length;
        var signed = new byte[length];
        var rest = signed.AsSpan();
        rest = rest[Varint.Write(rest, (ulong)domainBytes)..];
        rest = rest[Encoding.UTF8.GetBytes(domain, rest)..];
        rest = rest[Varint.Write(rest, (ulong)payloadType.Length)..];
        payloadType.CopyTo(rest);
        rest = rest[payloadType.Length..];
        rest = rest[Varint.Write(rest, (ulong)payload.Length)..];
        payload.CopyTo(rest);
        Invariant.Check(rest.Length == payload.Length);
        return signed;
    }
}
