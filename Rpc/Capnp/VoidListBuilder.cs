using System.Collections;
using System.Runtime.CompilerServices;

namespace Wetware.Capnp;

/// <summary>
/// A list of Void under construction, which has only a count. Valid until its message is reset or disposed. The
/// default value is the empty list.
/// </summary>
public readonly struct VoidListBuilder : IListBuilder<VoidListBuilder>, IIndexed<Void>, IReadOnlyList<Void>
{
    private readonly ListBuilder _raw;

    private VoidListBuilder(ListBuilder raw) => _raw = raw;

    /// <summary>The number of elements.</summary>
    public int Count => _raw.Count;

    /// <summary>The untyped list.</summary>
    public ListBuilder Raw => _raw;

    /// <inheritdoc/>
    public Void this[int index]
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => default;
    }

    /// <inheritdoc/>
    public static VoidListBuilder Get(PointerBuilder pointer) => new(pointer.GetList().ExpectScalars(0));

    /// <inheritdoc/>
    public static VoidListBuilder Init(PointerBuilder pointer, int count) => new(pointer.InitList(ElementSize.Void, count));

    /// <summary>Views a list as this type.</summary>
    public static VoidListBuilder From(ListBuilder raw) => new(raw.ExpectScalars(0));

    /// <summary>The list as a reader.</summary>
    public VoidListReader AsReader() => VoidListReader.From(_raw.AsReader());

    /// <summary>Enumerates the elements.</summary>
    public ListEnumerator<VoidListBuilder, Void> GetEnumerator() => new(this);

    IEnumerator<Void> IEnumerable<Void>.GetEnumerator() => BoxedList.Enumerate(this);

    IEnumerator IEnumerable.GetEnumerator() => BoxedList.Enumerate(this);

    /// <summary>The untyped list.</summary>
    public static implicit operator ListBuilder(VoidListBuilder list) => list._raw;
}
