using System.ComponentModel;

namespace Wetware.Capnp;

/// <summary>A list that <see cref="ListEnumerator{TList, TElement}"/> can enumerate.</summary>
/// <typeparam name="TElement">The type of an element.</typeparam>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IIndexed<out TElement>
{
    /// <summary>The number of elements.</summary>
    int Count { get; }

    /// <summary>An element.</summary>
    /// <param name="index">From 0 up to <see cref="Count"/>, exclusive.</param>
    TElement this[int index] { get; }
}
