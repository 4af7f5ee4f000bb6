using System.Collections;
using System.Runtime.CompilerServices;

namespace Wetware.Capnp;

/// <summary>A list of structs. Valid while its message is open. The default value is the empty list.</summary>
/// <typeparam name="T">The reader of the elements.</typeparam>
public readonly struct StructListReader<T> : IPointerReader<StructListReader<T>>, IIndexed<T>, IReadOnlyList<T>
    where T : IStructReader<T>
{
    private readonly ListReader _raw;

    private StructListReader(ListReader raw) => _raw = raw;

    /// <summary>The number of elements.</summary>
    public int Count => _raw.Count;

    /// <summary>The untyped list.</summary>
    public ListReader Raw => _raw;

    /// <inheritdoc/>
    public T this[int index]
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => T.Wrap(_raw.GetStruct(index));
    }

    /// <inheritdoc/>
    public static StructListReader<T> Read(PointerReader pointer) => From(pointer.GetList());

    /// <summary>Views a list as this type.</summary>
    /// <exception cref="DecodeException">The type of the elements is incompatible.</exception>
    public static StructListReader<T> From(ListReader raw) => new(raw.ExpectStructs());

    /// <summary>Enumerates the elements.</summary>
    public ListEnumerator<StructListReader<T>, T> GetEnumerator() => new(this);

    IEnumerator<T> IEnumerable<T>.GetEnumerator() => BoxedList.Enumerate(this);

    IEnumerator IEnumerable.GetEnumerator() => BoxedList.Enumerate(this);

    /// <summary>The untyped list.</summary>
    public static implicit operator ListReader(StructListReader<T> list) => list._raw;

    /// <summary>The content in the notation of schemas, for logs and debuggers.</summary>
    public override string ToString() => ReaderText.Of(this);
}
