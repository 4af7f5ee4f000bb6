using Wetware.Capnp;
using Wetware.Capnp.Dynamic;

namespace Wetware.Compiler.Tools;

/// <summary>Unpacks one message at a time, because two packed bytes can expand to about two thousand.</summary>
internal sealed class PackedInput(ReadOnlyMemory<byte> packed, long bytesMax)
{
    private const int StepBytes = 4096;

    // These limits are only for parsing the segment table. The size of the message is checked separately.
    private static readonly ReaderLimits AnySize = new() { TraversalWordsMax = CompilerLimits.InputBytesMax / 8 };

    private readonly LimitedOutput _words = new(bytesMax, "the unpacked message");
    private ReadOnlyMemory<byte> _rest = packed;
    private Unpacker _unpacker;

    public bool HasMore => !_rest.IsEmpty || _unpacker.IsInsideRun;

    /// <summary>The next unpacked message with its segment table, valid until the next call.</summary>
    public ReadOnlyMemory<byte> NextFrame()
    {
        _words.Clear();
        FrameHeader header;
        do
        {
            Fill(_words.Take(8));
        } while (FrameHeader.TryParse(_words.Written.Span, AnySize, out header) != FrameStatus.Ready);

        Fill(_words.Take(header.TotalBytes - _words.Written.Length));
        return _words.Written;
    }

    /// <summary>Unpacks all remaining input as one segment.</summary>
    public ReadOnlyMemory<byte> Segment()
    {
        while (HasMore)
        {
            var length = Unpack(_words.GetSpan(StepBytes)[..StepBytes]);
            _words.Advance(length > 0 ? length : throw CutOff());
        }

        return _words.Written;
    }

    private static DecodeException CutOff() => new("the packed input is cut off");

    private void Fill(Span<byte> room)
    {
        if (Unpack(room) < room.Length)
        {
            throw CutOff();
        }
    }

    private int Unpack(Span<byte> room)
    {
        var input = _rest.Span;
        var length = room.Length;
        _unpacker.Unpack(ref input, ref room);
        _rest = _rest[^input.Length..];
        return length - room.Length;
    }
}
