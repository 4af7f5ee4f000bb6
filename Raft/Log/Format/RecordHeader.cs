using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Wetware.Core;

namespace Wetware.Raft.Log.Format;

/// <summary>
/// The fixed part of a record, with the same layout in memory and on disk. The payload follows, padded with zeros to 8 bytes. The
/// little-endian fields and their sizes in bytes: checksum 4, length 4, type 1, entry type 1, flags 2, batch 4, group 8, term 8, index 8,
/// extra 8. The checksum covers everything after it and starts from the segment's salt (a seed that differs between segments), so that
/// bytes of another segment or an earlier use of the file never match.
/// </summary>
[StructLayout(LayoutKind.Sequential, Pack = 1, Size = Bytes)]
internal readonly record struct RecordHeader
{
    public const int Bytes = 48;

    public RecordHeader() { }

    public uint Checksum { get; init; }

    public int Length { get; init; }

    public RecordType Type { get; init; }

    public EntryType EntryType { get; init; }

    public RecordFlags Flags { get; init; }

    /// <summary>The low 32 bits of the number of the batch (one write to the log) that contains the record.</summary>
    public uint Batch { get; init; }

    public GroupId Group { get; init; }

    public Term Term { get; init; }

    public LogIndex Index { get; init; }

    public ulong Extra { get; init; }

    /// <summary>In a <see cref="RecordType.HardState"/> record: the vote, which is stored in <see cref="Extra"/>.</summary>
    public NodeId Vote => new(Extra);

    /// <summary>In a <see cref="RecordType.HardState"/> record: the commit index, which is stored in <see cref="Index"/>.</summary>
    public LogIndex Commit => Index;

    /// <summary>
    /// In a <see cref="RecordType.Entry"/> record: the group's commit index when the record was written, which is stored in
    /// <see cref="Extra"/>. It is zero if the entry was not committed then. Releases up to 0.6 write zero, and ignore the field.
    /// </summary>
    public LogIndex CommitBeforeEntry => new(Extra);

    /// <summary>The size of a record with a payload of <paramref name="length"/> bytes.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int Padded(int length) => Bytes + ((length + 7) & ~7);

    /// <summary>
    /// The space that a record with a payload of <c>length</c> bytes takes in its batch, including the copy of its header at the end of the
    /// batch.
    /// </summary>
    public static int Occupied(int length) => Padded(length) + Bytes;

    /// <summary>Writes the header, the payload, the padding and the checksum, exactly <see cref="Padded"/> bytes.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Write(Span<byte> destination, ReadOnlySpan<byte> payload, uint salt)
    {
        Invariant.Check(payload.Length == Length && destination.Length == Padded(Length) && BitConverter.IsLittleEndian);
        MemoryMarshal.Write(destination, in this);
        if (payload.Length > 0)
        {
            MemoryMarshal.Write(destination[^8..], 0UL);
            payload.CopyTo(destination[Bytes..]);
        }

        MemoryMarshal.Write(destination, Crc32C.Append(salt, destination[4..(Bytes + payload.Length)]));
    }

    /// <summary>Reads the fixed part without checking it. Call <see cref="IsIntact"/> before using it.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static RecordHeader Read(ReadOnlySpan<byte> source) => MemoryMarshal.Read<RecordHeader>(source);

    /// <summary>
    /// Whether the record at the start of <paramref name="source"/> is undamaged: its length fits and its checksum matches.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static bool IsIntact(ReadOnlySpan<byte> source, uint salt)
    {
        if (source.Length < Bytes)
        {
            return false;
        }

        var length = MemoryMarshal.Read<int>(source[4..]);
        return length >= 0
            && length <= source.Length - Bytes
            && source[8] is > (byte)RecordType.None and <= (byte)RecordType.Lost
            && MemoryMarshal.Read<uint>(source) == Crc32C.Append(salt, source[4..(Bytes + length)]);
    }
}
