using System.Runtime.CompilerServices;

namespace Wetware.Capnp;

/// <summary>
/// An untyped list in a message (AnyList). The typed lists are views of it. It needs no disposal, and is valid as long as its
/// message is open. The default value is the empty list.
/// </summary>
public readonly struct ListReader : IPointerReader<ListReader>
{
    private readonly Segment? _segment;
    private readonly byte[] _bytes;
    private readonly int _start;
    private readonly int _count;
    private readonly int _stepBits;
    private readonly int _dataBits;
    private readonly ushort _pointers;
    private readonly ushort _nesting;
    private readonly ElementSize _elementSize;
    private readonly ushort _generation;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal ListReader(
        Segment segment,
        byte[] bytes,
        int start,
        int count,
        int stepBits,
        int dataBits,
        ushort pointers,
        ushort nesting,
        ElementSize elementSize
    )
    {
        _segment = segment;
        _generation = segment.Generation;
        _bytes = bytes;
        _start = start;
        _count = count;
        _stepBits = stepBits;
        _dataBits = dataBits;
        _pointers = pointers;
        _nesting = nesting;
        _elementSize = elementSize;
    }

    /// <summary>The number of elements.</summary>
    public int Count => _count;

    /// <summary>The layout of the elements.</summary>
    public ElementSize ElementSize => _elementSize;

    /// <summary>The size of the elements if they are structs or can be read as structs.</summary>
    public StructSize StructSize => new((ushort)((_dataBits + 63) >> 6), _pointers);

    internal int Start => _start;

    internal int StepBits => _stepBits;

    internal bool IsDefault => _segment is null;

    internal byte[] Bytes
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get
        {
            _segment!.Check(_generation);
            return _bytes;
        }
    }

    /// <inheritdoc/>
    public static ListReader Read(PointerReader pointer) => pointer.GetList();

    /// <summary>An element as a struct. A scalar or pointer reads as the first field of a struct.</summary>
    /// <exception cref="DecodeException">The elements are bits, which cannot be read as structs.</exception>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public StructReader GetStruct(int index)
    {
        CheckIndex(index);
        if (_elementSize == ElementSize.Bit)
        {
            ThrowIncompatible();
        }

        if (_nesting == 0)
        {
            DecodeException.Throw("the message is nested too deeply");
        }

        return new StructReader(
            _segment!,
            Bytes,
            _start + (int)(((long)index * _stepBits) >> 3),
            _dataBits >> 3,
            _pointers,
            (ushort)(_nesting - 1)
        );
    }

    /// <summary>An element as a pointer. Structs read as their first pointer.</summary>
    /// <exception cref="DecodeException">The elements contain no pointers.</exception>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public PointerReader GetPointer(int index)
    {
        CheckIndex(index);
        if (_pointers == 0)
        {
            ThrowIncompatible();
        }

        return new PointerReader(
            _segment!,
            _generation,
            _bytes,
            _start + (int)(((long)index * _stepBits) >> 3) + (_dataBits >> 3),
            _nesting
        );
    }

    /// <summary>An element as a scalar. Structs read as the start of their data section.</summary>
    /// <exception cref="DecodeException">The elements are too small.</exception>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public T GetScalar<T>(int index)
        where T : unmanaged
    {
        CheckIndex(index);
        if (_dataBits < Unsafe.SizeOf<T>() * 8)
        {
            ThrowIncompatible();
        }

        return Wire.Read<T>(Bytes, _start + (int)(((long)index * _stepBits) >> 3));
    }

    /// <summary>An element of a list of Bool.</summary>
    /// <exception cref="DecodeException">The elements are not bits.</exception>
    public bool GetBool(int index)
    {
        CheckIndex(index);
        if (_elementSize != ElementSize.Bit)
        {
            ThrowIncompatible();
        }

        return ((Wire.Read<byte>(Bytes, _start + (index >> 3)) >> (index & 7)) & 1) != 0;
    }

    /// <summary>Checks that the elements can be read as scalars of this many bits.</summary>
    internal ListReader ExpectScalars(int bits)
    {
        if (_segment is not null && (_dataBits < bits || (_elementSize == ElementSize.Bit && bits > 0)))
        {
            ThrowIncompatible();
        }

        return this;
    }

    internal ListReader ExpectBits()
    {
        if (_segment is not null && _elementSize != ElementSize.Bit)
        {
            ThrowIncompatible();
        }

        return this;
    }

    internal ListReader ExpectPointers()
    {
        if (_segment is not null && _pointers == 0)
        {
            ThrowIncompatible();
        }

        return this;
    }

    internal ListReader ExpectStructs()
    {
        if (_elementSize == ElementSize.Bit && _segment is not null)
        {
            ThrowIncompatible();
        }

        return this;
    }

    /// <summary>The bytes of the elements, which must be contiguous.</summary>
    internal ReadOnlySpan<byte> Packed(int elementBytes) => _segment is null ? default : Bytes.AsSpan(_start, _count * elementBytes);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void CheckIndex(int index)
    {
        if ((uint)index >= (uint)_count)
        {
            ThrowIndex();
        }
    }

    private static void ThrowIndex() => throw new ArgumentOutOfRangeException(null, "the list has fewer elements");

    private static void ThrowIncompatible() => DecodeException.Throw("the elements of a list have an incompatible type");
}
