using System.Collections;
using System.Runtime.CompilerServices;

namespace Wetware.Capnp;

/// <summary>
/// A list of enum values under construction. Valid until its message is reset or disposed. The default value
/// is the empty list.
/// </summary>
/// <typeparam name="T">A C# enum over <see cref="ushort"/>.</typeparam>
public readonly struct EnumListBuilder<T> : IListBuilder<EnumListBuilder<T>>, IIndexed<T>, IReadOnlyList<T>
    where T : unmanaged, Enum
{
    private readonly ListBuilder _raw;

    private EnumListBuilder(ListBuilder raw) => _raw = raw;

    /// <summary>The number of elements.</summary>
    public int Count => _raw.Count;

    /// <summary>The untyped list.</summary>
    public ListBuilder Raw => _raw;

    /// <inheritdoc/>
    public T this[int index]
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => Unsafe.BitCast<ushort, T>(_raw.GetScalar<ushort>(index));
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        set => _raw.SetScalar(index, Unsafe.BitCast<T, ushort>(value));
    }

    /// <inheritdoc/>
    public static EnumListBuilder<T> Get(PointerBuilder pointer) => new(pointer.GetList().ExpectScalars(16));

    /// <inheritdoc/>
    public static EnumListBuilder<T> Init(PointerBuilder pointer, int count) => new(pointer.InitList(ElementSize.TwoBytes, count));

    /// <summary>Views a list as this type.</summary>
    public static EnumListBuilder<T> From(ListBuilder raw) => new(raw.ExpectScalars(16));

    /// <summary>The list as a reader.</summary>
    public EnumListReader<T> AsReader() => EnumListReader<T>.From(_raw.AsReader());

    /// <summary>Enumerates the elements.</summary>
    public ListEnumerator<EnumListBuilder<T>, T> GetEnumerator() => new(this);

    IEnumerator<T> IEnumerable<T>.GetEnumerator() => BoxedList.Enumerate(this);

    IEnumerator IEnumerable.GetEnumerator() => BoxedList.Enumerate(this);

    /// <summary>The untyped list.</summary>
    public static implicit operator ListBuilder(EnumListBuilder<T> list) => list._raw;
}
