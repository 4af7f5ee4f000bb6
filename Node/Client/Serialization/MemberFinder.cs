using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Wetware.Client.Serialization;

/// <summary>Pairs the JSON properties of a type with the fields that hold their values.</summary>
internal sealed class MemberFinder(Shape shape)
{
    private readonly List<FieldInfo> _unpaired =
    [
        .. Declarations.FieldsOf(shape.Type).Where(static field => !Declarations.IsIgnored(Declarations.DeclarationOf(field))),
    ];

    public Member[] Find()
    {
        // Names are better evidence than a sample, so all properties are paired by name first. The field of an ignored one drops out too.
        var paired = shape.Info!.Properties.Select(property => (Property: property, Field: TakeByName(property))).ToArray();
        var members = paired.Where(static one => one.Property.Get is not null).Select(one => Describe(one.Property, one.Field)).ToList();
        var names = paired.Select(static one => one.Property.Name).ToHashSet(StringComparer.OrdinalIgnoreCase);
        foreach (var field in _unpaired.Where(static one => !Declarations.IsTool(one.FieldType)))
        {
            var source = Declarations.NameOf(field);
            var name = Declarations.DeclarationOf(field)?.GetCustomAttribute<JsonPropertyNameAttribute>()?.Name ?? source;
            name = names.Add(name) ? name : $"{field.DeclaringType!.Name}.{name}";
            members.Add(new(name, source, field.FieldType, MemberRole.Hidden) { Field = field });
        }

        return [.. members];
    }

    private static string SourceNameOf(JsonPropertyInfo property) => (property.AttributeProvider as MemberInfo)?.Name ?? property.Name;

    private static bool IsSettable(JsonPropertyInfo property) =>
        property is { Set: not null } or { AssociatedParameter: not null } or { AttributeProvider: PropertyInfo { SetMethod: not null } };

    private FieldInfo? TakeByName(JsonPropertyInfo property)
    {
        var name = SourceNameOf(property);
        var own = Take(field => Declarations.NameOf(field) == name);

        // An override has a backing field of its own, so that of the base class is unused.
        _unpaired.RemoveAll(field => Declarations.IsBacking(field) && Declarations.NameOf(field) == name);

        // A constructor can also make a view once: Lines = _lines.AsReadOnly(). The data is then in _lines.
        var canBeView = !IsSettable(property) && shape.Of(property.PropertyType).HasItems;
        return own is null || canBeView ? Take(field => Declarations.IsNamedAfter(field, name) && Fits(field, property)) ?? own : own;
    }

    private bool Fits(FieldInfo field, JsonPropertyInfo property)
    {
        var stored = shape.Of(field.FieldType);
        var shown = shape.Of(property.PropertyType);
        return property.Get is null
            || stored == shown
            || (stored.HasItems && stored.Kind == shown.Kind && stored.Item == shown.Item && stored.Info!.KeyType == shown.Info!.KeyType);
    }

    private Member Describe(JsonPropertyInfo property, FieldInfo? field)
    {
        var role = MemberRole.Settable;
        if (!IsSettable(property))
        {
            var items = field is null ? KeptItems(property) : null;
            field ??= items is null ? null : Take(one => Fits(one, property) && ReferenceEquals(one.GetValue(shape.Sample), items));
            var canFill =
                items is not null
                && property.PropertyType is { Namespace: "System.Collections.Generic", IsClass: true }
                && (_unpaired.Count > 0 || !RuntimeFeature.IsDynamicCodeSupported);
            role = canFill ? MemberRole.Filled : MemberRole.Computed;
            role = field is null ? role : MemberRole.Backed;
        }

        return new(property.Name, SourceNameOf(property), property.PropertyType, role)
        {
            Property = property,
            Field = field,
            IsAutomatic =
                property.AttributeProvider is not PropertyInfo declared
                || (Declarations.IsGenerated(declared.GetMethod) && Declarations.IsGenerated(declared.SetMethod))
                // Native AOT drops the attribute that marks an auto-property.
                || (!RuntimeFeature.IsDynamicCodeSupported && field is null && role == MemberRole.Settable),
        };
    }

    /// <summary>The collection that a getter returns or wraps each time; null if it computes a new one.</summary>
    private IEnumerable? KeptItems(JsonPropertyInfo property)
    {
        return shape.Of(property.PropertyType).HasItems && Read() is { } items && ReferenceEquals(items, Read()) ? items : null;

        IEnumerable? Read() => Declarations.Try(() => Items.Unwrap(property.Get!(shape.Sample!)) as IEnumerable);
    }

    private FieldInfo? Take(Predicate<FieldInfo> matches)
    {
        var field = _unpaired.Find(matches);
        _unpaired.RemoveAll(one => one == field);
        return field;
    }
}
