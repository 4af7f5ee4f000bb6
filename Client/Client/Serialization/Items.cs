using System.Collections;
using System.Collections.Concurrent;
using System.Collections.ObjectModel;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Wetware.Client.Serialization;

/// <summary>Reads and builds collections whose types are known only at run time.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2055", Justification = Declarations.Trimmed)]
[UnconditionalSuppressMessage("Trimming", "IL2067", Justification = Declarations.Trimmed)]
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = Declarations.Trimmed)]
[UnconditionalSuppressMessage("Trimming", "IL2072", Justification = Declarations.Trimmed)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = Declarations.Trimmed)]
[UnconditionalSuppressMessage("AOT", "IL3050", Justification = Declarations.Trimmed)]
internal static class Items
{
    [DynamicDependency(nameof(Dictionary<,>.Comparer), typeof(Dictionary<,>))]
    [DynamicDependency(nameof(HashSet<>.Comparer), typeof(HashSet<>))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(Dictionary<,>))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(HashSet<>))]
    public static PropertyInfo? ComparerPropertyOf(Type type) =>
        Array.Find(type.GetProperties(), static one => one.Name is "Comparer" or "KeyComparer");

    public static bool IsStack(Type type) => Declarations.Is(type, typeof(Stack<>), typeof(ConcurrentStack<>));

    public static bool IsImmutable(Type type) => type.Namespace is "System.Collections.Immutable" or "System.Collections.Frozen";

    public static bool IsView(Type type) => Declarations.Is(type, typeof(ReadOnlyCollection<>), typeof(ReadOnlyDictionary<,>));

    /// <summary>Whether a constructor may subscribe to such a collection, or make it as a view of another.</summary>
    public static bool MayBeObserved(Shape type) =>
        type.HasItems && !type.Type.IsArray && type.Type.Namespace is not ("System.Collections.Generic" or "System.Collections.Immutable");

    /// <summary>Whether it computes its items as it is enumerated, like an iterator.</summary>
    public static bool IsQuery(object items) => items is IEnumerator || items.GetType().Namespace == "System.Linq";

    /// <summary>Whether it shows the later changes of a collection that it does not wrap, as a query or the keys of a dictionary do.</summary>
    public static bool IsLive(object items) =>
        IsQuery(items)
        || items.GetType() is { IsNested: true, Namespace: "System.Collections.Generic" or "System.Collections.ObjectModel" };

    /// <summary>Whether it is the default of an immutable array, which stands for null, and cannot be enumerated.</summary>
    public static bool IsUnassigned(object? value) =>
        value is ValueType and IEnumerable && IsImmutable(value.GetType()) && value.Equals(Declarations.DefaultOf(value.GetType()));

    public static int Count(object items)
    {
        if (items is ICollection known)
        {
            return known.Count;
        }

        // A set has no untyped count. Its items are not asked for, because each would be boxed.
        var count = 0;
        for (var all = ((IEnumerable)items).GetEnumerator(); all.MoveNext(); )
        {
            count++;
        }

        return count;
    }

    /// <summary>Returns the collection behind a read-only view, and any other value as it is.</summary>
    public static object? Unwrap(object? value) =>
        value is not null && IsView(value.GetType())
            ? value.GetType().GetProperty(value is IDictionary ? "Dictionary" : "Items", Declarations.Declared)?.GetValue(value) ?? value
            : value;

    /// <summary>Like <see cref="Unwrap"/>, through any number of views, and through that of a set.</summary>
    public static object SourceOf(object items)
    {
        var type = items.GetType();
        var inner = type is { Name: "ReadOnlySet`1", Namespace: "System.Collections.ObjectModel" }
            ? type.GetProperty("Set", Declarations.Declared)?.GetValue(items)
            : Unwrap(items);
        return inner is null || ReferenceEquals(inner, items) ? items : SourceOf(inner);
    }

    /// <summary>The entries of a dictionary, or of a sequence of pairs.</summary>
    public static IEnumerable<(object Key, object? Value)> EntriesOf(object items)
    {
        if (items is IDictionary dictionary)
        {
            foreach (DictionaryEntry entry in dictionary)
            {
                yield return (entry.Key, entry.Value);
            }

            yield break;
        }

        foreach (var pair in (IEnumerable)items)
        {
            yield return (PartOf(pair, "Key")!, PartOf(pair, "Value"));
        }
    }

    /// <summary>
    /// The type as which a member's collection is read, before <see cref="Convert"/> builds the real one; null if it is read directly.
    /// System.Text.Json cannot make read-only collections, or a sorted set without its comparer.
    /// </summary>
    public static Type? SurrogateOf(Shape shape)
    {
        if (!shape.HasItems || !RuntimeFeature.IsDynamicCodeSupported)
        {
            return null;
        }

        var type = shape.Type;
        Type? surrogate = null;
        if (
            Declarations.Is(type, typeof(ReadOnlyCollection<>), typeof(IReadOnlySet<>), typeof(ConcurrentBag<>))
            || (Declarations.Is(type, typeof(SortedSet<>)) && shape.Item.Kind != ShapeKind.Leaf)
        )
        {
            surrogate = typeof(IEnumerable<>).MakeGenericType(type.GenericTypeArguments);
        }
        else if (Declarations.Is(type, typeof(ReadOnlyDictionary<,>)))
        {
            surrogate = typeof(IReadOnlyDictionary<,>).MakeGenericType(type.GenericTypeArguments);
        }

        return surrogate is not null && shape.Of(surrogate).HasItems ? surrogate : null;
    }

    /// <summary>
    /// The type as which a member's collection is stored; null if it is its own. A dictionary whose keys are objects is a list of pairs,
    /// and stays one when the application registers a converter for them.
    /// </summary>
    public static Type? StoredSurrogateOf(Shape shape) =>
        shape.Key is { Kind: ShapeKind.Object } or { HasRegisteredConverter: true, Type.IsEnum: false }
            ? PairsOf(shape) ?? SurrogateOf(shape)
            : SurrogateOf(shape);

    /// <summary>The sequence of pairs from which <see cref="Convert"/> can build a dictionary; null if it cannot.</summary>
    private static Type? PairsOf(Shape shape) =>
        RuntimeFeature.IsDynamicCodeSupported
        && Declarations.Is(shape.Type, typeof(Dictionary<,>), typeof(SortedDictionary<,>))
        && typeof(IEnumerable<>).MakeGenericType(typeof(KeyValuePair<,>).MakeGenericType(shape.Type.GenericTypeArguments)) is var pairs
        && shape.Of(pairs).HasItems
            ? pairs
            : null;

    /// <summary>Returns a collection of some type that has these items, and a comparer unless that is null.</summary>
    public static object Convert(object items, Type type, object? comparer = null)
    {
        if (IsImmutable(type) && type.IsInstanceOfType(items))
        {
            return MethodOf(type, "WithComparer", "WithComparers").Invoke(items, [comparer])!;
        }

        if (type.IsArray)
        {
            var array = Array.CreateInstanceFromArrayType(type, Count(items));
            ((ICollection)items).CopyTo(array, 0);
            return array;
        }

        if (IsView(type))
        {
            return Activator.CreateInstance(type, [items])!;
        }

        var concrete = type.IsInterface ? typeof(HashSet<>).MakeGenericType(type.GenericTypeArguments) : type;
        var made = Activator.CreateInstance(concrete, comparer is null ? [] : [comparer])!;
        Fill(made, items);
        return made;
    }

    /// <summary>Whether items can be added to a collection.</summary>
    public static bool IsFillable(object items) =>
        items switch
        {
            IList list => !list.IsFixedSize && !list.IsReadOnly,
            IDictionary dictionary => !dictionary.IsReadOnly,
            _ => items.GetType() is { Namespace: "System.Collections.Generic", IsPublic: true },
        };

    /// <summary>Adds items to a collection, so that it enumerates them in the same order.</summary>
    [DynamicDependency(nameof(HashSet<>.Add), typeof(HashSet<>))]
    [DynamicDependency(nameof(Stack<>.Push), typeof(Stack<>))]
    [DynamicDependency(nameof(ConcurrentStack<>.Push), typeof(ConcurrentStack<>))]
    [DynamicDependency(nameof(Queue<>.Enqueue), typeof(Queue<>))]
    public static void Fill(object target, object items)
    {
        if (target is IDictionary dictionary)
        {
            foreach (var (key, value) in EntriesOf(items))
            {
                dictionary[key] = value;
            }

            return;
        }

        var all = ((IEnumerable)items).Cast<object?>();
        var add = target is IList ? null : MethodOf(target.GetType(), "Add", "Enqueue", "Push", "AddLast");
        foreach (var item in IsStack(target.GetType()) ? all.Reverse() : all)
        {
            _ = add is null ? ((IList)target).Add(item) : add.Invoke(target, [item]);
        }
    }

    [DynamicDependency(nameof(HashSet<>.Clear), typeof(HashSet<>))]
    [DynamicDependency(nameof(Stack<>.Clear), typeof(Stack<>))]
    [DynamicDependency(nameof(Queue<>.Clear), typeof(Queue<>))]
    [DynamicDependency(nameof(ConcurrentStack<>.Clear), typeof(ConcurrentStack<>))]
    public static void Clear(object items)
    {
        switch (items)
        {
            case IList list:
                list.Clear();
                break;
            case IDictionary dictionary:
                dictionary.Clear();
                break;
            default:
                items.GetType().GetMethod(nameof(IList.Clear), [])?.Invoke(items, null);
                break;
        }
    }

    /// <summary>Reverses a stack. System.Text.Json writes its top first, and pushes the items in that order when it reads them.</summary>
    public static void TurnOver(object stack)
    {
        var items = ((IEnumerable)stack).Cast<object?>().Reverse().ToArray();
        Clear(stack);
        Fill(stack, items);
    }

    /// <summary>Copies the items of a <see cref="Memory{T}"/> or a <see cref="ReadOnlyMemory{T}"/>.</summary>
    public static object? ArrayOf(object memory) => memory.GetType().GetMethod(nameof(Memory<>.ToArray))?.Invoke(memory, null);

    public static object? PartOf(object pair, string name) => pair.GetType().GetProperty(name)!.GetValue(pair);

    private static MethodInfo MethodOf(Type type, params string[] names) =>
        Array.Find(type.GetMethods(), method =>
            names.Contains(method.Name, StringComparer.Ordinal)
            && method.GetParameters() is [var only]
            && !Declarations.Is(only.ParameterType, typeof(LinkedListNode<>))
        ) ?? throw new NotSupportedException($"{type.Name} has no method {names[0]}");
}
