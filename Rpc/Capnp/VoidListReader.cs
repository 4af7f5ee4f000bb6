using System.Collections;
using System.Runtime.CompilerServices;

namespace Wetware.Capnp;

/// <summary>
/// A list of Void, which has only a count. Valid while its message is open. The default value is the empty list.
/// </summary>
public readonly struct VoidListReader : IPointerReader<VoidListReader>, IIndexed<Void>, IReadOnlyList<Void>
{
    private readonly ListReader _raw;

    private VoidListReader(ListReader raw) => _raw = raw;

    /// <summary>The number of elements.</summary>
    public int Count => _raw.Count;

    /// <summary>The untyped list.</summary>
    public ListReader Raw => _raw;

    /// <inheritdoc/>
    public Void this[int index]
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => default;
    }

    /// <inheritdoc/>
    public static VoidListReader Read(PointerReader pointer) => From(pointer.GetList());

    /// <summary>Views a list as this type.</summary>
    /// <exception cref="DecodeException">The type of the elements is incompatible.</exception>
    public static VoidListReader From(ListReader raw) => new(raw.ExpectScalars(0));

    /// <summary>Enumerates the elements.</summary>
    public ListEnumerator<VoidListReader, Void> GetEnumerator() => new(this);

    IEnumerator<Void> IEnumerable<Void>.GetEnumerator() => BoxedList.Enumerate(this);

    IEnumerator IEnumerable.GetEnumerator() => BoxedList.Enumerate(this);

    /// <summary>The untyped list.</summary>
    public static implicit operator ListReader(VoidListReader list) => list._raw;

    /// <summary>The content in the notation of schemas, for logs and debuggers.</summary>
    public override string ToString() => ReaderText.Of(this);
}
