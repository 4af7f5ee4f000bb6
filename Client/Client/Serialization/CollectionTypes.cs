using System.Collections.Frozen;

namespace Wetware.Client.Serialization;

/// <summary>The collections that come back with their items in their order. They are listed by name, so that trimming keeps none.</summary>
/// <remarks>An <c>ImmutableStack</c> is missing, because System.Text.Json reverses it.</remarks>
internal static class CollectionTypes
{
    private static readonly FrozenSet<string> s_names = FrozenSet.Create(
        StringComparer.Ordinal,
        [
            .. In("System.Collections.Generic", "IEnumerable ICollection IList ISet IDictionary"),
            .. In("System.Collections.Generic", "IReadOnlyCollection IReadOnlyList IReadOnlySet IReadOnlyDictionary"),
            .. In("System.Collections.Generic", "List LinkedList Queue Stack HashSet SortedSet"),
            .. In("System.Collections.Generic", "Dictionary OrderedDictionary SortedDictionary SortedList"),
            .. In("System.Collections.ObjectModel", "Collection ObservableCollection ReadOnlyCollection ReadOnlyDictionary"),
            .. In("System.Collections.Concurrent", "ConcurrentBag ConcurrentDictionary ConcurrentQueue ConcurrentStack"),
            .. In("System.Collections.Immutable", "IImmutableList IImmutableQueue IImmutableSet IImmutableDictionary"),
            .. In("System.Collections.Immutable", "ImmutableArray ImmutableList ImmutableQueue ImmutableHashSet ImmutableSortedSet"),
            .. In("System.Collections.Immutable", "ImmutableDictionary ImmutableSortedDictionary"),
            .. In("Microsoft.FSharp.Collections", "FSharpList FSharpSet FSharpMap"),
        ]
    );

    /// <summary>Whether a member may be declared with a type.</summary>
    public static bool Contains(Type type) =>
        type.IsSZArray
        || (type is { IsGenericType: true, IsNested: false } && s_names.Contains($"{type.Namespace}.{type.Name.Split('`')[0]}"));

    /// <summary>
    /// Whether a collection has nothing but its items, so that it may stand behind an interface. That holds for those of .NET, and for
    /// those that the compiler makes, such as an iterator.
    /// </summary>
    public static bool HasOnlyItems(Type type) => !Declarations.IsOfApplication(type) || type.Name[0] == '<' || Contains(type);

    private static IEnumerable<string> In(string space, string names) => names.Split(' ').Select(name => $"{space}.{name}");
}
