using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Wetware.Core;

namespace Wetware.Capnp;

/// <summary>
/// A received message. A reader is reusable: each <c>Open</c> or <c>TryRead</c> closes the previous message. Memory that is
/// backed by an array is read in place and must not change until the next open, <see cref="Close"/> or disposal. Other
/// memory is copied to pooled memory first.
/// </summary>
public sealed class MessageReader : MessageArena
{
    private readonly ReaderLimits _limits;
    private byte[]? _owned;
    private PackedStreamReader? _packed;

    // Whether the open message has failed the check for amplification, which is then not repeated.
    private bool _isRefused;

    /// <summary>Creates a reader with the default limits.</summary>
    public MessageReader()
        : this(ReaderLimits.Default) { }

    /// <summary>Creates a reader.</summary>
    /// <param name="limits">The limits for messages.</param>
    public MessageReader(ReaderLimits limits)
    {
        ArgumentNullException.ThrowIfNull(limits);
        Invariant.Check(limits.NestingMax is > 0 and <= ushort.MaxValue);
        _limits = limits;
    }

    /// <summary>
    /// Whether the memory that is passed to <c>Open</c> is reused afterwards, as that of a pool is. <see cref="DataReader.Memory"/> then copies.
    /// </summary>
    public bool IsInputReused { get; init; }

    /// <summary>The root pointer.</summary>
    /// <exception cref="DecodeException">The first segment is too short to hold a pointer, or no message is open.</exception>
    public PointerReader Root
    {
        get
        {
            var first = GetSegment(0);
            if (first.Length < 8)
            {
                DecodeException.Throw("the message has no root pointer");
            }

            return new PointerReader(first, first.Generation, first.Bytes, first.Start, Nesting);
        }
    }

    /// <summary>Reads the root object as <c>T</c>, which is usually a generated reader.</summary>
    public T GetRoot<T>()
        where T : IPointerReader<T> => T.Read(Root);

    /// <summary>Opens a message in the stream format, with its segment table.</summary>
    /// <param name="frame">The message without further bytes.</param>
    /// <exception cref="DecodeException">The table is malformed, or the message is incomplete or exceeds a limit.</exception>
    public void Open(ReadOnlyMemory<byte> frame)
    {
        var length = OpenPrefix(frame);
        if (length != frame.Length)
        {
            Close();
            DecodeException.Throw("there are extra bytes after the message");
        }
    }

    /// <summary>Opens the first of several messages, each with its segment table.</summary>
    /// <param name="frames">A complete message and any bytes after it.</param>
    /// <returns>The number of bytes of the message.</returns>
    /// <exception cref="DecodeException">The table is malformed, or the message is incomplete or exceeds a limit.</exception>
    public int OpenPrefix(ReadOnlyMemory<byte> frames)
    {
        Close();
        var status = FrameHeader.TryParse(frames.Span, _limits, out var header);
        if (status != FrameStatus.Ready || header.TotalBytes > frames.Length)
        {
            DecodeException.Throw("the message is truncated");
        }

        OpenFrame(frames[..(int)header.TotalBytes], header);
        return (int)header.TotalBytes;
    }

    /// <summary>Opens a message of one segment, without a table.</summary>
    public void OpenSegment(ReadOnlyMemory<byte> segment)
    {
        Close();
        CheckTotal(segment.Length);
        Attach(0, ArrayOf(segment));
        Begin(1);
    }

    /// <summary>Opens a message by its segments, without a table.</summary>
    public void OpenSegments(ReadOnlySpan<ReadOnlyMemory<byte>> segments)
    {
        Close();
        if (segments.Length == 0 || segments.Length > _limits.SegmentsMax)
        {
            DecodeException.Throw("the message has no segments, or too many");
        }

        var total = 0L;
        for (var i = 0; i < segments.Length; i++)
        {
            total += segments[i].Length;
        }

        CheckTotal(total);
        for (var i = 0; i < segments.Length; i++)
        {
            Attach(i, MemoryMarshal.TryGetArray(segments[i], out var array) && array.Array is not null ? array : segments[i].ToArray());
        }

        Begin(segments.Length);
    }

    /// <summary>Reads a message with its segment table from a stream's bytes and copies it to pooled memory.</summary>
    /// <param name="input">The received bytes. If they contain a complete message, it is removed from them.</param>
    /// <returns>Whether there was a complete message. If not, try again with more bytes.</returns>
    /// <exception cref="DecodeException">The message is malformed or exceeds a limit. The stream cannot be used further.</exception>
    public bool TryRead(ref ReadOnlySequence<byte> input)
    {
        Close();
        if (!FrameHeader.TryParse(input, _limits, out var header) || header.TotalBytes > input.Length)
        {
            return false;
        }

        var length = (int)header.TotalBytes;
        input.Slice(0, length).CopyTo(Own(length));
        input = input.Slice(length);
        OpenFrame(_owned.AsMemory(0, length), header);
        return true;
    }

    /// <summary>Opens the first of several packed messages.</summary>
    /// <param name="packed">A complete message, which is copied, and any bytes after it.</param>
    /// <returns>The number of bytes of the packed message.</returns>
    /// <exception cref="DecodeException">The message is malformed, truncated or too large.</exception>
    public int OpenPacked(ReadOnlyMemory<byte> packed)
    {
        var input = new ReadOnlySequence<byte>(packed);
        _packed ??= new PackedStreamReader(_limits);
        _packed.Reset();
        if (!_packed.TryRead(ref input, this))
        {
            DecodeException.Throw("the message is truncated");
        }

        return packed.Length - (int)input.Length;
    }

    /// <summary>Closes the message, disposes its capabilities and releases its memory.</summary>
    public void Close()
    {
        if (SegmentCount > 0)
        {
            Capabilities.Clear();
            for (var i = 0; i < SegmentCount; i++)
            {
                Attach(i, []);
                EndGeneration(SegmentAt(i));
            }

            SegmentCount = 0;
            RemainingWords = 0;
        }

        if (_owned is { Length: > Limits.RetainedBytesMax })
        {
            GiveBack();
        }
    }

    /// <summary>Resets the traversal limit, so that the message can be read again.</summary>
    public void ResetBudget() => RemainingWords = SegmentCount == 0 ? 0 : _limits.TraversalWordsMax;

    /// <summary>Returns a buffer that the reader owns and keeps for the next message.</summary>
    internal Memory<byte> OwnMemory(int length)
    {
        _ = Own(length);
        return _owned.AsMemory(0, length);
    }

    /// <summary>Grows the reader's own buffer, and keeps its first <c>keep</c> bytes.</summary>
    internal void GrowOwned(int keep, int length)
    {
        if (_owned is { } old && old.Length < length)
        {
            var grown = ByteArrays.Rent(length);
            old.AsSpan(0, keep).CopyTo(grown);
            _owned = grown;
            ByteArrays.Return(old);
        }
    }

    /// <summary>Opens the message that was written to the reader's own buffer.</summary>
    internal void OpenOwned(FrameHeader header) => OpenFrame(_owned.AsMemory(0, (int)header.TotalBytes), header);

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        Close();
        GiveBack();
    }

    private protected override bool Reuses(byte[] array) => IsInputReused || array == _owned;

    private protected override bool MayReadOn()
    {
        _isRefused = _isRefused || _limits.CountsRepeatedReads || !Amplification.IsAbsent(this, _limits.TraversalWordsMax);
        return !_isRefused;
    }

    private void OpenFrame(ReadOnlyMemory<byte> frame, FrameHeader header)
    {
        var array = ArrayOf(frame);
        var sizes = array.AsSpan(4);
        var offset = header.TableBytes;
        for (var i = 0; i < header.SegmentCount; i++)
        {
            var length = (int)BinaryPrimitives.ReadUInt32LittleEndian(sizes[(i * 4)..]) * 8;
            Attach(i, array.Slice(offset, length));
            offset += length;
        }

        Begin(header.SegmentCount);
    }

    private ArraySegment<byte> ArrayOf(ReadOnlyMemory<byte> memory)
    {
        if (MemoryMarshal.TryGetArray(memory, out var array) && array.Array is not null)
        {
            return array;
        }

        memory.Span.CopyTo(Own(memory.Length));
        return new ArraySegment<byte>(_owned!, 0, memory.Length);
    }

    private Span<byte> Own(int length)
    {
        if (_owned is null || _owned.Length < length)
        {
            GiveBack();
            _owned = ByteArrays.Rent(length);
        }

        return _owned.AsSpan(0, length);
    }

    private void GiveBack()
    {
        if (_owned is { } owned)
        {
            _owned = null;
            ByteArrays.Return(owned);
        }
    }

    private void Attach(int id, ArraySegment<byte> bytes)
    {
        // A segment consists of whole words. No pointer can refer to bytes after the last whole word.
        var segment = SegmentAt(id);
        segment.Bytes = bytes.Array ?? [];
        segment.Start = bytes.Offset;
        segment.End = bytes.Offset + (bytes.Count & ~7);
    }

    private void Begin(int segments)
    {
        SegmentCount = segments;
        _isRefused = false;
        RemainingWords = _limits.TraversalWordsMax;
        Nesting = _limits.NestingMax;
    }

    private void CheckTotal(long bytes)
    {
        if (bytes / 8 > _limits.TraversalWordsMax)
        {
            DecodeException.Throw("the message exceeds its traversal limit");
        }
    }
}
