using System.Buffers.Binary;

namespace Wetware.Core;

/// <summary>
/// Corrects data whose checksum fails because of one bit. CRC-32C tells every single bit from all others and from all pairs. Random damage
/// looks like one bit with a probability of the number of bits in 2^32: about one in 8,000 for 64 KiB.
/// </summary>
internal static class BitCorrection
{
    private const uint Polynomial = 0x82F63B78;

    /// <param name="stored">The checksum, and the bytes that it covers.</param>
    /// <param name="seed">The value from which the checksum starts.</param>
    /// <returns>The position of the corrected byte; null if the data is sound, or has more damage.</returns>
    public static int? Correct(Span<byte> stored, uint seed)
    {
        var syndrome = BinaryPrimitives.ReadUInt32LittleEndian(stored) ^ Crc32C.Append(seed, stored[4..]);
        var found = uint.IsPow2(syndrome) ? (int)uint.TrailingZeroCount(syndrome) : -1;

        // The effect of a bit on the checksum is that of the next bit, after one more step of the division.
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
