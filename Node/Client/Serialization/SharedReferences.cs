using System.Collections;
using Wetware.Client.Serialization.Code;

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

    public static bool AreIn(Shape root, object? state, Func<Shape, StoredMembers> membersOf)
    {
        var seen = new HashSet<object>(ReferenceEqualityComparer.Instance);
        var open = new Stack<(Shape Shape, object? Value)>([(root, state)]);
        while (open.TryPop(out var next))
        {
            if (next is { Shape: { Optional: { } inner, HasConverter: false }, Value: { } option })
            {
                next = (inner, Declarations.Try(() => Items.PartOf(option, "Value")));
            }

            if (next.Value is null || Items.IsUnassigned(next.Value) || !(next.Shape.HasItems || next.Shape.Kind == ShapeKind.Object))
            {
                continue;
            }

            if (IdentityOf(next.Value) is { } identity && !seen.Add(identity))
            {
                return true;
            }

            foreach (var part in PartsOf(next.Shape, next.Value, membersOf))
            {
                open.Push(part);
            }
        }

        return false;
    }

    /// <summary>A hand-written property and its field are both stored, so they count as two references.</summary>
    private static IEnumerable<(Shape, object?)> MembersOf(Shape shape, StoredMembers stored, object owner)
    {
        foreach (var (member, _) in stored.Members)
        {
            var type = shape.Of(member.StoredType);
            if (type is { Kind: ShapeKind.Leaf, Optional: null } || member.HasConverter)
            {
                continue;
            }

            yield return (type, member.Role == MemberRole.Filled ? member.GetKept(owner) : Declarations.Try(() => member.GetStored(owner)));
            if (stored.Shadowed.Contains(member))
            {
                yield return (shape.Of(member.Field!.FieldType), member.Field.GetValue(owner));
            }
        }
    }

    private static IEnumerable<(Shape, object?)> PartsOf(Shape shape, object value, Func<Shape, StoredMembers> membersOf) =>
        shape.Kind switch
        {
            ShapeKind.Object => MembersOf(shape, membersOf(shape.Of(value.GetType())), value),
            _ when shape.SnapshotParts().All(static one => one is { Kind: ShapeKind.Leaf, Optional: null }) => [],
            ShapeKind.Dictionary => Items
                .EntriesOf(value)
                .SelectMany(entry => new (Shape, object?)[] { (shape.Key!, entry.Key), (shape.Item, entry.Value) }),
            _ => ((IEnumerable)value).Cast<object?>().Select(item => (shape.Item, item)),
        };
}
