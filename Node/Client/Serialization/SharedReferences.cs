using System.Collections;

namespace Wetware.Client.Serialization;

/// <summary>Finds out whether a state refers to an object twice, as two indexes or a cycle do. Only then does its JSON need ids.</summary>
internal static class SharedReferences
{
    /// <summary>
    /// Returns the object whose identity a snapshot keeps for a value; null if it keeps none. System.Text.Json gives no id to arrays and
    /// immutable collections.
    /// </summary>
    public static object? IdentityOf(object value) =>
        Items.Unwrap(value) is { } inner and not (Array or ValueType or string) && !Items.IsImmutable(inner.GetType()) ? inner : null;

    public static bool AreIn(Shape root, object? state)
    {
        var seen = new HashSet<object>(ReferenceEqualityComparer.Instance);
        var open = new Stack<(Shape Shape, object? Value)>([(root, state)]);
        while (open.TryPop(out var next))
        {
            if (next.Value is null || !(next.Shape.HasItems || next.Shape.Kind == ShapeKind.Object))
            {
                continue;
            }

            if (IdentityOf(next.Value) is { } identity && !seen.Add(identity))
            {
                return true;
            }

            foreach (var part in PartsOf(next.Shape, next.Value))
            {
                open.Push(part);
            }
        }

        return false;
    }

    private static IEnumerable<(Shape, object?)> PartsOf(Shape shape, object value) =>
        shape.Kind switch
        {
            ShapeKind.Object => from member in shape.Of(value.GetType()).Stored
            let type = shape.Of(member.StoredType)
            where type.Kind != ShapeKind.Leaf && !member.HasConverter
            select (type, member.GetStored(value)),
            _ when shape.Parts(isState: true).All(static one => one.Kind == ShapeKind.Leaf) => [],
            ShapeKind.Dictionary => Items
                .EntriesOf(value)
                .SelectMany(entry => new (Shape, object?)[] { (shape.Key!, entry.Key), (shape.Item, entry.Value) }),
            _ => ((IEnumerable)value).Cast<object?>().Select(item => (shape.Item, item)),
        };
}
