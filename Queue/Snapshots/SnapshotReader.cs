using System.Buffers.Binary;
using Wetware.Core;

namespace Wetware.Queue.Snapshots;

/// <summary>
/// Reads little-endian fields one after another, with a constant amount of memory. It compares every length and count with the remaining
/// bytes. The checksum is compared at the end, so what was read must not be trusted until <c>End</c> has returned.
/// </summary>
/// <param name="bytes">The snapshot.</param>
/// <param name="from">The position of the first field.</param>
internal sealed class SnapshotReader(IStoredBytes bytes, long from)
{
    /// <summary>The size of the buffer. It exceeds the longest field, which is a stored reply.</summary>
    private const int BufferBytes = 2 * Limits.ArenaChunkBytes;

    private readonly long _end = Math.Max(from, bytes.Length - sizeof(uint));
    private byte[] _buffer = [];
    private long _read = from;
    private int _at;
    private int _filled;
    private uint _crc = Crc32C.Empty;

    /// <summary>Reads fields that are in memory. The caller has compared their checksum.</summary>
    public SnapshotReader(IStoredBytes source, byte[] fields, int start, int end)
        : this(source, source.Length)
    {
        _buffer = fields;
        _at = start;
        _filled = end;
    }

    /// <summary>Whether there are further fields.</summary>
    public bool HasMore => Remaining > 0;

    /// <summary>The bytes that are buffered but not consumed yet. Valid until the next field is read.</summary>
    public ReadOnlySpan<byte> Buffered => _buffer.AsSpan(_at, _filled - _at);

    private long Remaining => _end - _read + _filled - _at;

    public static void Require([System.Diagnostics.CodeAnalysis.DoesNotReturnIf(false)] bool condition, string message)
    {
        if (!condition)
        {
            throw new QueueSnapshotException(message);
        }
    }

    public byte Byte() => Take(1)[0];

    public uint UInt32() => BinaryPrimitives.ReadUInt32LittleEndian(Take(sizeof(uint)));

    public ulong UInt64() => BinaryPrimitives.ReadUInt64LittleEndian(Take(sizeof(ulong)));

    public UInt128 UInt128() => BinaryPrimitives.ReadUInt128LittleEndian(Take(16));

    /// <summary>Reads a count of items of which each takes at least <paramref name="bytesEach"/> bytes.</summary>
    public int Count(long most, int bytesEach)
    {
        var count = UInt32();
        Require(count <= most && count <= Remaining / bytesEach, "the snapshot is shorter than its counts say");
        return (int)count;
    }

    /// <summary>Reads a length and that many bytes. They are valid until the next field is read.</summary>
    public ReadOnlySpan<byte> Bytes(int most) => Take(Count(most, bytesEach: 1));

    /// <summary>Reads bytes. They are valid until the next field is read.</summary>
    public ReadOnlySpan<byte> Take(int count)
    {
        if (_filled - _at < count)
        {
            Require(count <= Remaining, "the snapshot is truncated");
            Fill();
        }

        _at += count;
        return _buffer.AsSpan(_at - count, count);
    }

    /// <summary>Must be called after the last field. Compares the checksum.</summary>
    public void End()
    {
        Require(Remaining == 0, "the snapshot contains extra bytes");
        Span<byte> stored = stackalloc byte[sizeof(uint)];
        bytes.Read(_end, stored);
        var crc = Crc32C.Append(_crc, _buffer.AsSpan(0, _at));
        Require(crc == BinaryPrimitives.ReadUInt32LittleEndian(stored), "the snapshot's checksum does not match");
    }

    private void Fill()
    {
        _crc = Crc32C.Append(_crc, _buffer.AsSpan(0, _at));
        var rest = _buffer.AsSpan(_at, _filled - _at);
        if (_buffer.Length == 0)
        {
            _buffer = new byte[(int)Math.Min(BufferBytes, Remaining)];
        }

        rest.CopyTo(_buffer);
        var more = (int)Math.Min(_buffer.Length - rest.Length, _end - _read);
        bytes.Read(_read, _buffer.AsSpan(rest.Length, more));
        (_read, _at, _filled) = (_read + more, 0, rest.Length + more);
    }
}
