using System.Buffers;
using System.Buffers.Binary;
using Wetware.Core;

namespace Wetware.Raft.Driver.Wire;

/// <summary>
/// The header of a frame. Each direction of a connection starts with the <see cref="Preamble"/>. A frame has the length of its body, the
/// body's CRC-32C, and the body: this header, and the fields of its kind. Numbers are little-endian. A frame means the same on any
/// connection and in any order, and may be lost or repeated.
/// </summary>
/// <param name="Kind">What follows the header.</param>
/// <param name="Group">The sender's group; zero if it has none yet.</param>
/// <param name="From">The sender.</param>
/// <param name="To">The recipient; none in a greeting.</param>
internal readonly record struct Frame(FrameKind Kind, ulong Group, NodeId From, NodeId To)
{
    /// <summary>The size of the length and the checksum.</summary>
    public const int PrefixBytes = 8;

    /// <summary>Takes the next frame, with its prefix, from a connection's bytes. Returns false if it has not arrived yet.</summary>
    /// <exception cref="InvalidDataException">The frame is too large.</exception>
    public static bool TrySplit(ref ReadOnlySequence<byte> input, out ReadOnlySequence<byte> frame)
    {
        frame = default;
        var reader = new SequenceReader<byte>(input);
        if (!reader.TryReadLittleEndian(out int length))
        {
            return false;
        }

        if ((uint)length > DriverLimits.FrameBytesMax)
        {
            throw new InvalidDataException($"it announces a frame of {(uint)length} bytes, and the limit is {DriverLimits.FrameBytesMax}");
        }

        if (input.Length < PrefixBytes + length)
        {
            return false;
        }

        frame = input.Slice(0, PrefixBytes + length);
        input = input.Slice(frame.End);
        return true;
    }

    /// <summary>Verifies a frame, and reads its header.</summary>
    /// <exception cref="InvalidDataException">The frame is damaged.</exception>
    public static Frame Open(ReadOnlySpan<byte> frame, out FieldReader fields)
    {
        var body = frame[PrefixBytes..];
        if (BinaryPrimitives.ReadUInt32LittleEndian(frame[sizeof(int)..]) != Crc32C.Of(body))
        {
            throw new InvalidDataException("a frame does not match its checksum");
        }

        fields = new(body);
        var header = new Frame((FrameKind)fields.Byte(), fields.Number(), new(fields.Number()), new(fields.Number()));
        FieldReader.Require(header.Kind is >= FrameKind.Hello and <= FrameKind.Defeat, "an unknown kind");
        FieldReader.Require(header.From != NodeId.None && !LocalNodes.Contains(header.From), "no sender");
        return header;
    }

    /// <summary>Clears the writer, and starts a frame with this header.</summary>
    public FieldWriter Begin(FieldWriter output) =>
        output.Clear().Number(0).Byte((byte)Kind).Number(Group).Number(From.Value).Number(To.Value);

    /// <summary>Fills in the prefix of the frame that the writer has.</summary>
    public static ReadOnlySpan<byte> Seal(FieldWriter output)
    {
        var frame = output.Written;
        var body = frame[PrefixBytes..];
        Invariant.Check(body.Length <= DriverLimits.FrameBytesMax);
        BinaryPrimitives.WriteInt32LittleEndian(frame, body.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(frame[sizeof(int)..], Crc32C.Of(body));
        return frame;
    }
}
