using System.Buffers;
using Wetware.Membership.Gossip;
using Wetware.Membership.Gossip.Wire;

namespace Wetware.Fuzz.Membership;

/// <summary>Computes the size of a gossip frame on the wire by encoding it, and adds the overhead of its encryption.</summary>
internal sealed class FrameSize : IDisposable
{
    /// <summary>
    /// The bytes of a frame's header: its kind, keys, short name, and its frame number, at the encoded size that this number reaches after
    /// some hours.
    /// </summary>
    private const int HeaderBytes = 14;

    /// <summary>
    /// The most bytes that the sender's session key adds to a frame that introduces the sender. Once two members know each other, the key
    /// is left out.
    /// </summary>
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
