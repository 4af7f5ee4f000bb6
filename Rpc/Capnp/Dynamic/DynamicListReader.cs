using System.Collections;

namespace Wetware.Capnp.Dynamic;

/// <summary>A list with a type that is known at run time. Valid as long as its message.</summary>
public readonly struct DynamicListReader : IIndexed<DynamicValue>, IReadOnlyList<DynamicValue>
{
    private readonly ListReader _raw;

    /// <summary>Views a list as a type.</summary>
    /// <exception cref="DecodeException">The type of the elements is incompatible.</exception>
    public DynamicListReader(TypeSchema element, ListReader raw)
    {
        ArgumentNullException.ThrowIfNull(element);
        Element = element;
        _raw = element.ElementSize switch
        {
            ElementSize.Bit => raw.ExpectBits(),
            ElementSize.Pointer => raw.ExpectPointers(),
            ElementSize.InlineComposite => raw.ExpectStructs(),
            var size => raw.ExpectScalars(Wire.BitsOf(size)),
        };
    }

    /// <summary>The type of the elements.</summary>
    public TypeSchema Element { get; }

    /// <inheritdoc/>
    public int Count => _raw.Count;

    /// <summary>The untyped list.</summary>
    public ListReader Raw => _raw;

    /// <inheritdoc/>
    public DynamicValue this[int index] =>
        Element.ElementSize switch
        {
            ElementSize.Void => new DynamicValue(Element, 0UL),
            ElementSize.Bit => new DynamicValue(Element, _raw.GetBool(index) ? 1UL : 0),
            ElementSize.Byte => new DynamicValue(Element, _raw.GetScalar<byte>(index)),
            ElementSize.TwoBytes => new DynamicValue(Element, _raw.GetScalar<ushort>(index)),
            ElementSize.FourBytes => new DynamicValue(Element, _raw.GetScalar<uint>(index)),
            ElementSize.EightBytes => new DynamicValue(Element, _raw.GetScalar<ulong>(index)),
            ElementSize.InlineComposite => new DynamicValue(Element, _raw.GetStruct(index)),
            _ => new DynamicValue(Element, _raw.GetPointer(index)),
        };

    /// <summary>Enumerates the elements.</summary>
    public ListEnumerator<DynamicListReader, DynamicValue> GetEnumerator() => new(this);

    IEnumerator<DynamicValue> IEnumerable<DynamicValue>.GetEnumerator() => BoxedList.Enumerate(this);

    IEnumerator IEnumerable.GetEnumerator() => BoxedList.Enumerate(this);

    /// <summary>The content in the notation of schemas, for logs and debuggers.</summary>
    public override string ToString() => ReaderText.Of(this.Select(static value => value.Printable));
}
