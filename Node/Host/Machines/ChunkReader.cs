using System.Buffers.Binary;
using Wetware.Core;
using Wetware.Core.Files;

namespace Wetware.Host.Machines;

/// <summary>Reads a section that a <see cref="ChunkWriter"/> has written.</summary>
/// <param name="bytes">The snapshot, which stays open.</param>
/// <param name="from">The start of the section.</param>
internal sealed class ChunkReader(IStoredBytes bytes, long from) : SequentialStream(FileAccess.Read)
{
    private byte[] _chunk = [];
    private long _next = from;
    private int _at;
    private int _filled;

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

    /// <summary>Fills the buffer, unless the section ends.</summary>
    public override int Read(Span<byte> buffer)
    {
        var done = 0;
        while (done < buffer.Length && (_at < _filled || ReadChunk()))
        {
            var count = Math.Min(buffer.Length - done, _filled - _at);
            _chunk.AsSpan(_at, count).CopyTo(buffer[done..]);
            (_at, done) = (_at + count, done + count);
        }

        return done;
    }

    public override int ReadByte() => _at < _filled || ReadChunk() ? _chunk[_at++] : -1;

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

    private bool ReadChunk()
    {
        var length = LengthAt(bytes, _next);
        _chunk = _chunk.Length < length ? new byte[length] : _chunk;
        bytes.Read(_next + sizeof(int), _chunk.AsSpan(0, length));
        (_at, _filled, _next) = (0, length, length == 0 ? _next : _next + sizeof(int) + length);
        return length > 0;
    }
}
