using System.Runtime.InteropServices;
using Wetware.Core;

namespace Wetware.Queue;

/// <summary>
/// How a payload is stored in memory, in files and in snapshots: the offset, the queue and the length of its message, then its bytes, with
/// zeros up to the next record.
/// </summary>
internal static class PayloadRecord
{
    /// <summary>Records start at multiples of this many bytes.</summary>
    public const int Alignment = 8;

    /// <summary>Bytes before the payload.</summary>
    public const int HeaderBytes = 16;

    /// <summary>Bytes of a record with a payload of this length. An empty payload has no record.</summary>
    public static int Bytes(int length) => length == 0 ? 0 : (HeaderBytes + length + Alignment - 1) & -Alignment;

    public static void Write(Span<byte> record, int queue, ulong offset, ReadOnlySpan<byte> payload)
    {
        Invariant.Check(record.Length == Bytes(payload.Length) && !payload.IsEmpty);
        WriteHeader(record, queue, offset, payload.Length);
        record[^Alignment..].Clear();
        payload.CopyTo(record[HeaderBytes..]);
    }

    /// <summary>Returns the payload of a record that was in a file, after a comparison with its message.</summary>
    /// <exception cref="IOException">The file is damaged.</exception>
    public static ReadOnlySpan<byte> Open(ReadOnlySpan<byte> record, int queue, ulong offset, scoped in Message message)
    {
        Span<byte> header = stackalloc byte[HeaderBytes];
        WriteHeader(header, queue, offset, message.Payload.Length);
        var payload = record.Slice(HeaderBytes, message.Payload.Length);
        return
            record.StartsWith(header)
            && (uint)StateHash.Of(payload) == message.PayloadHash
            && !record[(HeaderBytes + payload.Length)..].ContainsAnyExcept((byte)0)
            ? payload
            : throw new IOException(
                queue == LargeValues.Queue
                    ? $"the stored value of a key with revision {offset} is damaged"
                    : $"the stored payload of message {offset} in queue {queue} is damaged"
            );
    }

    /// <summary>Reads whose payload a record contains, and its length.</summary>
    public static (int Queue, ulong Offset, int Length) ReadHeader(ReadOnlySpan<byte> record) =>
        (
            MemoryMarshal.Read<int>(record[sizeof(ulong)..]),
            MemoryMarshal.Read<ulong>(record),
            MemoryMarshal.Read<int>(record[(sizeof(ulong) + sizeof(int))..])
        );

    private static void WriteHeader(Span<byte> record, int queue, ulong offset, int length)
    {
        MemoryMarshal.Write(record, offset);
        MemoryMarshal.Write(record[sizeof(ulong)..], queue);
        MemoryMarshal.Write(record[(sizeof(ulong) + sizeof(int))..], length);
    }
}
