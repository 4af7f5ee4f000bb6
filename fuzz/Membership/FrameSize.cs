using System.Buffers;
using Wetware.Membership.Gossip;
using Wetware.Membership.Gossip.Wire;

namespace Wetware.Fuzz.Membership;

/// <summary>Computes the size of a frame on the wire, including its seal, by encoding it.</summary>
internal sealed class FrameSize : IDisposable
{
    /// <summary>
    /// The bytes of a frame's header: its kind, keys, short name, and its number at the size that it has after some hours.
    /// </summary>
    private const int HeaderBytes = 14;

    /// <summary>The session key in a frame that introduces its sender, at most: once two members know each other it is left out.</summary>
    private const int SessionBytes = FrameSeal.SessionBytes - 1;

    private readonly FrameCodec _codec = new();
    private readonly ArrayBufferWriter<byte> _output = new(64 * 1024);

    public void Dispose() => _codec.Dispose();

    internal int Of(Frame frame)
    {
        _output.ResetWrittenCount();
        _codec.Write(frame, _output);
        var introduces = frame.Records.Exists(record => record.Tail == frame.From);
        return HeaderBytes + (introduces ? SessionBytes : 0) + _output.WrittenCount + FrameSeal.TagBytes;
    }
}
