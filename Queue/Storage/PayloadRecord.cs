using System.Runtime.InteropServices;
using Wetware.Core;

namespace Wetware.Queue.Storage;

/// <summary>
/// How a payload is stored in memory, in files and in snapshots: the offset, the queue and the length of its message, then its bytes, with
/// zeros up to the next record. A record whose bytes are known to be wrong is marked as lost by storing the bitwise complement of its
/// length.
/// </summary>
internal static class PayloadRecord
{
    /// <summary>Records start at multiples of this many bytes.</summary>
    public const int Alignment = 8;

    /// <summary>Bytes before the payload.</summary>
    public const int HeaderBytes = 16;

    /// <summary>The queue number in the records of large values of keys. No real queue has it.</summary>
    public const int ValuesQueue = 0;

    private const int LengthAt = sizeof(ulong) + sizeof(int);

    /// <summary>Bytes of a record with a payload of this length. An empty payload has no record.</summary>
    public static int Bytes(int length) => length == 0 ? 0 : (HeaderBytes + length + Alignment - 1) & -Alignment;

    public static void Write(Span<byte> record, int queue, ulong offset, ReadOnlySpan<byte> payload)
    {
        Invariant.Check(record.Length == Bytes(payload.Length) && !payload.IsEmpty);
        WriteHeader(record, queue, offset, payload.Length);
        record[^Alignment..].Clear();
        payload.CopyTo(record[HeaderBytes..]);
    }

    /// <summary>Whether a record that was read from a file is intact in every byte, and belongs to the given message.</summary>
    public static bool IsSound(ReadOnlySpan<byte> record, int queue, ulong offset, scoped in Message message)
    {
        Span<byte> header = stackalloc byte[HeaderBytes];
        WriteHeader(header, queue, offset, message.Payload.Length);
        return record.StartsWith(header)
            && Matches(record.Slice(HeaderBytes, message.Payload.Length), message)
            && !record[(HeaderBytes + message.Payload.Length)..].ContainsAnyExcept((byte)0);
    }

    /// <summary>
    /// Whether the bytes match a message's payload hash. The hash is a CRC-32C for messages from cluster level 8 on and for evicted index
    /// blocks, and otherwise a truncated <see cref="StateHash"/>. A queue can have both kinds and does not record which, so both are tried.
    /// </summary>
    public static bool Matches(ReadOnlySpan<byte> payload, scoped in Message message) =>
        payload.Length == message.Payload.Length
        && (Crc32C.Of(payload) == message.PayloadHash || (uint)StateHash.Of(payload) == message.PayloadHash);

    /// <summary>Whether a record with a payload of this length is marked as lost.</summary>
    public static bool IsLost(ReadOnlySpan<byte> record, int length) => MemoryMarshal.Read<int>(record[LengthAt..]) == ~length;

    public static void MarkLost(Span<byte> record, int length) => MemoryMarshal.Write(record[LengthAt..], ~length);

    /// <summary>Whether a chunk has a record that is marked as lost. It may be a freed one.</summary>
    public static bool HasLost(ReadOnlySpan<byte> chunk)
    {
        while (chunk.Length > HeaderBytes && ReadHeader(chunk).Length is > 0 and var length && length < chunk.Length)
        {
            if (IsLost(chunk, length))
            {
                return true;
            }

            chunk = chunk[Math.Min(Bytes(length), chunk.Length)..];
        }

        return false;
    }

    /// <summary>Reads a record's header: the queue and offset of its message, and the length of the payload.</summary>
    public static (int Queue, ulong Offset, int Length) ReadHeader(ReadOnlySpan<byte> record)
    {
        var length = MemoryMarshal.Read<int>(record[LengthAt..]);
        return (MemoryMarshal.Read<int>(record[sizeof(ulong)..]), MemoryMarshal.Read<ulong>(record), Math.Max(length, ~length));
    }

    private static void WriteHeader(Span<byte> record, int queue, ulong offset, int length)
    {
        MemoryMarshal.Write(record, offset);
        MemoryMarshal.Write(record[sizeof(ulong)..], queue);
        MemoryMarshal.Write(record[LengthAt..], length);
    }
}
