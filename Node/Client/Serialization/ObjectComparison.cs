using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;

namespace Wetware.Client.Serialization;

/// <summary>
/// Compares a value with the copy that was read from its JSON, member by member. It looks at the objects, because the JSON of both can be
/// equal although data is lost. For a state, it also compares private fields, comparers, and which references are to the same object.
/// </summary>
internal sealed class ObjectComparison(bool isState)
{
    private readonly Dictionary<object, object> _copies = new(ReferenceEqualityComparer.Instance);

    /// <summary>Returns the first difference; null if there is none.</summary>
    public Loss? Compare(Shape declared, object? value, object? copy)
    {
        if (value is null || copy is null || ReferenceEquals(value, copy))
        {
            return ReferenceEquals(value, copy) ? null : Loss.OfMember;
        }

        if (declared.Kind == ShapeKind.Leaf)
        {
            return CompareLeaves(declared, value, copy);
        }

        RuntimeHelpers.EnsureSufficientExecutionStack();
        if (SharedReferences.IdentityOf(value) is { } identity && !_copies.TryAdd(identity, Items.Unwrap(copy)!))
        {
            return !isState || ReferenceEquals(_copies[identity], Items.Unwrap(copy))
                ? null
                : new(
                    "is the same object as another member, and would come back as a copy",
                    "keep it in one member, and compute the other"
                );
        }

        if (declared.HasItems)
        {
            return CompareCollections(declared, value, copy);
        }

        if (value.GetType() != copy.GetType() && !value.GetType().Assembly.IsDynamic)
        {
            // The handlers of a message expect a JsonElement in a member of the type object.
            return declared.Kind == ShapeKind.Any && !isState ? null : Loss.OfSubclass(value.GetType(), declared);
        }

        var shape = declared.Of(copy.GetType());
        return shape.Kind switch
        {
            ShapeKind.Object => FindSingleton(shape, value, copy) ?? CompareMembers(shape, value, copy),
            ShapeKind.Leaf => CompareLeaves(shape, value, copy),
            _ => CompareOpaque(shape, value, copy),
        };
    }

    private static Loss? CompareLeaves(Shape shape, object value, object copy) =>
        value switch
        {
            _ when value.Equals(copy) => null,
            string or char when SurrogateConverter.HasLoneSurrogate(value.ToString()) => new(
                "has half of a surrogate pair",
                "send valid Unicode"
            ),
            _ => TextOf(shape, value) is { } text && text == TextOf(shape, copy) ? null : Loss.OfMember,
        };

    private static string? TextOf(Shape shape, object? value) => Declarations.Try(() => JsonSerializer.Serialize(value, shape.Info!));

    /// <summary>Finds an object like <c>Status.Paid</c> in a class with a private constructor, which code compares by reference.</summary>
    private static Loss? FindSingleton(Shape shape, object value, object copy)
    {
        const BindingFlags Static = BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;
        return shape.IsCreatable || value.Equals(copy) || !Declarations.FieldsOf(shape.Type, Static).Any(one => one.GetValue(null) == value)
            ? null
            : new($"is a static instance of {shape.Name}, and would come back as a copy", "make the type a record, or add a JsonConverter");
    }

    /// <summary>A type of .NET without a converter is compared by what it shows. A random number generator shows nothing.</summary>
    private Loss? CompareOpaque(Shape shape, object value, object copy)
    {
        if (value.Equals(copy) || Declarations.IsTool(shape.Type))
        {
            return null;
        }

        if (value is Random || shape.Type.DeclaringType == typeof(Random))
        {
            var fields = Declarations.OwnFieldsOf(shape.Type);
            return
                fields.Length == 0
                || Array.Exists(fields, one => Compare(shape.Of(one.FieldType), one.GetValue(value), one.GetValue(copy)) is not null)
                ? Loss.OfMember
                : null;
        }

        var looksEqual = !shape.Type.IsValueType && value.ToString() == copy.ToString() && TextOf(shape, value) == TextOf(shape, copy);
        return looksEqual ? null : Loss.OfMember;
    }

    private Loss? CompareMembers(Shape shape, object value, object copy)
    {
        // Without metadata for the fields, any getter can hide one.
        var isSuspect = !RuntimeFeature.IsDynamicCodeSupported;
        foreach (var member in shape.Members)
        {
            if (member.Role == MemberRole.Computed || member.HasConverter)
            {
                continue;
            }

            var loss = isState
                ? Compare(shape.Of(member.StoredType), member.GetStored(value), member.GetStored(copy))
                : Compare(shape.Of(member.Type), member.Get(value), member.Get(copy));
            if (loss is not null && !CanBeCache(shape, member))
            {
                return loss.In($".{member.SourceName}");
            }

            isSuspect |= loss is not null;
        }

        return isSuspect ? CompareComputed(shape, value, copy) : null;
    }

    private bool CanBeCache(Shape shape, Member member) =>
        member.Role == MemberRole.Hidden
        && (
            shape.SetsHiddenFields
            || (isState ? member.IsNamedAsCache : !member.IsSurelyData || shape.Of(member.Type).Kind == ShapeKind.Opaque)
        );

    /// <summary>
    /// A hidden field that differs was only a cache if the getters still agree. A getter that disagrees with itself, because it reads a
    /// clock, shows nothing.
    /// </summary>
    private static Loss? CompareComputed(Shape shape, object value, object copy)
    {
        foreach (var member in shape.Members.Where(static one => one.Role == MemberRole.Computed))
        {
            var type = shape.Of(member.Type);
            var before = Read(value);
            if (Read(copy) != before && Read(value) == before)
            {
                return Loss.OfMember.In($".{member.SourceName}");
            }

            string? Read(object owner) => Declarations.Try(() => TextOf(type, member.Get(owner)));
        }

        return null;
    }

    private Loss? CompareCollections(Shape declared, object value, object copy)
    {
        var actual = declared.Of(value.GetType());
        if (isState && !Comparers.AreAlike(Comparers.Of(declared, value), Comparers.Of(declared, copy)))
        {
            return new(
                "would come back with another comparer",
                "give the comparer to the initial value of a member that holds the collection"
            );
        }

        // A list in the place of a set would take duplicates, and a dictionary in the place of a sorted one would not stay sorted.
        var canChange = Declarations.Is(declared.Type, typeof(ICollection<>), typeof(ISet<>), typeof(IDictionary<,>));
        if (isState && canChange && actual.ComparerProperty?.PropertyType != declared.Of(copy.GetType()).ComparerProperty?.PropertyType)
        {
            return Loss.OfSubclass(actual.Type, declared);
        }

        var loss = declared.Kind == ShapeKind.Dictionary ? CompareEntries(declared, value, copy) : CompareItems(declared, value, copy);
        return loss ?? (actual.Type == copy.GetType() ? CompareOwnProperties(actual, value, copy) : null);
    }

    /// <summary>The JSON of a class that derives from a collection has only its items.</summary>
    private static Loss? CompareOwnProperties(Shape shape, object value, object copy) =>
        shape
            .Members.Where(static one => one.Field is { } field && (field.IsPublic || Declarations.IsBacking(field)))
            .Where(one => new ObjectComparison(isState: false).Compare(shape.Of(one.Type), one.Get(value), one.Get(copy)) is not null)
            .Select(static one =>
                new Loss("is not among the items of its collection", "move it to a class that has the collection").In($".{one.SourceName}")
            )
            .FirstOrDefault();

    private Loss? CompareItems(Shape shape, object value, object copy)
    {
        // A query such as Select makes new items each time, and may not be enumerated twice.
        if (value is IEnumerator || value.GetType().Namespace == "System.Linq")
        {
            return null;
        }

        var isUnordered = copy.GetType().Name is "ImmutableHashSet`1" or "ConcurrentBag`1";
        var items = Read(value);
        var copies = Read(copy);
        return items.Length != copies.Length
            ? Loss.OfMember
            : items.Select((item, i) => Compare(shape.Item, item, copies[i])).FirstOrDefault(static loss => loss is not null)?.In("[]");

        object?[] Read(object collection)
        {
            var all = ((IEnumerable)collection).Cast<object?>();
            return [.. isUnordered ? all.OrderBy(one => TextOf(shape.Item, one), StringComparer.Ordinal) : all];
        }
    }

    private Loss? CompareEntries(Shape shape, object value, object copy)
    {
        if (Items.Count(value) != Items.Count(copy))
        {
            return Loss.OfMember;
        }

        foreach (var (entry, other) in Items.EntriesOf(value).Zip(Items.EntriesOf(copy)))
        {
            // Some dictionaries come back in another order, and some keys are equal only to themselves.
            var loss =
                copy is IDictionary lookup && lookup.Contains(entry.Key)
                    ? Compare(shape.Item, entry.Value, lookup[entry.Key])
                    : Compare(shape.Key!, entry.Key, other.Key) ?? Compare(shape.Item, entry.Value, other.Value);
            if (loss is not null)
            {
                return loss.In("[]");
            }
        }

        return null;
    }
}
