using System.Buffers;
using System.Buffers.Binary;
using System.Security.Cryptography;
using Wetware.Core;

namespace Wetware.Membership.Gossip.Wire;

/// <summary>
/// One peer's state for encrypted frames (gossip packets) to and from another: the secret derived from one key of each peer, and the replay
/// window. Owns its cipher.
/// </summary>
/// <param name="theirs">The other peer's session key; empty if its identity key was used.</param>
/// <param name="secret">The shared secret of 32 bytes, which is the AES-GCM key.</param>
internal sealed class SecurityAssociation(byte[] theirs, byte[] secret) : IDisposable
{
    private readonly AesGcm _cipher = new(secret, FrameSeal.TagBytes);
    private ReplayWindow _came;

    internal ReadOnlySpan<byte> Theirs => theirs;

    /// <summary>Whether a received frame was decrypted with this secret, which proves that the other peer has the secret too.</summary>
    internal bool IsMutual { get; set; }

    /// <summary>Encrypts a frame, and appends it and its authentication tag to the header in <c>output</c>.</summary>
    /// <param name="number">The frame's number, a part of the nonce. This peer must never repeat it with the same secret.</param>
    /// <param name="isUpper">
    /// Whether the sender has the higher id of the two peers, by the last 64 bits. It is part of the nonce, so the two directions never use
    /// the same nonce.
    /// </param>
    /// <param name="plain">The frame.</param>
    /// <param name="output">Must already contain the header, which is authenticated but not encrypted.</param>
    internal void Seal(ulong number, bool isUpper, ReadOnlySpan<byte> plain, ArrayBufferWriter<byte> output)
    {
        Span<byte> nonce = stackalloc byte[12];
        Fill(nonce, number, isUpper);
        var header = output.WrittenSpan;
        var sealedBytes = output.GetSpan(plain.Length + FrameSeal.TagBytes);
        _cipher.Encrypt(nonce, plain, sealedBytes[..plain.Length], sealedBytes.Slice(plain.Length, FrameSeal.TagBytes), header);
        output.Advance(plain.Length + FrameSeal.TagBytes);
    }

    /// <summary>Decrypts a frame. Returns false if authentication fails.</summary>
    internal bool TryOpen(in SealHeader header, bool isUpper, ReadOnlySpan<byte> bytes, Span<byte> plain)
    {
        Span<byte> nonce = stackalloc byte[12];
        Fill(nonce, header.Number, isUpper);
        try
        {
            _cipher.Decrypt(nonce, bytes[header.Length..^FrameSeal.TagBytes], bytes[^FrameSeal.TagBytes..], plain, bytes[..header.Length]);
        }
        catch (AuthenticationTagMismatchException)
        {
            return false;
        }

        return IsMutual = true;
    }

    internal bool TryTake(ulong number) => _came.TryTake(number);

    public void Dispose() => _cipher.Dispose();

    private static void Fill(Span<byte> nonce, ulong number, bool isUpper)
    {
        Invariant.Check(number > 0 && nonce.Length == 12);
        BinaryPrimitives.WriteUInt64LittleEndian(nonce, number);
        BinaryPrimitives.WriteUInt32LittleEndian(nonce[sizeof(ulong)..], isUpper ? 1u : 0);
    }
}
