using System.Buffers;
using System.Buffers.Binary;

namespace Wetware.Protocol.Machines;

/// <summary>
/// The header of a log entry or a query for a state machine of the application. It is encoded as "WWM", the kind, and the fields in
/// little-endian order, followed by a body. No Cap'n Proto message starts like that, so these entries can share the Raft group's log with
/// the commands for the queues.
/// </summary>
/// <param name="Kind">The kind, which gives the other fields their meaning.</param>
/// <param name="Session">A command session, the state by which the machine recognizes retries; 0 for none.</param>
/// <param name="Number">The number of the request in its session.</param>
/// <param name="Account">The account that opens a session; 0 for the cluster itself.</param>
internal readonly record struct MachineRequest(MachineRequestKind Kind, ulong Session = 0, ulong Number = 0, uint Account = 0)
{
    /// <summary>Bytes of the header.</summary>
    public const int Bytes = 24;

    /// <summary>Bytes before each command in a body, and each result in a reply: its status and its length.</summary>
    public const int ItemBytes = 5;

    /// <summary>Whether the body has commands.</summary>
    internal bool HasCommands => Kind is MachineRequestKind.Execute or MachineRequestKind.ExecuteTagged or MachineRequestKind.Admitted;

    /// <summary>Whether some bytes start with such a header.</summary>
    public static bool IsIn(ReadOnlySpan<byte> bytes) => bytes.Length >= Bytes && bytes.StartsWith("WWM"u8);

    /// <summary>Reads a header for which <see cref="IsIn"/> holds.</summary>
    public static MachineRequest Read(ReadOnlySpan<byte> bytes) =>
        new(
            (MachineRequestKind)bytes[3],
            BinaryPrimitives.ReadUInt64LittleEndian(bytes[8..]),
            BinaryPrimitives.ReadUInt64LittleEndian(bytes[16..]),
            BinaryPrimitives.ReadUInt32LittleEndian(bytes[4..])
        );

    /// <summary>Adds a command to a body, or a result to a reply.</summary>
    public static void WriteItem(IBufferWriter<byte> output, ReadOnlySpan<byte> item, MachineStatus status = MachineStatus.Ok)
    {
        ArgumentNullException.ThrowIfNull(output);
        var span = output.GetSpan(ItemBytes + item.Length);
        span[0] = (byte)status;
        BinaryPrimitives.WriteInt32LittleEndian(span[1..], item.Length);
        item.CopyTo(span[ItemBytes..]);
        output.Advance(ItemBytes + item.Length);
    }

    /// <summary>Reads the first item of a body or a reply, and advances past it. Returns false if no complete item is left.</summary>
    public static bool TryReadItem(scoped ref ReadOnlySpan<byte> items, out ReadOnlySpan<byte> item, out MachineStatus status)
    {
        var length = items.Length < ItemBytes ? -1 : BinaryPrimitives.ReadInt32LittleEndian(items[1..]);
        if (length < 0 || length > items.Length - ItemBytes)
        {
            item = default;
            status = MachineStatus.Malformed;
            return false;
        }

        status = (MachineStatus)items[0];
        item = items.Slice(ItemBytes, length);
        items = items[(ItemBytes + length)..];
        return true;
    }

    /// <summary>Writes the header to the first <see cref="Bytes"/> of a buffer.</summary>
    public void Write(Span<byte> destination)
    {
        "WWM"u8.CopyTo(destination);
        destination[3] = (byte)Kind;
        BinaryPrimitives.WriteUInt32LittleEndian(destination[4..], Account);
        BinaryPrimitives.WriteUInt64LittleEndian(destination[8..], Session);
        BinaryPrimitives.WriteUInt64LittleEndian(destination[16..], Number);
    }

    /// <summary>Returns the header followed by a body.</summary>
    public byte[] Encode(ReadOnlySpan<byte> body = default)
    {
        var bytes = new byte[Bytes + body.Length];
        Write(bytes);
        body.CopyTo(bytes.AsSpan(Bytes));
        return bytes;
    }
}
