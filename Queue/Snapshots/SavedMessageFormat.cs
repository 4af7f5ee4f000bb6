using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Snapshots;

/// <summary>
/// Encodes or decodes the messages of one queue in a snapshot. The fields and their sizes in bytes are: flags 1, offset 8, kind 1, order 8,
/// the payload's hash 4, length of the payload 4, its chunk 4 and its start 4. Offset, order, and chunk with start are there only
/// if their flag is set. Otherwise each has the next value after that of the previous message. The kind has the state in its lowest three
/// bits, then the priority in three bits, a bit for headers, and the highest bit. If the highest bit is set, these fields follow: the end
/// of the lease or delay 8, the lease number 4, attempts 4, the time of expiry 8 and the group 8. Snapshot format 5 has no flags, chunk and
/// start. Format 4 also has neither expiry nor group.
/// </summary>
internal struct SavedMessageFormat
{
    public const int BytesMin = 10;
    public const int BytesUsual = BytesMin + 16;
    public const int BytesMax = BytesMin + 24 + 32;
    private const int StateMask = 7;
    private const int PriorityShift = 3;
    private const int HasHeaders = 0x40;
    private const int IsDelivered = 0x80;
    private const int HasOffset = 1;
    private const int HasOrder = 2;
    private const int HasPlace = 4;

    private ulong _offset;
    private ulong _order;
    private RecordLocation _place;

    /// <summary>Writes the next message, and returns the number of its bytes.</summary>
    public int Write(Span<byte> field, in SavedMessage message, RecordLocation place)
    {
        Core.Invariant.Check(field.Length >= BytesMax);
        var flags =
            (message.Offset == _offset + 1 ? 0 : HasOffset)
            | (message.Order == _order + 1 ? 0 : HasOrder)
            | (place == _place.Next(place.Length) ? 0 : HasPlace);
        var kind = (int)message.State | (message.Priority << PriorityShift) | (message.HasHeaders ? HasHeaders : 0);
        (_offset, _order, _place) = (message.Offset, message.Order, place);
        field[0] = (byte)flags;
        var at = Put(field, 1, message.Offset, (flags & HasOffset) != 0);
        field[at] = (byte)(kind | (message.IsDelivered ? IsDelivered : 0));
        at = Put(field, at + 1, message.Order, (flags & HasOrder) != 0);
        at = Put(field, at, message.PayloadHash | ((ulong)place.Length << 32));
        at = Put(field, at, place.Chunk | ((ulong)place.Start << 32), (flags & HasPlace) != 0);
        if (message.IsDelivered)
        {
            at = Put(field, at, message.At);
            at = Put(field, at, message.Lease | ((ulong)message.Attempts << 32));
            at = Put(field, at, message.Expires);
            at = Put(field, at, message.Group);
        }

        return at;
    }

    /// <summary>Reads the next message.</summary>
    /// <param name="reader">The snapshot.</param>
    /// <param name="format">The number of its format, at least 4.</param>
    /// <param name="place">Where the payload is. The caller must validate it.</param>
    public SavedMessage Read(SnapshotReader reader, int format, out RecordLocation place)
    {
        var flags = format >= 6 ? reader.Byte() : HasOffset | HasOrder;
        SnapshotReader.Require(flags <= (HasOffset | HasOrder | HasPlace), "the snapshot contains a message with unknown fields");
        _offset = (flags & HasOffset) == 0 ? _offset + 1 : reader.UInt64();
        var kind = reader.Byte();
        _order = (flags & HasOrder) == 0 ? _order + 1 : reader.UInt64();
        var (hash, length) = (reader.UInt32(), reader.UInt32());
        place = _place = (flags & HasPlace) == 0 ? _place.Next(length) : new(reader.UInt32(), reader.UInt32(), length);
        var message = new SavedMessage(
            _offset,
            (MessageState)(kind & StateMask),
            _order,
            At: 0,
            Lease: 0,
            Attempts: 0,
            hash,
            Expires: 0,
            (kind >> PriorityShift) & StateMask,
            (kind & HasHeaders) != 0
        );
        if ((kind & IsDelivered) == 0)
        {
            return message;
        }

        message = message with { At = reader.UInt64(), Lease = reader.UInt32(), Attempts = reader.UInt32() };
        message = format >= 5 ? message with { Expires = reader.UInt64(), Group = reader.UInt64() } : message;
        SnapshotReader.Require(message.IsDelivered, "the snapshot contains a message in an impossible state");
        return message;
    }

    /// <summary>
    /// Counts the leading messages that can be loaded in bulk: each is ready, was never leased, and has the next offset, order and
    /// location.
    /// </summary>
    /// <param name="fields">The encoded next messages, in snapshot format 6 or later.</param>
    /// <param name="priority">The priority that they must have.</param>
    /// <param name="most">The maximum number of messages to count.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static int CountFollowing(ReadOnlySpan<byte> fields, int priority, int most)
    {
        var kind = (int)MessageState.Ready | (priority << PriorityShift);
        var count = 0;
        for (; count < most && fields.Length >= BytesMin && fields[0] == 0 && (fields[1] & ~HasHeaders) == kind; count++)
        {
            fields = fields[BytesMin..];
        }

        return count;
    }

    /// <summary>Reads one of the messages that <see cref="CountFollowing"/> has counted, from its <see cref="BytesMin"/> bytes.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public (uint PayloadHash, RecordLocation Place, bool HasHeaders) ReadFollowing(ReadOnlySpan<byte> field)
    {
        _offset++;
        _order++;
        _place = _place.Next(BinaryPrimitives.ReadUInt32LittleEndian(field[6..]));
        return (BinaryPrimitives.ReadUInt32LittleEndian(field[2..]), _place, (field[1] & HasHeaders) != 0);
    }

    private static int Put(Span<byte> field, int at, ulong value, bool isPresent = true)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(field[at..], value);
        return isPresent ? at + sizeof(ulong) : at;
    }
}
