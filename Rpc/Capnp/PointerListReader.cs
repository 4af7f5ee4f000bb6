using System.Collections;
using System.Runtime.CompilerServices;

namespace Wetware.Capnp;

/// <summary>
/// A list of texts, data, lists, capabilities or pointers of any kind. Valid while its message is open. The default
/// value is the empty list.
/// </summary>
/// <typeparam name="T">The reader of the elements.</typeparam>
public readonly struct PointerListReader<T> : IPointerReader<PointerListReader<T>>, IIndexed<T>, IReadOnlyList<T>
    where T : IPointerReader<T>
{
    private readonly ListReader _raw;

    private PointerListReader(ListReader raw) => _raw = raw;

    /// <summary>The number of elements.</summary>
    public int Count => _raw.Count;

    /// <summary>The untyped list.</summary>
    public ListReader Raw => _raw;

    /// <inheritdoc/>
    public T this[int index]
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => T.Read(_raw.GetPointer(index));
    }

    /// <inheritdoc/>
    public static PointerListReader<T> Read(PointerReader pointer) => From(pointer.GetList());

    /// <summary>Views a list as this type.</summary>
    /// <exception cref="DecodeException">The type of the elements is incompatible.</exception>
    public static PointerListReader<T> From(ListReader raw) => new(raw.ExpectPointers());

    /// <summary>Enumerates the elements.</summary>
    public ListEnumerator<PointerListReader<T>, T> GetEnumerator() => new(this);

    IEnumerator<T> IEnumerable<T>.GetEnumerator() => BoxedList.Enumerate(this);

    IEnumerator IEnumerable.GetEnumerator() => BoxedList.Enumerate(this);

    /// <summary>The untyped list.</summary>
    public static implicit operator ListReader(PointerListReader<T> list) => list._raw;

    /// <summary>The content in the notation of schemas, for logs and debuggers.</summary>
    public override string ToString() => ReaderText.Of(this);
}
