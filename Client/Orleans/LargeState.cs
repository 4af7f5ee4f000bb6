using System.Buffers.Binary;
using System.IO.Compression;
using Wetware.Protocol.Queues;

namespace Wetware.Orleans;

/// <summary>
/// A grain state that is too large for the value of one key, such as the subscriptions of a stream. It is compressed with Brotli, and cut
/// into parts. The state's own key holds a 16-byte marker, the uncompressed size, the number of further parts, and the first part. The two
/// numbers are little-endian and have 32 bits. Part N is in the key with "/N" appended. This is a stored format.
/// </summary>
internal static class LargeState
{
    /// <summary>The maximum size of a serialized state in bytes. Each write and read holds the whole state in memory.</summary>
    public const int BytesMax = 64 << 20;

    /// <summary>The most parts of a state. They must all fit into one transaction.</summary>
    public const int PartsMax = 16;

    private const int HeadBytes = 24;
    private const int Quality = 2;
    private const int Window = 22;

    /// <summary>
    /// The marker at the start of a large state. No text starts like this, and the output of another serializer does so only with a chance
    /// of 2^-128.
    /// </summary>
    private static ReadOnlySpan<byte> Mark =>
        [0xff, 0x57, 0x57, 0x4c, 0x9d, 0x31, 0xc6, 0x0b, 0x72, 0xe8, 0x5a, 0x14, 0xaf, 0x83, 0x3e, 0x01];

    /// <summary>Splits a state into the values to store; null if it is too large.</summary>
    public static ReadOnlyMemory<byte>[]? Split(ReadOnlyMemory<byte> state)
    {
        if (state.Length <= QueueLimits.ValueBytesMax && !state.Span.StartsWith(Mark))
        {
            return [state];
        }

        if (state.Length > BytesMax)
        {
            return null;
        }

        var stored = new byte[
            Math.Min(PartsMax * QueueLimits.ValueBytesMax, HeadBytes + BrotliEncoder.GetMaxCompressedLength(state.Length))
        ];
        if (!BrotliEncoder.TryCompress(state.Span, stored.AsSpan(HeadBytes), out var compressed, Quality, Window))
        {
            return null;
        }

        var length = HeadBytes + compressed;
        var further = (length - 1) / QueueLimits.ValueBytesMax;
        Mark.CopyTo(stored);
        BinaryPrimitives.WriteInt32LittleEndian(stored.AsSpan(Mark.Length), state.Length);
        BinaryPrimitives.WriteInt32LittleEndian(stored.AsSpan(Mark.Length + sizeof(int)), further);
        return
        [
            .. from part in Enumerable.Range(0, further + 1)
            let start = part * QueueLimits.ValueBytesMax
            select new ReadOnlyMemory<byte>(stored, start, Math.Min(QueueLimits.ValueBytesMax, length - start)),
        ];
    }

    /// <summary>The number of parts that follow the value of a state's key.</summary>
    public static int CountFurther(ReadOnlySpan<byte> first) =>
        IsLarge(first) ? Math.Clamp(BinaryPrimitives.ReadInt32LittleEndian(first[(Mark.Length + sizeof(int))..]), 0, PartsMax - 1) : 0;

    /// <summary>Reassembles a state from the values of <see cref="Split"/>; null if they are damaged.</summary>
    public static ReadOnlyMemory<byte>? Join(IReadOnlyList<ReadOnlyMemory<byte>> parts)
    {
        if (!IsLarge(parts[0].Span))
        {
            return parts[0];
        }

        var stored = new MemoryStream(parts.Sum(static part => part.Length));
        foreach (var part in parts)
        {
            stored.Write(part.Span);
        }

        var state = new byte[Math.Clamp(BinaryPrimitives.ReadInt32LittleEndian(parts[0].Span[Mark.Length..]), 0, BytesMax)];
        var isWhole = BrotliDecoder.TryDecompress(stored.GetBuffer().AsSpan(HeadBytes), state, out var written) && written == state.Length;
        return isWhole ? state : default(ReadOnlyMemory<byte>?);
    }

    private static bool IsLarge(ReadOnlySpan<byte> first) => first.Length >= HeadBytes && first.StartsWith(Mark);
}
