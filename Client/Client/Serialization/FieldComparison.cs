using System.Collections;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Wetware.Client.Serialization;

/// <summary>
/// Compares a value with the copy that was read from its JSON, and finds the first stored field that differs. Not safe for concurrent use.
/// </summary>
/// <remarks>
/// It reads fields, and not getters, because the serializer has read the same getter: both would see the masked card number, and miss the
/// real one.
/// </remarks>
/// <param name="isState">Whether the JSON is a snapshot, which also has shared references, and the members that a message skips.</param>
internal sealed class FieldComparison(bool isState)
{
    private readonly Dictionary<object, object> _copies = [with(ReferenceEqualityComparer.Instance)];

    // The JSON nodes within which the state refers to another.
    private HashSet<object>? _parents;

    /// <summary>Returns null if nothing differs.</summary>
    public Loss? Compare(Shape declared, object? value, object? copy)
    {
        if (IsAbsent(value) || IsAbsent(copy))
        {
            return IsAbsent(value) == IsAbsent(copy) ? null : Loss.OfValue;
        }

        if (ReferenceEquals(value, copy))
        {
            return null;
        }

        var isStrict = isState && !declared.IsLevel10;
        if (declared.Kind == ShapeKind.Leaf && !(isStrict && SharedArrays.CanChange(value!) && declared.Cases.Parts is []))
        {
            return CompareLeaves(declared, value!, copy!);
        }

        RuntimeHelpers.EnsureSufficientExecutionStack();
        var (source, copied) = isStrict ? (Items.SourceOf(value!), Items.SourceOf(copy!)) : (value!, Items.Unwrap(copy)!);
        var identity = isStrict && SharedArrays.CanChange(source) ? source : SharedReferences.IdentityOf(source);
        if (identity is not null && !_copies.TryAdd(identity, copied))
        {
            if (ReferenceEquals(_copies[identity], copied))
            {
                return null;
            }

            if (isState)
            {
                return Loss.OfSharing;
            }
        }

        if (isStrict && source is JsonNode node && Overlaps(node))
        {
            return Loss.OfSharing;
        }

        if (isStrict && declared.HasItems && Items.IsLive(source) && source.GetType() != copied.GetType())
        {
            return new(
                "is a view or a query of another collection, and would come back as a copy",
                "compute it in a getter, or call ToList"
            );
        }

        return declared switch
        {
            { Kind: ShapeKind.Leaf } => CompareLeaves(declared, value!, copy!),
            { HasItems: true } => CompareCollections(declared, value!, copy!),
            { IsUnion: true } => CompareUnions(declared, value!, copy!),
            { Kind: ShapeKind.Object } => CompareObjects(declared, value!, copy!),

            // Extension data.
            { Kind: ShapeKind.Any } when copy is JsonElement => value is JsonElement || !isState
                ? null
                : Loss.OfSubclass(value!.GetType(), declared),
            _ => value!.Equals(copy) || Declarations.IsTool(value.GetType()) ? null : Loss.OfValue,
        };
    }

    private static bool IsAbsent(object? value) => value is null || Items.IsUnassigned(value);

    private static bool IsUnordered(object items) => items.GetType().Name is "ImmutableHashSet`1" or "ConcurrentBag`1";

    /// <summary>Whether a node is a part of one that has been compared, or has such a part.</summary>
    private bool Overlaps(JsonNode node)
    {
        _parents ??= [with(ReferenceEqualityComparer.Instance)];
        for (var parent = node.Parent; parent is not null; parent = parent.Parent)
        {
            _parents.Add(parent);
            if (_copies.ContainsKey(parent))
            {
                return true;
            }
        }

        return _parents.Contains(node);
    }

    private Loss? CompareLeaves(Shape shape, object value, object copy)
    {
        if (shape.Cases.Parts is [var inner])
        {
            return Compare(inner.Shape, inner.Get(value), inner.Get(copy));
        }

        // The author of a converter answers for its type.
        if (shape.HasConverter || value.Equals(copy))
        {
            return null;
        }

        if (value is string or char && SurrogateConverter.HasLoneSurrogate(value.ToString()))
        {
            return new("has half of a surrogate pair, which becomes U+FFFD", "cut text only between characters");
        }

        return shape.TextOf(value) is { } text && text == shape.TextOf(copy) ? null : Loss.OfValue;
    }

    private Loss? CompareUnions(Shape shape, object value, object copy)
    {
        object? sent = null;
        foreach (var part in shape.Cases.Parts.OrderBy(one => one.Get(value) is null))
        {
            var held = part.Get(value);
            sent ??= held;
            if (Compare(part.Shape, held, part.Get(copy)) is { } loss)
            {
                // Only a member can keep a comparer, or tell NaN from a string.
                var isOfCase = (loss == Loss.OfValue || loss == Loss.OfComparer) && part.Shape.Kind != ShapeKind.Object;
                return (isOfCase ? loss with { Remedy = $"wrap the case {part.Shape.Spelling} in a record" } : loss).In(part.Step);
            }
        }

        // A union that is written by hand can have further fields, for which JSON has no place.
        var losses =
            from field in Declarations.StateFieldsOf(shape.IsFSharpUnion ? typeof(object) : value.GetType(), Declarations.Declared)
            where !Equals(field.GetValue(value), sent)
            select Compare(shape.Of(field.FieldType), field.GetValue(value), field.GetValue(copy))?.In($".{Declarations.NameOf(field)}");
        return losses.FirstOrDefault(static loss => loss is not null);
    }

    private Loss? CompareObjects(Shape declared, object value, object copy)
    {
        var shape = declared.Of(copy.GetType());
        if (
            value.GetType() != shape.Type
            && !(shape.Type.IsInstanceOfType(value) && (value.GetType().Assembly.IsDynamic || shape.Subclasses.HasFallback))
        )
        {
            return Loss.OfSubclass(value.GetType(), declared);
        }

        foreach (var member in shape.Members)
        {
            if (!member.HasConverter && (isState || !member.IsOneWay) && CompareMember(shape, member, value, copy) is { } loss)
            {
                return (shape.IsLevel10 ? loss : loss.Advise(shape, member)).In(member);
            }
        }

        return null;
    }

    private Loss? CompareMember(Shape shape, Member member, object value, object copy)
    {
        if (member.Field is { } field)
        {
            return Compare(shape.Of(field.FieldType), field.GetValue(value), field.GetValue(copy));
        }

        // Only a getter reaches a field that has no metadata, as under Native AOT. One that reads a clock disagrees with itself.
        if (member.IsAutomatic || member.Role is MemberRole.Settable or MemberRole.Filled || !RuntimeFeature.IsDynamicCodeSupported)
        {
            var (type, shown) = (shape.Of(member.Type), Read(value));
            var loss = (member.IsAutomatic ? this : new(isState: false)).Compare(type, shown, Read(copy));
            return loss is not null && new FieldComparison(isState: false).Compare(type, shown, Read(value)) is null ? loss : null;
        }

        return null;

        object? Read(object owner) => member.Role == MemberRole.Filled ? member.GetKept(owner) : Declarations.Try(() => member.Get(owner));
    }

    private Loss? CompareCollections(Shape declared, object value, object copy)
    {
        // A query such as Select makes new items each time, and may not be enumerated twice.
        if (Items.IsQuery(value))
        {
            return null;
        }

        var (source, copied) = (Items.SourceOf(value), Items.SourceOf(copy));
        var isOtherType = source.GetType() != copied.GetType() && !declared.Of(source.GetType()).HasOnlyItems;
        if (isOtherType || Comparers.ChangesKind(declared, source, declared.Of(copied.GetType())))
        {
            return Loss.OfSubclass(source.GetType(), declared);
        }

        if (!Comparers.AreEqual(Comparers.Of(declared, source), Comparers.Of(declared, copied)))
        {
            return Loss.OfComparer;
        }

        return CompareContents(declared, value, copy);
    }

    /// <summary>Compares only the items of two collections.</summary>
    public Loss? CompareContents(Shape declared, object value, object copy)
    {
        if (Items.Count(value) != Items.Count(copy))
        {
            return Loss.OfValue;
        }

        return (declared.Kind == ShapeKind.Dictionary ? CompareEntries(declared, value, copy) : CompareItems(declared, value, copy))?.In(
            "[]"
        );
    }

    private Loss? CompareItems(Shape shape, object value, object copy)
    {
        foreach (var (item, other) in Read(value).Zip(Read(copy)))
        {
            if (Compare(shape.Item, item, other) is { } loss)
            {
                return loss;
            }
        }

        return null;

        IEnumerable<object?> Read(object collection)
        {
            var all = ((IEnumerable)collection).Cast<object?>();
            return IsUnordered(copy) ? all.OrderBy(one => shape.Item.TextOf(one), StringComparer.Ordinal) : all;
        }
    }

    private Loss? CompareEntries(Shape shape, object value, object copy)
    {
        foreach (var (entry, other) in Items.EntriesOf(value).Zip(Items.EntriesOf(copy)))
        {
            // Some dictionaries come back in another order, and some keys are equal only to themselves.
            var loss =
                !entry.Key.Equals(other.Key) && copy is IDictionary lookup && lookup.Contains(entry.Key)
                    ? Compare(shape.Item, entry.Value, lookup[entry.Key])
                    : Compare(shape.Key!, entry.Key, other.Key) ?? Compare(shape.Item, entry.Value, other.Value);
            if (loss is not null)
            {
                return loss;
            }
        }

        return null;
    }
}
