using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Wetware.Core;

namespace Wetware.Queue.Snapshots;

/// <summary>
/// Reads the parts (separate files that snapshots can share) with a snapshot's messages and keys, one after another. Each has a checksum,
/// and then its fields.
/// </summary>
/// <param name="bytes">The snapshot.</param>
/// <param name="region">The range of the snapshot's bytes that consists of these parts.</param>
internal sealed class SnapshotParts(IStoredBytes bytes, (long Start, long End) region)
{
    private const string LacksPart = "the snapshot lacks a part of its index";

    private byte[] _part = [];
    private int _length;
    private bool _isSound;

    /// <summary>Where the next part is.</summary>
    private long _position = region.Start;

    /// <summary>
    /// Writes the checksum into the first four bytes of an encoded part, which were left free for it, and returns the part.
    /// </summary>
    public static ReadOnlySpan<byte> Seal(ArrayBufferWriter<byte> encoded)
    {
        var part = MemoryMarshal.AsMemory(encoded.WrittenMemory).Span;
        BinaryPrimitives.WriteUInt32LittleEndian(part, Crc32C.Of(part[sizeof(uint)..]));
        return part;
    }

    /// <summary>Returns the fields of the next part, which are valid until the next call.</summary>
    public SnapshotReader Next(uint length)
    {
        var end = Math.Min(region.End, bytes.Length);
        SnapshotReader.Require(length > sizeof(uint) && length <= Math.Min(end - _position, Limits.IndexPartBytesMax), LacksPart);
        _part = _part.Length < length ? new byte[length] : _part;
        _length = (int)length;
        _isSound = Read(_part.AsSpan(0, _length));
        _position += length;
        return new(bytes, _part, sizeof(uint), _length);
    }

    /// <summary>Opens the file of the part that was read last; null if it has none, or a damaged one. The caller disposes of it.</summary>
    public IStoredBytes? OpenFile()
    {
        var file = _isSound ? bytes.OpenPart(_position - _length) : null;
        if (file is not null && file.Length != _length)
        {
            file.Dispose();
            throw new QueueSnapshotException("the snapshot refers to a wrong file");
        }

        return file;
    }

    /// <summary>Called after the last part.</summary>
    public void End() => SnapshotReader.Require(_position == region.End, LacksPart);

    private static bool IsIntact(ReadOnlySpan<byte> part) =>
        BinaryPrimitives.ReadUInt32LittleEndian(part) == Crc32C.Of(part[sizeof(uint)..]);

    /// <summary>
    /// Reads the next part. A single flipped bit is corrected, as in the snapshot's own file; the check of the state's hash after the load
    /// would reveal a wrong correction.
    /// </summary>
    /// <returns>Whether the part's file is undamaged, so that later snapshots may refer to it.</returns>
    private bool Read(Span<byte> part)
    {
        try
        {
            bytes.Read(_position, part);
        }
        catch (IOException)
        {
            if (bytes.TryReadUnverified(_position, part) && (IsIntact(part) || BitCorrection.Correct(part, Crc32C.Empty) is not null))
            {
                return false;
            }

            throw;
        }

        var isIntact = IsIntact(part);
        SnapshotReader.Require(isIntact || BitCorrection.Correct(part, Crc32C.Empty) is not null, "the snapshot's checksum does not match");
        return isIntact;
    }
}
