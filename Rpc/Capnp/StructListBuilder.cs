using System.Collections;
using System.Runtime.CompilerServices;

namespace Wetware.Capnp;

/// <summary>
/// A list of structs under construction. Valid until its message is reset or disposed. The default value is
/// the empty list.
/// </summary>
/// <typeparam name="T">The builder of the elements.</typeparam>
public readonly struct StructListBuilder<T> : IListBuilder<StructListBuilder<T>>, IIndexed<T>, IReadOnlyList<T>
    where T : IStructBuilder<T>
{
    private readonly ListBuilder _raw;

    private StructListBuilder(ListBuilder raw) => _raw = raw;

    /// <summary>The number of elements.</summary>
    public int Count => _raw.Count;

    /// <summary>The untyped list.</summary>
    public ListBuilder Raw => _raw;

    /// <inheritdoc/>
    public T this[int index]
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => T.Wrap(_raw.GetStruct(index));
    }

    /// <inheritdoc/>
    public static StructListBuilder<T> Get(PointerBuilder pointer) => new(pointer.GetStructList(T.Size));

    /// <inheritdoc/>
    public static StructListBuilder<T> Init(PointerBuilder pointer, int count) => new(pointer.InitStructList(T.Size, count));

    /// <summary>Views a list as this type.</summary>
    public static StructListBuilder<T> From(ListBuilder raw) => new(raw);

    /// <summary>Enumerates the elements.</summary>
    public ListEnumerator<StructListBuilder<T>, T> GetEnumerator() => new(this);

    IEnumerator<T> IEnumerable<T>.GetEnumerator() => BoxedList.Enumerate(this);

    IEnumerator IEnumerable.GetEnumerator() => BoxedList.Enumerate(this);

    /// <summary>The untyped list.</summary>
    public static implicit operator ListBuilder(StructListBuilder<T> list) => list._raw;
}
