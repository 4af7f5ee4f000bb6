using System.Buffers.Binary;
using Wetware.Core;

namespace Wetware.Queue.Applications;

/// <summary>How far the published messages of a machine have been passed on to their queues.</summary>
/// <remarks>
/// The number is enough while all replicas agree. But say a faulty leader computes the messages 0 to 4 for entry 10, and passes them on
/// before it is outvoted. The others have the messages 0 to 2 for that entry, and give the number 3 to the message of entry 11. The cursor
/// (5, entry 10) tells them that this message is still due. It then gets the number 5.
/// </remarks>
/// <param name="Next">The number of the next message to pass on.</param>
/// <param name="Entry">The entry that has published the last message that was passed on; zero if that is not known.</param>
internal readonly record struct PublishCursor(ulong Next, LogIndex Entry)
{
    /// <summary>Reads the output of <see cref="Encode"/>. A missing field is zero.</summary>
    public static PublishCursor Decode(ReadOnlySpan<byte> bytes) =>
        new(
            bytes.Length >= sizeof(ulong) ? BinaryPrimitives.ReadUInt64LittleEndian(bytes) : 0,
            new(bytes.Length >= 2 * sizeof(ulong) ? BinaryPrimitives.ReadUInt64LittleEndian(bytes[sizeof(ulong)..]) : 0)
        );

    public bool HasPassed(in PublishedMessage message) => message.Number < Next && (Entry == LogIndex.Zero || message.Entry <= Entry);

    /// <summary>The number, and the entry if it is known.</summary>
    public byte[] Encode()
    {
        var bytes = new byte[2 * sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, Next);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(sizeof(ulong)), Entry.Value);
        return Entry == LogIndex.Zero ? bytes[..sizeof(ulong)] : bytes;
    }
}
