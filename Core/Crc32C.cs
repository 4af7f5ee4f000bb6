using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Wetware.Core;

/// <summary>
/// CRC-32C (Castagnoli, RFC 3720 appendix B.4). It uses the processor's instruction if there is one. The check value of the nine bytes
/// "123456789" is 0xE3069283.
/// </summary>
internal static class Crc32C
{
    /// <summary>The checksum of no bytes, which is the initial value for <see cref="Append"/>.</summary>
    public const uint Empty = 0;

    /// <summary>
    /// The length of a lane: one of three adjacent blocks whose checksums are computed together and then combined. The CRC instruction
    /// takes three cycles, but a new one can start in each cycle.
    /// </summary>
    private const int LaneBytes = 512;

    /// <summary>
    /// A lookup table that advances a checksum over one lane of zeros, with one lookup for each of the checksum's four bytes. It is used to
    /// combine the lanes' checksums.
    /// </summary>
    private static readonly uint[] s_afterLane = MakeTable();

    /// <summary>The checksum of <paramref name="data"/>.</summary>
    public static uint Of(ReadOnlySpan<byte> data) => Append(Empty, data);

    /// <summary>The checksum of everything that <paramref name="crc"/> covers followed by <paramref name="data"/>.</summary>
    public static uint Append(uint crc, ReadOnlySpan<byte> data)
    {
        crc = ~crc;
        ref var start = ref MemoryMarshal.GetReference(data);
        var offset = 0;
        for (; data.Length - offset >= 3 * LaneBytes; offset += 2 * LaneBytes)
        {
            var (second, third) = (0u, 0u);
            for (var end = offset + LaneBytes; offset < end; offset += sizeof(ulong))
            {
                ref var at = ref Unsafe.Add(ref start, offset);
                crc = BitOperations.Crc32C(crc, Unsafe.ReadUnaligned<ulong>(ref at));
                second = BitOperations.Crc32C(second, Unsafe.ReadUnaligned<ulong>(ref Unsafe.Add(ref at, LaneBytes)));
                third = BitOperations.Crc32C(third, Unsafe.ReadUnaligned<ulong>(ref Unsafe.Add(ref at, 2 * LaneBytes)));
            }

            crc = PassLane(PassLane(crc) ^ second) ^ third;
        }

        for (; data.Length - offset >= sizeof(ulong); offset += sizeof(ulong))
        {
            crc = BitOperations.Crc32C(crc, Unsafe.ReadUnaligned<ulong>(ref Unsafe.Add(ref start, offset)));
        }

        for (; offset < data.Length; offset++)
        {
            crc = BitOperations.Crc32C(crc, Unsafe.Add(ref start, offset));
        }

        return ~crc;
    }

    /// <summary>The checksum of two concatenated sequences of bytes, computed from their separate checksums.</summary>
    /// <param name="first">The checksum of the first sequence.</param>
    /// <param name="second">The checksum of the second one.</param>
    /// <param name="secondBytes">The length of the second sequence, in bytes.</param>
    public static uint Combine(uint first, uint second, long secondBytes)
    {
        Invariant.Check(secondBytes >= 0);
        // Each further byte multiplies the first checksum by x^8. The highest bit stands for x^0.
        for (var power = 1u << 23; secondBytes > 0; secondBytes >>= 1, power = Multiply(power, power))
        {
            first = (secondBytes & 1) == 0 ? first : Multiply(first, power);
        }

        return first ^ second;
    }

    /// <summary>Multiplies two polynomials modulo the CRC-32C polynomial.</summary>
    private static uint Multiply(uint left, uint right)
    {
        const uint polynomial = 0x82F6_3B78;
        var product = 0u;
        for (; left != 0; left <<= 1)
        {
            product ^= (left >> 31) * right;
            right = (right >> 1) ^ ((right & 1) * polynomial);
        }

        return product;
    }

    private static uint PassLane(uint crc) =>
        s_afterLane[(byte)crc]
        ^ s_afterLane[256 + (byte)(crc >> 8)]
        ^ s_afterLane[512 + (byte)(crc >> 16)]
        ^ s_afterLane[768 + (crc >> 24)];

    private static uint[] MakeTable()
    {
        var (table, factor) = (new uint[4 * 256], Combine(1u << 31, 0, LaneBytes));
        for (var i = 0; i < table.Length; i++)
        {
            table[i] = Multiply((uint)(i % 256) << (i / 256 * 8), factor);
        }

        return table;
    }
}
