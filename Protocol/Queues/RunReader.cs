using System.Buffers.Binary;
using Wetware.Capnp;

namespace Wetware.Protocol.Queues;

/// <summary>
/// Reads a run: consecutive messages of one queue in one operation. Invariant: the sizes add up to the bytes, and the headers of each
/// message end within it.
/// </summary>
/// <remarks>
/// Take two messages: "ab" without headers, and "c" with the headers H (16 bytes). The sizes are 2 and 0x80000015 (21 with the headers
/// bit). The bytes are "ab", then 16 as four bytes, H and "c". That is how a queue stores messages, so each is copied in one piece, and a
/// snapshot can refer to its bytes in the Raft log.
/// </remarks>
internal readonly ref struct RunReader
{
    /// <summary>Marks the size of a message that has headers.</summary>
    public const uint HeadersBit = 1u << 31;

    private readonly ReadOnlySpan<uint> _sizes;
    private readonly ReadOnlySpan<uint> _checksums;
    private readonly ReadOnlyMemory<byte> _bytes;

    /// <exception cref="DecodeException">The run is malformed.</exception>
    public RunReader(Generated.Operation.Run.Reader wire)
    {
        var sizes = wire.Sizes;
        var checksums = wire.Checksums;
        if (wire.Count is 0 or > QueueLimits.OperationsMax)
        {
            throw new DecodeException($"a run has 1 to {QueueLimits.OperationsMax} messages, not {wire.Count}");
        }

        if (sizes.Count != wire.Count || checksums.Count != wire.Count || !sizes.IsContiguous || !checksums.IsContiguous)
        {
            throw new DecodeException("a run does not have one size and one checksum for each message");
        }

        _sizes = sizes.Span;
        _checksums = checksums.Span;
        _bytes = wire.Bytes.Memory;
        Priority = wire.Priority;
        LongestBytes = Measure(_sizes, _bytes.Span);
    }

    public int Count => _sizes.Length;

    public int Priority { get; }

    /// <summary>The size of the largest message.</summary>
    public int LongestBytes { get; }

    /// <summary>All messages, one after another.</summary>
    public ReadOnlySpan<byte> Bytes => _bytes.Span;

    /// <summary>The size of a message with its headers.</summary>
    public int SizeOf(int index) => (int)(_sizes[index] & ~HeadersBit);

    public bool HasHeaders(int index) => (_sizes[index] & HeadersBit) != 0;

    /// <summary>The checksum that the publisher has given a message.</summary>
    public uint ChecksumOf(int index) => _checksums[index];

    /// <summary>The headers of a message; empty for none.</summary>
    /// <param name="index">The message.</param>
    /// <param name="start">Where it starts in <see cref="Bytes"/>.</param>
    public ReadOnlyMemory<byte> HeadersOf(int index, int start) =>
        HasHeaders(index) ? _bytes.Slice(start + sizeof(int), BinaryPrimitives.ReadInt32LittleEndian(Bytes[start..])) : default;

    /// <returns>The size of the largest message.</returns>
    private static int Measure(ReadOnlySpan<uint> sizes, ReadOnlySpan<byte> bytes)
    {
        var longest = 0;
        foreach (var marked in sizes)
        {
            var size = (int)(marked & ~HeadersBit);
            if (size > bytes.Length)
            {
                throw new DecodeException("the messages of a run are larger than its bytes");
            }

            if (marked >= HeadersBit && (size <= sizeof(int) || BinaryPrimitives.ReadUInt32LittleEndian(bytes) - 1 >= size - sizeof(int)))
            {
                throw new DecodeException("the headers of a message in a run do not fit the message");
            }

            longest = Math.Max(longest, size);
            bytes = bytes[size..];
        }

        return bytes.IsEmpty ? longest : throw new DecodeException("a run has bytes after its last message");
    }
}
