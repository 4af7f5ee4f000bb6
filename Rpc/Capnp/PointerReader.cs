using System.Runtime.CompilerServices;

namespace Wetware.Capnp;

/// <summary>
/// A pointer of any kind in a message (AnyPointer). Read its object as the type that the schema declares. The pointer needs no disposal,
/// and is valid as long as its message is open. The default value is the null pointer.
/// </summary>
public readonly struct PointerReader : IPointerReader<PointerReader>
{
    private readonly Segment? _segment;
    private readonly byte[] _bytes;
    private readonly int _position;
    private readonly ushort _nesting;
    private readonly ushort _generation;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal PointerReader(Segment segment, ushort generation, byte[] bytes, int position, int nesting)
    {
        _segment = segment;
        _generation = generation;
        _bytes = bytes;
        _position = position;
        _nesting = (ushort)nesting;
    }

    /// <summary>Whether the pointer is null.</summary>
    public bool IsNull => Live is null || Wire.Read<ulong>(_bytes, _position) == 0;

    /// <summary>The kind of object that the pointer refers to.</summary>
    /// <exception cref="DecodeException">The pointer is malformed.</exception>
    public PointerKind Kind => WireReader.KindOf(Live, _bytes, _position);

    /// <summary>The message that contains the pointer; null for the default value.</summary>
    public MessageArena? Message => Live?.Arena;

    private Segment? Live
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get
        {
            _segment?.Check(_generation);
            return _segment;
        }
    }

    /// <inheritdoc/>
    public static PointerReader Read(PointerReader pointer) => pointer;

    /// <summary>Follows the pointer to an object of any type.</summary>
    public T Get<T>()
        where T : IPointerReader<T> => T.Read(this);

    /// <summary>Follows the pointer to a struct; the empty struct if it is null.</summary>
    /// <exception cref="DecodeException">The pointer is malformed or refers to another type.</exception>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public StructReader GetStruct() => WireReader.ReadStruct(Live, _bytes, _position, _nesting);

    /// <summary>Follows the pointer to a list of any kind; the empty list if it is null.</summary>
    /// <exception cref="DecodeException">The pointer is malformed or refers to another type.</exception>
    public ListReader GetList() => WireReader.ReadList(Live, _bytes, _position, _nesting);

    /// <summary>Follows the pointer to text; empty if it is null.</summary>
    /// <exception cref="DecodeException">The pointer is malformed or refers to another type, or the text does not end in NUL.</exception>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public TextReader GetText()
    {
        var (segment, bytes) = (Live, _bytes);
        var count = WireReader.ReadBytes(ref segment, ref bytes, _position, _nesting, out var start);
        if (count <= 0)
        {
            return count < 0 ? default : Unterminated();
        }

        return Wire.Read<byte>(bytes, start + count - 1) == 0 ? new TextReader(new(segment!, start, count - 1)) : Unterminated();
    }

    /// <summary>Follows the pointer to bytes; empty if it is null.</summary>
    /// <exception cref="DecodeException">The pointer is malformed or refers to another type.</exception>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public DataReader GetData()
    {
        var (segment, bytes) = (Live, _bytes);
        var count = WireReader.ReadBytes(ref segment, ref bytes, _position, _nesting, out var start);
        return count < 0 ? default : new DataReader(segment!, start, count);
    }

    /// <summary>The capability that the pointer refers to, borrowed from the message.</summary>
    /// <returns>Null if the pointer is null or its index is not in the message's table.</returns>
    /// <exception cref="DecodeException">The pointer refers to another type.</exception>
    public ICapability? GetCapability() => TryGetCapabilityIndex(out var index) ? _segment!.Arena.Capabilities[index] : null;

    /// <summary>The pointer's index in the message's capability table.</summary>
    /// <returns>False if the pointer is null.</returns>
    /// <exception cref="DecodeException">The pointer does not refer to a capability.</exception>
    public bool TryGetCapabilityIndex(out uint index)
    {
        index = 0;
        if (IsNull)
        {
            return false;
        }

        var segment = _segment!;
        var bytes = _bytes;
        var target = 0L;
        var pointer = WireReader.FollowFar(ref segment, ref bytes, WirePointer.Load(bytes, _position), ref target);
        if (!pointer.IsCapability)
        {
            DecodeException.Throw("a capability was expected, but the message contains something else");
        }

        index = pointer.CapabilityIndex;
        return true;
    }

    private static TextReader Unterminated() => throw new DecodeException("a text does not end in NUL");
}
