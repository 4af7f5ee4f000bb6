using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;

namespace Wetware.Client.Serialization.Snapshots;

/// <summary>Repairs the sets and dictionaries that have got a key before it was loaded whole.</summary>
/// <remarks>
/// A student's JSON has <c>Courses</c> before <c>Id</c>, and each course has a set of its students. That set hashes the student with the id
/// 0, and does not find it later.
/// </remarks>
internal static class CyclicKeys
{
    /// <summary>Whether a collection of this type can hash or sort objects.</summary>
    public static bool CanBeIn(Shape shape) => shape.HasItems && shape.HoldsComparers && (shape.Key ?? shape.Item).Kind != ShapeKind.Leaf;

    /// <summary>Fills a collection again if it does not find all its keys.</summary>
    /// <exception cref="JsonException">It is immutable.</exception>
    public static void Repair(Shape declared, object collection)
    {
        var items = Items.SourceOf(collection);
        if (!CanBeIn(declared) || declared.Of(items.GetType()).ComparerProperty is null || FindsItsKeys(items))
        {
            return;
        }

        if (Items.IsFillable(items))
        {
            // Keys that the application has made equal must all stay.
            var copy = Items.Convert(items, items.GetType(), Comparers.Of(declared, items));
            if (Items.Count(copy) == Items.Count(items))
            {
                Items.Clear(items);
                Items.Fill(items, copy);
            }
        }
        else if (!declared.IsLevel10)
        {
            throw new JsonException($"a {declared.Spelling} within a cycle would not find its keys; use a mutable one");
        }
    }

    [DynamicDependency(nameof(HashSet<>.Contains), typeof(HashSet<>))]
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = Declarations.Trimmed)]
    private static bool FindsItsKeys(object items)
    {
        if (items is IDictionary dictionary)
        {
            return dictionary.Keys.Cast<object>().All(dictionary.Contains);
        }

        var contains = items.GetType().GetMethod(nameof(HashSet<>.Contains));
        return contains is null || ((IEnumerable)items).Cast<object?>().All(item => contains.Invoke(items, [item]) is true);
    }
}
