using System.Buffers.Binary;
using Wetware.Core;

namespace Wetware.Queue.Frontier;

/// <summary>
/// Compresses the blocks of a <see cref="PackedList"/> by LZ77. Replicas compare their blocks, so the output must never change, and no
/// compression library promises that. A compressed block starts with the complement of its full length, which no plain block does. Steps
/// follow, each with a count of literal bytes, those bytes, the length of a match, and its distance.
/// </summary>
internal sealed class BlockCodec
{
    private const int RepeatMin = 6;
    private const int StepBytes = 4;
    private const int TableLog = 11;

    private byte[] _packed = [];
    private byte[] _plain = [];

    /// <summary>
    /// Returns the compressed block, or the original if it is too large to compress or would not shrink. Valid until the next call.
    /// </summary>
    public ReadOnlySpan<byte> Compress(ReadOnlySpan<byte> block)
    {
        if (block.Length is > ushort.MaxValue or < sizeof(ulong))
        {
            return block;
        }

        _packed = _packed.Length < 2 * block.Length ? new byte[4 * block.Length] : _packed;
        BinaryPrimitives.WriteInt32LittleEndian(_packed, ~block.Length);
        Span<ushort> seen = stackalloc ushort[1 << TableLog];
        seen.Clear();
        var (written, done) = (sizeof(int), 0);
        for (var at = 1; at <= block.Length - sizeof(ulong); at++)
        {
            var start = BinaryPrimitives.ReadUInt64LittleEndian(block[at..]) << (8 * (sizeof(ulong) - RepeatMin));
            ref var last = ref seen[(int)((start * 0x9E37_79B9_7F4A_7C15) >> (64 - TableLog))];
            (var from, last) = (last, (ushort)at);
            var length = Math.Min(block[at..].CommonPrefixLength(block[from..]), byte.MaxValue);
            if (length >= RepeatMin)
            {
                written = WriteSteps(written, block[done..at], length, at - from);
                done = at + length;
                at = done - 1;
            }
        }

        written = WriteSteps(written, block[done..], 0, 0);
        return written < block.Length ? _packed.AsSpan(0, written) : block;
    }

    /// <summary>Returns the plain form of a block. Valid until the next call.</summary>
    /// <exception cref="IOException">The block is damaged.</exception>
    public ReadOnlySpan<byte> Expand(ReadOnlySpan<byte> block)
    {
        if (!BinaryPrimitives.TryReadInt32LittleEndian(block, out var first) || first >= 0)
        {
            return block;
        }

        Require(~first <= ushort.MaxValue);
        _plain = _plain.Length < ~first ? new byte[2 * ~first] : _plain;
        var plain = _plain.AsSpan(0, ~first);
        var at = 0;
        for (block = block[sizeof(int)..]; !block.IsEmpty; block = block[(block[0] + StepBytes)..])
        {
            int count = block[0];
            Require(count + StepBytes <= block.Length);
            var (length, distance) = (block[count + 1], BinaryPrimitives.ReadUInt16LittleEndian(block[(count + 2)..]));
            Require(at + count + length <= plain.Length && distance <= at + count && (distance > 0 || length == 0));
            block.Slice(1, count).CopyTo(plain[at..]);
            at += count;

            // A match can overlap the bytes that it produces, so it is copied in pieces.
            for (var (from, end) = (at - distance, at + length); at < end; at += count)
            {
                count = Math.Min(at - from, end - at);
                plain.Slice(from, count).CopyTo(plain[at..]);
            }
        }

        Require(at == plain.Length);
        return plain;
    }

    private static void Require(bool condition)
    {
        if (!condition)
        {
            throw new IOException("a block of queued messages is damaged");
        }
    }

    private int WriteSteps(int at, ReadOnlySpan<byte> bytes, int length, int distance)
    {
        for (; bytes.Length > byte.MaxValue; bytes = bytes[byte.MaxValue..])
        {
            at = WriteSteps(at, bytes[..byte.MaxValue], 0, 0);
        }

        Invariant.Check(length <= byte.MaxValue && distance <= ushort.MaxValue);
        var step = _packed.AsSpan(at, bytes.Length + StepBytes);
        (step[0], step[^3]) = ((byte)bytes.Length, (byte)length);
        bytes.CopyTo(step[1..]);
        BinaryPrimitives.WriteUInt16LittleEndian(step[^2..], (ushort)distance);
        return at + step.Length;
    }
}
