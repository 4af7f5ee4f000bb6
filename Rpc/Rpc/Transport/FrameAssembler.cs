using System.Buffers.Binary;
using Wetware.Core;

namespace Wetware.Rpc.Transport;

/// <summary>
/// Splits a byte stream into frames (Cap'n Proto's "Serialization Over a Stream"). The receiver writes bytes to <see cref="Free"/>, reports
/// their number, and takes frames until none is left. Small frames are copied out of a shared buffer. The rest of a large frame is received
/// directly into its own memory. That memory grows with what has arrived: a peer that only announces a large frame gets little. Invariant:
/// the size of a frame is checked before memory is allocated for it.
/// </summary>
/// <param name="frameBytesMax">The maximum size of a frame in bytes.</param>
/// <param name="mayRest">
/// Whether the receiver calls <see cref="Rest"/> to give up the receive buffer while idle. If so, that buffer comes from the array pool and
/// is not pinned.
/// </param>
internal sealed class FrameAssembler(int frameBytesMax, bool mayRest = false)
{
    private byte[] _shared = mayRest ? [] : GC.AllocateUninitializedArray<byte>(Limits.ReceiveBytes, pinned: true);
    private int _start;
    private int _end;
    private Frame? _direct;
    private int _directFilled;
    private int _directLength;
    private int _directFirst = Limits.FrameBytesFirst;
    private bool _expectLarge;

    /// <summary>Whether part of a frame has arrived.</summary>
    public bool IsInsideFrame => _direct is not null || _end > _start;

    /// <summary>Bytes of memory that an incomplete large frame takes.</summary>
    public int PartialBytes => _direct?.Bytes.Length ?? 0;

    /// <summary>The memory for the next bytes. Never empty.</summary>
    public Memory<byte> Free
    {
        get
        {
            if (_direct is not null)
            {
                return _direct.Bytes.AsMemory(_directFilled, _direct.Length - _directFilled);
            }

            if (_shared.Length == 0)
            {
                _shared = ByteArrays.Rent(Limits.ReceiveBytes);
            }

            if (_start > 0)
            {
                Compact();
            }

            // A large frame is often followed by another. Only the beginning of the next one is read here, so that its rest can be
            // received directly.
            var length = _shared.Length - _end;
            return _shared.AsMemory(_end, _expectLarge && _end == 0 ? Math.Min(length, PeekBytes) : length);
        }
    }

    /// <summary>
    /// The memory for the bytes after <see cref="Free"/>, for a receiver that can fill two buffers at once. It receives the first bytes of
    /// the frame that follows a large one.
    /// </summary>
    public Memory<byte> Behind => _direct is null || _direct.Length < _directLength ? default : _shared.AsMemory(0, PeekBytes);

    private const int PeekBytes = 4 * 1024;

    // Growing a frame copies its content. With a factor of 4, all copies add up to about a third of the last allocation.
    private const int GrowthFactor = 4;

    /// <summary>Reports that bytes were written to <see cref="Free"/>, and to <see cref="Behind"/> once that was full.</summary>
    public void Filled(int count)
    {
        if (_direct is not null)
        {
            var inFrame = Math.Min(count, _direct.Length - _directFilled);
            _directFilled += inFrame;
            _end = count - inFrame;
            Invariant.Check(_start == 0 && _end <= PeekBytes);
            if (_directFilled == _direct.Length && _direct.Length < _directLength)
            {
                _direct.Grow((int)Math.Min(_directLength, (long)_direct.Length * GrowthFactor));
            }
        }
        else
        {
            _end += count;
            Invariant.Check(_end <= _shared.Length);
        }
    }

    /// <summary>Takes the next whole frame.</summary>
    /// <param name="frame">Owned by the caller.</param>
    /// <returns>False if more bytes are needed.</returns>
    /// <exception cref="FrameException">The frame is larger than allowed. The stream cannot be used any more.</exception>
    public bool TryTake(out Frame? frame)
    {
        frame = null;
        if (_direct is not null)
        {
            if (_directFilled < _directLength)
            {
                return false;
            }

            // The next large frame often has a similar size, so size its first allocation accordingly.
            _directFirst = Math.Clamp(_directLength, Limits.FrameBytesFirst, Limits.FrameBytesFirstMax);
            frame = _direct;
            _direct = null;
            return true;
        }

        var waiting = _shared.AsSpan(_start, _end - _start);
        if (!TryMeasure(waiting, out var length))
        {
            return false;
        }

        _expectLarge = length >= Limits.FrameBytesDirect;
        if (waiting.Length >= length)
        {
            frame = Frame.Rent(length);
            waiting[..length].CopyTo(frame.Bytes);
            _start += length;
            return true;
        }

        if (_expectLarge)
        {
            _directLength = length;
            _direct = Frame.Rent(Math.Min(length, _directFirst));
            waiting.CopyTo(_direct.Bytes);
            _directFilled = waiting.Length;
            _start = _end = 0;
        }

        return false;
    }

    /// <summary>
    /// Returns the buffer to the pool until more bytes arrive, unless it contains part of a frame. So idle connections hold no buffers.
    /// </summary>
    public void Rest()
    {
        Invariant.Check(mayRest);
        if (!IsInsideFrame && _shared.Length > 0)
        {
            ByteArrays.Return(_shared);
            _shared = [];
            _start = _end = 0;
        }
    }

    /// <summary>Frees the memory of an incomplete frame.</summary>
    public void Drop()
    {
        _direct?.Release();
        _direct = null;
        _start = _end = 0;
        if (mayRest)
        {
            Rest();
        }
    }

    private bool TryMeasure(ReadOnlySpan<byte> bytes, out int length)
    {
        length = 0;
        if (bytes.Length < sizeof(uint))
        {
            return false;
        }

        var segmentsLess1 = BinaryPrimitives.ReadUInt32LittleEndian(bytes);
        if (segmentsLess1 >= Limits.FrameSegmentsMax)
        {
            throw new FrameException($"a frame of {segmentsLess1 + 1L} segments; at most {Limits.FrameSegmentsMax} are allowed");
        }

        var segments = (int)segmentsLess1 + 1;
        var header = (((segments + 1) * sizeof(uint)) + 7) & ~7;
        if (bytes.Length < header)
        {
            return false;
        }

        long total = header;
        for (var i = 0; i < segments; i++)
        {
            total += (long)BinaryPrimitives.ReadUInt32LittleEndian(bytes[((i + 1) * sizeof(uint))..]) * 8;
        }

        if (total > frameBytesMax)
        {
            throw new FrameException($"a frame of {total} bytes; at most {frameBytesMax} are allowed");
        }

        length = (int)total;
        return true;
    }

    private void Compact()
    {
        if (_end > _start)
        {
            _shared.AsSpan(_start, _end - _start).CopyTo(_shared);
        }

        _end -= _start;
        _start = 0;
    }
}
