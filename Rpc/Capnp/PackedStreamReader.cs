using System.Buffers;
using System.Buffers.Binary;
using Wetware.Core;

namespace Wetware.Capnp;

/// <summary>
/// Reads packed messages from a stream in pieces of any size. It unpacks into the memory of a <see cref="MessageReader"/>. Each input byte
/// is read once. Invariant: memory for a message is allocated after its size has been checked.
/// </summary>
public sealed class PackedStreamReader
{
    private readonly ReaderLimits _limits;
    private readonly byte[] _joined = new byte[Unpacker.GroupBytesMax];
    private Unpacker _unpacker;
    private Phase _phase;
    private int _filled;
    private FrameHeader _header;

    /// <summary>Creates a reader with the default limits.</summary>
    public PackedStreamReader()
        : this(ReaderLimits.Default) { }

    /// <summary>Creates a reader.</summary>
    /// <param name="limits">The limits for messages. The <see cref="MessageReader"/> must have the same limits.</param>
    public PackedStreamReader(ReaderLimits limits)
    {
        ArgumentNullException.ThrowIfNull(limits);
        _limits = limits;
    }

    private enum Phase
    {
        FirstWord,
        Table,
        Body,
    }

    /// <summary>Whether a message is incomplete. A stream that ends in this state is truncated.</summary>
    public bool IsInsideMessage => _phase != Phase.FirstWord || _filled > 0 || _unpacker.IsInsideRun;

    /// <summary>Unpacks the received bytes.</summary>
    /// <param name="input">The received bytes. Those that were used are removed. The rest, up to 9 bytes, must be passed again with more
    /// bytes after it.</param>
    /// <param name="message">The reader, which must be the same for all pieces of a message and must not be used between them.</param>
    /// <returns>Whether a complete message is open in <paramref name="message"/>. If not, try again with more bytes.</returns>
    /// <exception cref="DecodeException">The message is malformed or exceeds a limit. The stream cannot be used further.</exception>
    public bool TryRead(ref ReadOnlySequence<byte> input, MessageReader message)
    {
        ArgumentNullException.ThrowIfNull(message);
        if (_phase == Phase.FirstWord && _filled == 0)
        {
            message.Close();
        }

        while (true)
        {
            var wanted = Wanted(message);
            Fill(ref input, message.OwnMemory(wanted).Span);
            if (_filled < wanted)
            {
                return false;
            }

            if (Advance(message))
            {
                return true;
            }
        }
    }

    /// <summary>Discards an incomplete message.</summary>
    public void Reset()
    {
        _unpacker = default;
        _phase = Phase.FirstWord;
        _filled = 0;
    }

    private int Wanted(MessageReader message) =>
        _phase switch
        {
            Phase.FirstWord => 8,
            Phase.Table => FrameHeader.TableWords(SegmentsClaimed(message)) * 8,
            _ => (int)_header.TotalBytes,
        };

    /// <summary>Moves on to the next part of the message (first word, segment table, content), once the current part is complete.</summary>
    /// <returns>Whether the message is complete.</returns>
    private bool Advance(MessageReader message)
    {
        switch (_phase)
        {
            case Phase.FirstWord:
                // Throws if there are too many segments.
                _ = FrameHeader.TryParse(message.OwnMemory(8).Span, _limits, out _);
                message.GrowOwned(8, FrameHeader.TableWords(SegmentsClaimed(message)) * 8);
                _phase = Phase.Table;
                return false;
            case Phase.Table:
                var status = FrameHeader.TryParse(message.OwnMemory(_filled).Span, _limits, out _header);
                Invariant.Check(status == FrameStatus.Ready);
                message.GrowOwned(_filled, (int)_header.TotalBytes);
                _phase = Phase.Body;
                return false;
            default:
                if (_unpacker.IsInsideRun)
                {
                    DecodeException.Throw("a packed run reaches beyond its message");
                }

                message.OpenOwned(_header);
                _phase = Phase.FirstWord;
                _filled = 0;
                return true;
        }
    }

    private void Fill(ref ReadOnlySequence<byte> input, Span<byte> memory)
    {
        while (_filled < memory.Length)
        {
            var output = memory[_filled..];
            var first = input.FirstSpan;
            if (first.Length < _joined.Length && first.Length < input.Length)
            {
                // A packed group (a tag and its bytes) may span two buffers.
                var length = (int)Math.Min(_joined.Length, input.Length);
                input.Slice(0, length).CopyTo(_joined);
                first = _joined.AsSpan(0, length);
            }

            var before = first.Length;
            _unpacker.Unpack(ref first, ref output);
            var used = before - first.Length;
            var progress = memory.Length - output.Length - _filled;
            input = input.Slice(used);
            _filled += progress;
            if (used == 0 && progress == 0)
            {
                return;
            }
        }
    }

    private static int SegmentsClaimed(MessageReader message) =>
        (int)(BinaryPrimitives.ReadUInt32LittleEndian(message.OwnMemory(4).Span) + 1);
}
