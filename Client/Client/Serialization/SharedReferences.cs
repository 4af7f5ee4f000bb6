using System.Collections;

namespace Wetware.Client.Serialization;

/// <summary>Finds out whether a state refers to an object twice, as two indexes or a cycle do. Only then does its JSON need ids.</summary>
internal sealed class SharedReferences
{
    private readonly HashSet<object> _seen = [with(ReferenceEqualityComparer.Instance)];
    private readonly Stack<(Shape Shape, object Value)> _open = new();
    private readonly Dictionary<Type, Parts> _parts = [];

    private readonly bool _keepsArrays;
    private readonly Dictionary<object, int>? _arrays;

    // Each item of a collection takes at least a byte of JSON.
    private long _itemsLeft;
    private bool _isFound;

    private SharedReferences(long bytesMax, bool keepsArrays, Dictionary<object, int>? arrays) =>
        (_itemsLeft, _keepsArrays, _arrays) = (bytesMax, keepsArrays, arrays);

    /// <summary>
    /// Returns the object whose identity System.Text.Json keeps for a value; null if it keeps none, as for arrays and immutable collections.
    /// </summary>
    public static object? IdentityOf(object value) =>
        Items.Unwrap(value) is { } inner and not (Array or ValueType or string) && !Items.IsImmutable(inner.GetType()) ? inner : null;

    /// <summary>Returns null as soon as it is certain that the JSON would have more than some bytes.</summary>
    /// <param name="root">The type of the state.</param>
    /// <param name="state">The state.</param>
    /// <param name="bytesMax">Those bytes.</param>
    /// <param name="arrays">Receives a number for each of the <see cref="SharedArrays"/>; null if the type declares none.</param>
    public static bool? AreIn(Shape root, object? state, long bytesMax, Dictionary<object, int>? arrays)
    {
        var walk = new SharedReferences(bytesMax, keepsArrays: !root.IsLevel10, arrays);
        walk.Walk(root, state, isWhole: arrays is not null, onItems: null);
        return walk._itemsLeft < 0 ? null : walk._isFound;
    }

    /// <summary>Calls an action with each collection of a state, and its declared type.</summary>
    public static void ForEachCollection(Shape root, object? state, Action<Shape, object> action) =>
        new SharedReferences(long.MaxValue, keepsArrays: true, arrays: null).Walk(root, state, isWhole: true, action);

    private static bool IsPlain(Shape shape) => shape is { Kind: ShapeKind.Leaf, Cases.Parts: [] } && !SharedArrays.Converts(shape.Type);

    private void Walk(Shape root, object? state, bool isWhole, Action<Shape, object>? onItems)
    {
        Visit(root, state);
        while ((!_isFound || isWhole) && _itemsLeft >= 0 && _open.TryPop(out var next))
        {
            if (next.Shape.HasItems)
            {
                onItems?.Invoke(next.Shape, next.Value);
                VisitItems(next.Shape, next.Value);
            }
            else if (next.Shape.Cases.Parts is [_, ..] parts)
            {
                Array.ForEach(parts, part => Visit(part.Shape, part.Get(next.Value)));
            }
            else
            {
                VisitMembers(next.Shape, next.Value);
            }
        }
    }

    private void Visit(Shape shape, object? value)
    {
        if (value is not null && shape.Cases.Parts.Length > 0)
        {
            _open.Push((shape, value));
            return;
        }

        if (
            _keepsArrays
            && (shape.HasItems ? Items.Unwrap(value) : value) is { } array
            && SharedArrays.CanChange(array)
            && !_seen.Add(array)
        )
        {
            _isFound = true;
            _arrays?.TryAdd(array, _arrays.Count + 1);
            return;
        }

        if (value is null || !(shape.HasItems || shape.Kind == ShapeKind.Object) || Items.IsUnassigned(value))
        {
            return;
        }

        var parts = PartsOf(shape, value);
        if ((parts.IsOwnIdentity ? value : IdentityOf(value)) is { } identity && !_seen.Add(identity))
        {
            _isFound = true;
        }
        else if (shape.HasItems || parts.Members.Length > 0)
        {
            _open.Push((shape, value));
        }
    }

    /// <summary>A hand-written property and its field are both stored, so they count as two references.</summary>
    private void VisitMembers(Shape shape, object owner)
    {
        foreach (var (member, type, isShadowed) in PartsOf(shape, owner).Members)
        {
            Visit(type, member.Role == MemberRole.Filled ? member.GetKept(owner) : Declarations.Try(() => member.GetStored(owner)));
            if (isShadowed && PartsOf(shape, owner).Shape.Behavior.StoresField(member, owner))
            {
                Visit(shape.Of(member.Field!.FieldType), member.Field.GetValue(owner));
            }
        }
    }

    private void VisitItems(Shape shape, object items)
    {
        var count = (items as ICollection)?.Count ?? 0;
        var keys = shape.Key is { } key && !IsPlain(key) ? key : null;
        _itemsLeft -= count;
        if (_itemsLeft < 0 || (keys is null && IsPlain(shape.Item)))
        {
            return;
        }

        if (shape.Item is { Kind: ShapeKind.Object, Type.IsValueType: false } && count > _seen.Count)
        {
            _seen.EnsureCapacity(_seen.Count + count);
        }

        if (shape.Kind == ShapeKind.Dictionary && (keys is not null || items is not IDictionary))
        {
            foreach (var entry in Items.EntriesOf(items))
            {
                Visit(shape.Key!, entry.Key);
                Visit(shape.Item, entry.Value);
            }

            return;
        }

        if (shape.Kind == ShapeKind.Dictionary)
        {
            for (var entries = ((IDictionary)items).GetEnumerator(); entries.MoveNext(); )
            {
                Visit(shape.Item, entries.Value);
            }

            return;
        }

        foreach (var item in (IEnumerable)items)
        {
            Visit(shape.Item, item);
        }
    }

    private Parts PartsOf(Shape declared, object value) =>
        _parts.TryGetValue(value.GetType(), out var parts) ? parts : _parts[value.GetType()] = FindParts(declared, value);

    private static Parts FindParts(Shape declared, object value)
    {
        var actual = declared.Of(value.GetType());
        var members =
            from member in actual.Stored
            let type = declared.Of(member.StoredType)
            where !IsPlain(type) && !member.HasConverter
            select (member, type, actual.Behavior.Shadowed.Contains(member));
        return new(actual, ReferenceEquals(IdentityOf(value), value), [.. members]);
    }

    /// <param name="Shape">The type.</param>
    /// <param name="IsOwnIdentity">Whether <see cref="IdentityOf"/> returns each object of the type itself.</param>
    /// <param name="Members">Its members that can refer to objects.</param>
    private sealed record Parts(Shape Shape, bool IsOwnIdentity, (Member Member, Shape Type, bool IsShadowed)[] Members);
}
