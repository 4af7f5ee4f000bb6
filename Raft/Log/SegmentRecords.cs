using Wetware.Core;
using Wetware.Raft.Log.Format;

namespace Wetware.Raft.Log;

/// <summary>Reads single records of a segment.</summary>
internal static class SegmentRecords
{
    /// <summary>Corrects a single flipped bit of a record in the file. Returns whether there was one.</summary>
    public static bool CorrectBit(Segment segment, in EntryPosition position)
    {
        var bytes = new byte[RecordHeader.Bytes + position.Length];
        try
        {
            if (segment.File.ReadAt(bytes, position.Offset) < bytes.Length || BitCorrection.Correct(bytes, segment.Salt) is not { } at)
            {
                return false;
            }

            segment.File.WriteDurably(bytes.AsSpan(at, 1), position.Offset + at);
            return true;
        }
        catch (IOException)
        {
            // The entry stays marked as unreadable.
            return false;
        }
    }

    /// <summary>Reads a record that fails its checksum; null if its header is not that of the entry, or cannot be read.</summary>
    public static DamagedEntry? ReadDamaged(Segment segment, GroupId group, LogIndex index, in EntryPosition position)
    {
        var bytes = new byte[RecordHeader.Bytes + position.Length];
        try
        {
            if (segment.File.ReadAt(bytes, position.Offset) < bytes.Length)
            {
                return null;
            }
        }
        catch (IOException)
        {
            return null;
        }

        var header = RecordHeader.Read(bytes);
        return header.Group == group && header.Index == index && header.Term == position.Term && header.Length == position.Length
            ? new(
                new(header.Term, index, position.Type, bytes.AsMemory(RecordHeader.Bytes)),
                header.Checksum ^ Crc32C.Append(segment.Salt, bytes.AsSpan(sizeof(uint)))
            )
            : null;
    }

    /// <summary>
    /// Overwrites the payload of a record in the file, if the new payload matches the record's checksum. Returns whether it was written.
    /// </summary>
    public static bool TryRestore(Segment segment, in EntryPosition position, ReadOnlySpan<byte> payload)
    {
        if (payload.Length != position.Length)
        {
            return false;
        }

        var bytes = new byte[RecordHeader.Bytes + position.Length];
        payload.CopyTo(bytes.AsSpan(RecordHeader.Bytes));
        try
        {
            if (
                segment.File.ReadAt(bytes.AsSpan(0, RecordHeader.Bytes), position.Offset) < RecordHeader.Bytes
                || !RecordHeader.IsIntact(bytes, segment.Salt)
            )
            {
                return false;
            }

            segment.File.WriteDurably(payload, position.Offset + RecordHeader.Bytes);
            return true;
        }
        catch (IOException)
        {
            // The entry stays marked as unreadable.
            return false;
        }
    }

    /// <summary>Reads an entry, into new memory or a buffer that is large enough for its record.</summary>
    /// <returns>Whether the record is that entry, undamaged.</returns>
    public static bool TryRead(
        Segment segment,
        GroupId group,
        LogIndex index,
        in EntryPosition position,
        out Entry entry,
        byte[]? buffer = null
    )
    {
        entry = default;
        buffer ??= LargeArrays.Allocate(RecordHeader.Bytes + position.Length);
        var bytes = buffer.AsSpan(0, RecordHeader.Bytes + position.Length);
        try
        {
            if (segment.File.ReadAt(bytes, position.Offset) < bytes.Length)
            {
                return false;
            }
        }
        catch (IOException)
        {
            // An unreadable sector counts as damage. The entry must then be fetched from a peer.
            return false;
        }

        if (!RecordHeader.IsIntact(bytes, segment.Salt))
        {
            return false;
        }

        var header = RecordHeader.Read(bytes);
        if (header.Group != group || header.Index != index || header.Term != position.Term || header.Length != position.Length)
        {
            return false;
        }

        entry = new(header.Term, header.Index, header.EntryType, buffer.AsMemory(RecordHeader.Bytes, position.Length));
        return true;
    }
}
