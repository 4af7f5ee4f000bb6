using System.ComponentModel;
using System.Runtime.CompilerServices;

namespace Wetware.Capnp;

/// <summary>Bytes in a message. Valid while its message is open. The default value is empty.</summary>
public readonly struct DataReader : IPointerReader<DataReader>
{
    private readonly Segment? _segment;
    private readonly int _start;
    private readonly int _length;
    private readonly ushort _generation;

    internal DataReader(Segment segment, int start, int length)
    {
        _segment = segment;
        _generation = segment.Generation;
        _start = start;
        _length = length;
    }

    /// <summary>The bytes in place. Do not use the span after the message has ended.</summary>
    public ReadOnlySpan<byte> Span => new(Bytes, _start, _length);

    /// <summary>
    /// The bytes, which stay valid after the message has ended. Each use of this property copies them, unless the message is read in place
    /// from an array that you have given to a <see cref="MessageReader"/>.
    /// </summary>
    public ReadOnlyMemory<byte> Memory => Confirm(_segment?.Arena.Lend(DangerousGetMemory(), _segment.Bytes) ?? default);

    /// <summary>The number of bytes.</summary>
    public int Length => _length;

    /// <summary>Whether there are no bytes.</summary>
    public bool IsEmpty => _length == 0;

    private byte[]? Bytes
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get
        {
            _segment?.Check(_generation);
            return _segment?.Bytes;
        }
    }

    /// <inheritdoc/>
    public static DataReader Read(PointerReader pointer) => pointer.GetData();

    /// <summary>The bytes in place. Once the message has ended, the memory shows the data of other messages.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public ReadOnlyMemory<byte> DangerousGetMemory() => new(Bytes, _start, _length);

    /// <summary>A copy of the bytes.</summary>
    public byte[] ToArray() => Confirm(Span.ToArray());

    /// <summary>The bytes.</summary>
    public static implicit operator ReadOnlySpan<byte>(DataReader data) => data.Span;

    /// <summary>The content in the notation of schemas, for logs and debuggers.</summary>
    public override string ToString() => ReaderText.Of(this);

    /// <summary>Returns a copy of the bytes, unless another thread has ended the message while it was made.</summary>
    internal T Confirm<T>(T copy)
    {
        Volatile.ReadBarrier();
        _segment?.Check(_generation);
        return copy;
    }
}
