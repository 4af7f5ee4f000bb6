using System.Collections;
using System.Runtime.CompilerServices;

namespace Wetware.Capnp;

/// <summary>
/// A list of enum values. Values that the schema does not know keep their number. Valid while its message is open.
/// The default value is the empty list.
/// </summary>
/// <typeparam name="T">A C# enum over <see cref="ushort"/>.</typeparam>
public readonly struct EnumListReader<T> : IPointerReader<EnumListReader<T>>, IIndexed<T>, IReadOnlyList<T>
    where T : unmanaged, Enum
{
    private readonly ListReader _raw;

    private EnumListReader(ListReader raw) => _raw = raw;

    /// <summary>The number of elements.</summary>
    public int Count => _raw.Count;

    /// <summary>The untyped list.</summary>
    public ListReader Raw => _raw;

    /// <inheritdoc/>
    public T this[int index]
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => Unsafe.BitCast<ushort, T>(_raw.GetScalar<ushort>(index));
    }

    /// <inheritdoc/>
    public static EnumListReader<T> Read(PointerReader pointer) => From(pointer.GetList());

    /// <summary>Views a list as this type.</summary>
    /// <exception cref="DecodeException">The type of the elements is incompatible.</exception>
    public static EnumListReader<T> From(ListReader raw) => new(raw.ExpectScalars(16));

    /// <summary>Enumerates the elements.</summary>
    public ListEnumerator<EnumListReader<T>, T> GetEnumerator() => new(this);

    IEnumerator<T> IEnumerable<T>.GetEnumerator() => BoxedList.Enumerate(this);

    IEnumerator IEnumerable.GetEnumerator() => BoxedList.Enumerate(this);

    /// <summary>The untyped list.</summary>
    public static implicit operator ListReader(EnumListReader<T> list) => list._raw;

    /// <summary>The content in the notation of schemas, for logs and debuggers.</summary>
    public override string ToString() => ReaderText.Of(this);
}
