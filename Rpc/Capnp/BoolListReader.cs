using System.Collections;
using System.Runtime.CompilerServices;

namespace Wetware.Capnp;

/// <summary>A list of Bool. Valid while its message is open. The default value is the empty list.</summary>
public readonly struct BoolListReader : IPointerReader<BoolListReader>, IIndexed<bool>, IReadOnlyList<bool>
{
    private readonly ListReader _raw;

    private BoolListReader(ListReader raw) => _raw = raw;

    /// <summary>The number of elements.</summary>
    public int Count => _raw.Count;

    /// <summary>The untyped list.</summary>
    public ListReader Raw => _raw;

    /// <inheritdoc/>
    public bool this[int index]
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => _raw.GetBool(index);
    }

    /// <inheritdoc/>
    public static BoolListReader Read(PointerReader pointer) => From(pointer.GetList());

    /// <summary>Views a list as this type.</summary>
    /// <exception cref="DecodeException">The type of the elements is incompatible.</exception>
    public static BoolListReader From(ListReader raw) => new(raw.ExpectBits());

    /// <summary>Enumerates the elements.</summary>
    public ListEnumerator<BoolListReader, bool> GetEnumerator() => new(this);

    IEnumerator<bool> IEnumerable<bool>.GetEnumerator() => BoxedList.Enumerate(this);

    IEnumerator IEnumerable.GetEnumerator() => BoxedList.Enumerate(this);

    /// <summary>The untyped list.</summary>
    public static implicit operator ListReader(BoolListReader list) => list._raw;

    /// <summary>The content in the notation of schemas, for logs and debuggers.</summary>
    public override string ToString() => ReaderText.Of(this);
}
