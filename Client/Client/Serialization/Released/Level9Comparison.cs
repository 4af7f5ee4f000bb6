using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;

namespace Wetware.Client.Serialization.Released;

/// <summary>
/// Decides whether cluster level 9 refuses a machine's message or reply. A refusal ends its command, so it is part of the replicated state,
/// and this must never change.
/// </summary>
internal sealed class Level9Comparison(Level9Messages all)
{
    private readonly HashSet<object> _seen = [with(ReferenceEqualityComparer.Instance)];

    /// <summary>Returns the path of the first difference; null if there is none.</summary>
    public string? Compare(Shape declared, object? value, object? copy)
    {
        if (value is null || copy is null || ReferenceEquals(value, copy))
        {
            return Unless(ReferenceEquals(value, copy));
        }

        if (declared.Kind == ShapeKind.Leaf)
        {
            return CompareLeaves(declared, value, copy);
        }

        RuntimeHelpers.EnsureSufficientExecutionStack();
        if (SharedReferences.IdentityOf(value) is { } identity && !_seen.Add(identity))
        {
            return null;
        }

        if (declared.HasItems)
        {
            var found = declared.Kind == ShapeKind.Dictionary ? CompareEntries(declared, value, copy) : CompareItems(declared, value, copy);
            return found ?? (value.GetType() == copy.GetType() ? CompareOwnProperties(all.ShapeOf(value.GetType()), value, copy) : null);
        }

        if (value.GetType() != copy.GetType() && !value.GetType().Assembly.IsDynamic)
        {
            return Unless(declared.Kind == ShapeKind.Any);
        }

        var shape = declared.Of(copy.GetType());
        return shape.Kind switch
        {
            ShapeKind.Object => Unless(!IsSingleton(shape, value, copy)) ?? CompareMembers(all.ShapeOf(shape.Type), value, copy),
            ShapeKind.Leaf => CompareLeaves(shape, value, copy),
            _ => Unless(LooksEqual(shape, value, copy)),
        };
    }

    private static string? Unless(bool isEqual) => isEqual ? null : "";

    private static string? In(string step, string? path) => path is null ? null : step + path;

    private static string? CompareLeaves(Shape shape, object value, object copy) =>
        Unless(
            value.Equals(copy)
                || (
                    !(value is string or char && SurrogateConverter.HasLoneSurrogate(value.ToString()))
                    && shape.TextOf(value) is { } text
                    && text == shape.TextOf(copy)
                )
        );

    private static bool IsSingleton(Shape shape, object value, object copy)
    {
        const BindingFlags Static = BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;
        return !shape.IsCreatable
            && !value.Equals(copy)
            && Declarations.FieldsOf(shape.Type, Static).Any(one => one.GetValue(null) == value);
    }

    private static bool CanBeCache(Level9Shape shape, Member member) =>
        member.Role == MemberRole.Hidden
        && (
            shape.Base.Type.IsAssignableTo(typeof(IJsonOnDeserialized))
            || Array.Exists(shape.Members, static one => one is { Role: MemberRole.Settable, IsAutomatic: false, Field: null })
            || member.SourceName.Contains("cache", StringComparison.OrdinalIgnoreCase)
            || member.SourceName.Contains("lazy", StringComparison.OrdinalIgnoreCase)
            || !(member.Field!.IsInitOnly || member.Field.Name[0] == '<')
            || member.Type.IsAssignableTo(typeof(IDictionary))
            || shape.Base.Of(member.Type).Kind == ShapeKind.Opaque
        );

    private static string? CompareComputed(Level9Shape shape, object value, object copy)
    {
        foreach (var member in shape.Members.Where(static one => one.Role == MemberRole.Computed))
        {
            var before = Read(value);
            if (Read(copy) != before && Read(value) == before)
            {
                return $".{member.SourceName}";
            }

            string? Read(object owner) => Declarations.Try(() => shape.Base.Of(member.Type).TextOf(member.Get(owner)));
        }

        return null;
    }

    private bool LooksEqual(Shape shape, object value, object copy)
    {
        if (value.Equals(copy) || Declarations.IsTool(shape.Type))
        {
            return true;
        }

        if (value is Random || shape.Type.DeclaringType == typeof(Random))
        {
            var fields = Declarations.OwnFieldsOf(shape.Type);
            return fields.Length > 0
                && Array.TrueForAll(fields, one => Compare(shape.Of(one.FieldType), one.GetValue(value), one.GetValue(copy)) is null);
        }

        return !shape.Type.IsValueType && value.ToString() == copy.ToString() && shape.TextOf(value) == shape.TextOf(copy);
    }

    private string? CompareMembers(Level9Shape shape, object value, object copy)
    {
        var isSuspect = !RuntimeFeature.IsDynamicCodeSupported;
        foreach (var member in shape.Members.Where(static one => one.Role != MemberRole.Computed && !one.HasConverter))
        {
            var path = Compare(shape.Base.Of(member.Type), member.Get(value), member.Get(copy));
            if (path is not null && !CanBeCache(shape, member))
            {
                return $".{member.SourceName}{path}";
            }

            isSuspect |= path is not null;
        }

        return isSuspect ? CompareComputed(shape, value, copy) : null;
    }

    private string? CompareOwnProperties(Level9Shape shape, object value, object copy) =>
        shape
            .Members.Where(static one => one.Field is { } field && (field.IsPublic || Declarations.IsBacking(field)))
            .Select(one =>
                In($".{one.SourceName}", new Level9Comparison(all).Compare(shape.Base.Of(one.Type), one.Get(value), one.Get(copy)))
            )
            .FirstOrDefault(static path => path is not null);

    private string? CompareItems(Shape shape, object value, object copy)
    {
        if (Items.IsQuery(value))
        {
            return null;
        }

        var isUnordered = copy.GetType().Name is "ImmutableHashSet`1" or "ConcurrentBag`1";
        var items = Read(value);
        var copies = Read(copy);
        return Unless(items.Length == copies.Length)
            ?? In("[]", items.Select((item, i) => Compare(shape.Item, item, copies[i])).FirstOrDefault(static path => path is not null));

        object?[] Read(object collection)
        {
            var each = ((IEnumerable)collection).Cast<object?>();
            return [.. isUnordered ? each.OrderBy(one => shape.Item.TextOf(one), StringComparer.Ordinal) : each];
        }
    }

    private string? CompareEntries(Shape shape, object value, object copy)
    {
        var paths = Items
            .EntriesOf(value)
            .Zip(Items.EntriesOf(copy), (entry, other) =>
                copy is IDictionary lookup && lookup.Contains(entry.Key)
                    ? Compare(shape.Item, entry.Value, lookup[entry.Key])
                    : Compare(shape.Key!, entry.Key, other.Key) ?? Compare(shape.Item, entry.Value, other.Value)
            );
        return Unless(Items.Count(value) == Items.Count(copy)) ?? In("[]", paths.FirstOrDefault(static path => path is not null));
    }
}
