using System.Buffers.Binary;
using Wetware.Core;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>Reads a section that a <see cref="ChunkWriter"/> has written.</summary>
/// <param name="bytes">The snapshot, which stays open.</param>
/// <param name="from">The start of the section.</param>
internal sealed class ChunkReader(IStoredBytes bytes, long from) : ChunkedStream
{
    private byte[] _chunk = [];
    private long _next = from;

    /// <summary>Returns the position after a section.</summary>
    /// <exception cref="InvalidDataException">It is truncated.</exception>
    public static long Skip(IStoredBytes bytes, long from)
    {
        while (LengthAt(bytes, from) is > 0 and var length)
        {
            from += sizeof(int) + length;
        }

        return from + sizeof(int);
    }

    protected override ReadOnlyMemory<byte> NextChunk()
    {
        var length = LengthAt(bytes, _next);
        _chunk = _chunk.Length < length ? new byte[length] : _chunk;
        bytes.Read(_next + sizeof(int), _chunk.AsSpan(0, length));
        _next += length == 0 ? 0 : sizeof(int) + length;
        return _chunk.AsMemory(0, length);
    }

    private static int LengthAt(IStoredBytes bytes, long position)
    {
        Span<byte> field = stackalloc byte[sizeof(int)];
        var left = bytes.Length - position - sizeof(int);
        if (left >= 0)
        {
            bytes.Read(position, field);
        }

        var length = BinaryPrimitives.ReadUInt32LittleEndian(field);
        return length <= Math.Min(left, Limits.ChunkBytes)
            ? (int)length
            : throw new InvalidDataException("the snapshot of a machine is truncated");
    }
}
