using System.Buffers.Binary;
using Wetware.Core;

namespace Wetware.Raft.Log.Format;

/// <summary>
/// The first sector of a segment, synced before the segment is used. The little-endian fields and their sizes in bytes: magic 8, checksum
/// 4, version 4, number 8, incarnation 8. The checksum covers everything after it. In a segment that is smaller than the folder's standard
/// (full) segment size, its size (4 bytes) and a checksum of the size (4 bytes) follow. Full-size segments have zeros there. From
/// <see cref="SealFormatMin"/> on, an 8-byte seal follows once a later segment has a batch on disk. The seal marks the segment as not being
/// the last one. The incarnation is a random number that identifies the data folder.
/// </summary>
internal static class SegmentHeader
{
    public const int Bytes = 32;
    public const int Version = 1;

    /// <summary>The length of the header including the segment's size and the checksum of that size.</summary>
    public const int SizedBytes = Bytes + 8;

    /// <summary>The lowest format number of a data folder in which segments are sealed.</summary>
    public const int SealFormatMin = 5;

    private const ulong Magic = 0x474f_4c54_4657_5757;

    private static ReadOnlySpan<byte> SealBytes => "WWSEALED"u8;

    public static void Write(Span<byte> destination, ulong number, ulong incarnation)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(destination, Magic);
        BinaryPrimitives.WriteInt32LittleEndian(destination[12..], Version);
        BinaryPrimitives.WriteUInt64LittleEndian(destination[16..], number);
        BinaryPrimitives.WriteUInt64LittleEndian(destination[24..], incarnation);
        BinaryPrimitives.WriteUInt32LittleEndian(destination[8..], Crc32C.Of(destination[12..Bytes]));
    }

    /// <summary>Adds the size of a small segment to its header.</summary>
    public static void WriteSize(Span<byte> destination, int bytes)
    {
        BinaryPrimitives.WriteInt32LittleEndian(destination[Bytes..], bytes);
        BinaryPrimitives.WriteUInt32LittleEndian(destination[(Bytes + 4)..], Crc32C.Of(destination.Slice(Bytes, 4)));
    }

    /// <summary>
    /// Marks a segment as not being the last one. Each segment names only its predecessor, so without this seal, opening the log could not
    /// notice that the newest segment is missing. It needs no sync: a log without the seal is still complete.
    /// </summary>
    public static void Seal(IFile file) => file.WriteAt(SealBytes, SizedBytes);

    public static bool IsSealed(ReadOnlySpan<byte> source) => IsIntact(source) && source[SizedBytes..].StartsWith(SealBytes);

    /// <summary>The segment size that a header states: zero for a full-size segment, and null if the header is damaged.</summary>
    public static int? ReadSize(ReadOnlySpan<byte> source) =>
        source.Length < SizedBytes || !IsIntact(source) ? null
        : !source[Bytes..SizedBytes].ContainsAnyExcept((byte)0) ? 0
        : BinaryPrimitives.ReadUInt32LittleEndian(source[(Bytes + 4)..]) == Crc32C.Of(source.Slice(Bytes, 4))
            ? BinaryPrimitives.ReadInt32LittleEndian(source[Bytes..])
        : null;

    /// <summary>
    /// Checks a segment's header. A damaged one is ignored, because the file name and the folder's identity file have the same facts. An
    /// undamaged one with another version or folder is an error.
    /// </summary>
    /// <exception cref="LogVersionException">Another format.</exception>
    /// <exception cref="LogFormatException">The segment belongs to another folder, or was written under another name.</exception>
    public static void Verify(ReadOnlySpan<byte> source, ulong number, ulong incarnation, string name)
    {
        if (!IsIntact(source))
        {
            return;
        }

        var version = BinaryPrimitives.ReadInt32LittleEndian(source[12..]);
        if (version != Version)
        {
            throw new LogVersionException($"segment {name} has format {version}; this program reads format {Version} only");
        }

        if (BinaryPrimitives.ReadUInt64LittleEndian(source[16..]) != number)
        {
            throw new LogFormatException($"segment {name} was written under another name");
        }

        if (BinaryPrimitives.ReadUInt64LittleEndian(source[24..]) != incarnation)
        {
            throw new LogFormatException($"segment {name} was copied from another data folder");
        }
    }

    /// <summary>The start value of a segment's checksums, so that bytes of other segments and other folders do not match.</summary>
    public static uint Salt(ulong number, ulong incarnation)
    {
        Span<byte> both = stackalloc byte[16];
        BinaryPrimitives.WriteUInt64LittleEndian(both, number);
        BinaryPrimitives.WriteUInt64LittleEndian(both[8..], incarnation);
        return Crc32C.Of(both);
    }

    private static bool IsIntact(ReadOnlySpan<byte> source) =>
        source.Length >= Bytes
        && BinaryPrimitives.ReadUInt64LittleEndian(source) == Magic
        && BinaryPrimitives.ReadUInt32LittleEndian(source[8..]) == Crc32C.Of(source[12..Bytes]);
}
