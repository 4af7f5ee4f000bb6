using System.Buffers;
using Wetware.Core;
using Wetware.Core.Threading;

namespace Wetware.Protocol;

/// <summary>
/// A growing buffer whose memory is reused. Its owner returns it once no other code can use it, and otherwise leaves it to the garbage
/// collector. Not safe for concurrent use.
/// </summary>
internal sealed class PooledBuffer : IBufferWriter<byte>
{
    /// <summary>
    /// The minimum size of the backing array, in bytes. Most commands and replies fit, so they are not copied to a larger one.
    /// </summary>
    private const int BytesMin = 512;

    private byte[] _bytes = [];
    private int _count;
    private bool _isReturned;

    /// <summary>What was written. Valid until the next change.</summary>
    public ReadOnlyMemory<byte> Written => _bytes.AsMemory(0, _count);

    public static PooledBuffer Rent()
    {
        var buffer = Pool<PooledBuffer>.Rent();
        buffer._isReturned = false;
        return buffer;
    }

    /// <summary>Replaces the content by a copy of some bytes, and returns the copy.</summary>
    public ReadOnlyMemory<byte> Set(ReadOnlySpan<byte> bytes)
    {
        Clear();
        return Append(bytes);
    }

    /// <summary>Adds a copy of some bytes, and returns the copy. It is valid until the buffer grows.</summary>
    public ReadOnlyMemory<byte> Append(ReadOnlySpan<byte> bytes)
    {
        if (bytes.IsEmpty)
        {
            return default;
        }

        var copy = GetMemory(bytes.Length)[..bytes.Length];
        bytes.CopyTo(copy.Span);
        _count += bytes.Length;
        return copy;
    }

    public void Clear() => _count = 0;

    /// <summary>Drops what was written after some bytes.</summary>
    public void Truncate(int count) => _count = Math.Min(_count, count);

    public void Return()
    {
        Invariant.Check(!Interlocked.Exchange(ref _isReturned, true));
        ByteArrays.Return(_bytes);
        (_bytes, _count) = ([], 0);
        Pool<PooledBuffer>.Return(this);
    }

    public void Advance(int count)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan((uint)count, (uint)(_bytes.Length - _count), nameof(count));
        _count += count;
    }

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        Reserve(Math.Max(1, sizeHint));
        return _bytes.AsMemory(_count);
    }

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    /// <summary>Makes room for more bytes, so that the buffer does not grow while they are written.</summary>
    public void Reserve(int bytes)
    {
        if (bytes > _bytes.Length - _count)
        {
            // A returned buffer has no array, so each write to it comes here.
            Invariant.Check(!_isReturned);
            var grown = ByteArrays.Rent(Math.Max(checked(_count + bytes), (int)Math.Clamp(2L * _count, BytesMin, Array.MaxLength)));
            _bytes.AsSpan(0, _count).CopyTo(grown);
            ByteArrays.Return(_bytes);
            _bytes = grown;
        }
    }
}
