namespace Wetware.Capnp;

/// <summary>
/// Enumerates a list for LINQ. <see cref="ListEnumerator{TList, TElement}"/> is no <see cref="IEnumerator{T}"/>, because every
/// <c>foreach</c> would then need a <c>finally</c> to dispose it.
/// </summary>
internal static class BoxedList
{
    public static IEnumerator<T> Enumerate<T>(IIndexed<T> list)
    {
        for (var i = 0; i < list.Count; i++)
        {
            yield return list[i];
        }
    }
}
