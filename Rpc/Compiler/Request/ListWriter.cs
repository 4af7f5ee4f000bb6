using Wetware.Capnp;

namespace Wetware.Compiler.Request;

/// <summary>
/// Writes the lists of a CodeGeneratorRequest. The reference compiler (<c>capnp</c>) leaves some empty lists null, and plugins can see the
/// difference, so this does the same.
/// </summary>
internal static class ListWriter
{
    public static void Always<T, TBuilder>(IReadOnlyList<T> items, Func<int, StructListBuilder<TBuilder>> init, Action<TBuilder, T> write)
        where TBuilder : struct, IStructBuilder<TBuilder>
    {
        var list = init(items.Count);
        for (var i = 0; i < items.Count; i++)
        {
            write(list[i], items[i]);
        }
    }

    public static void UnlessEmpty<T, TBuilder>(
        IReadOnlyList<T> items,
        Func<int, StructListBuilder<TBuilder>> init,
        Action<TBuilder, T> write
    )
        where TBuilder : struct, IStructBuilder<TBuilder>
    {
        if (items.Count > 0)
        {
            Always(items, init, write);
        }
    }
}
