using System.Buffers.Binary;

namespace Wetware.Core;

/// <summary>
/// Corrects data whose checksum fails because of one flipped bit. With CRC-32C, each single-bit error changes the checksum differently from
/// all other errors of one or two bits. Random damage looks like one bit with a probability of (number of bits) / 2^32: about one in 8,000
/// for 64 KiB.
/// </summary>
internal static class BitCorrection
{
    private const uint Polynomial = 0x82F63B78;

    /// <param name="stored">
    /// The stored checksum in four bytes, little-endian, followed by the bytes that it covers. It is corrected in place.
    /// </param>
    /// <param name="seed">The value from which the checksum starts.</param>
    /// <returns>The position of the corrected byte; null if the checksum already matches, or if more than one bit is damaged.</returns>
    public static int? Correct(Span<byte> stored, uint seed)
    {
        var syndrome = BinaryPrimitives.ReadUInt32LittleEndian(stored) ^ Crc32C.Append(seed, stored[4..]);
        var found = uint.IsPow2(syndrome) ? (int)uint.TrailingZeroCount(syndrome) : -1;

        // Search from the last bit backwards for a bit whose flip explains the mismatch. Flipping the last bit changes the checksum by the
        // polynomial. For each earlier bit, that change goes through one more step of the CRC's division.
        var effect = Polynomial;
        for (var bit = (stored.Length * 8) - 1; bit >= 32 && found < 0 && syndrome != 0; bit--)
        {
            found = effect == syndrome ? bit : found;
            effect = (effect >> 1) ^ ((effect & 1) * Polynomial);
        }

        if (found < 0)
        {
            return null;
        }

        stored[found / 8] ^= (byte)(1 << (found % 8));
        return found / 8;
    }
}
