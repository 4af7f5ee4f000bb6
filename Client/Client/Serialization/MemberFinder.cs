using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Wetware.Client.Serialization;

/// <summary>
/// Pairs the JSON properties of a type with the fields that hold their values, by name.
/// Invariant: each field that is not ignored belongs to exactly one member.
/// </summary>
internal sealed class MemberFinder(Shape shape)
{
    // Only base.X reaches the field of an overridden auto-property. It is not stored, but a copy must have the same value in it.
    private readonly List<FieldInfo> _transient =
    [
        .. Declarations.StateFieldsOf(shape.Type, Declarations.Declared).Where(field => !shape.IsLevel10 && shape.Behavior.IsUnused(field)),
    ];

    private readonly List<FieldInfo> _unpaired =
    [
        .. Declarations
            .FieldsOf(shape.Type)
            .Where(field => !Declarations.IsIgnored(Declarations.DeclarationOf(field)) && !shape.Behavior.IsUnused(field)),
    ];

    public Member[] Find()
    {
        var paired = shape.Info!.Properties.Select(property => (Property: property, Field: TakeByName(property))).ToArray();
        _transient.AddRange(paired.Where(static one => one.Property.Get is null).Select(static one => one.Field).OfType<FieldInfo>());
        var members = paired.Where(static one => one.Property.Get is not null).Select(one => Describe(one.Property, one.Field)).ToList();
        foreach (var field in _unpaired)
        {
            members.Add(Describe(field, Declarations.IsTool(field.FieldType) ? MemberRole.Transient : MemberRole.Hidden, members));
        }

        return [.. members, .. _transient.Select(field => Describe(field, MemberRole.Transient, members))];
    }

    public static string SourceNameOf(JsonPropertyInfo property) => (property.AttributeProvider as MemberInfo)?.Name ?? property.Name;

    public static bool IsSettable(JsonPropertyInfo property) =>
        property is { Set: not null } or { AssociatedParameter: not null } or { AttributeProvider: PropertyInfo { SetMethod: not null } };

    /// <summary>Whether a property has the type of a field, or is a collection of the same items.</summary>
    public static bool Fits(Shape owner, FieldInfo field, JsonPropertyInfo property)
    {
        var stored = owner.Of(field.FieldType);
        var shown = owner.Of(property.PropertyType);
        return property.Get is null
            || stored == shown
            || (stored.HasItems && stored.Kind == shown.Kind && stored.Item == shown.Item && stored.Info!.KeyType == shown.Info!.KeyType);
    }

    private static bool IsOneWay(JsonIgnoreAttribute? ignore) =>
        ignore?.Condition is JsonIgnoreCondition.WhenWriting or JsonIgnoreCondition.WhenReading;

    private FieldInfo? TakeByName(JsonPropertyInfo property)
    {
        var name = SourceNameOf(property);
        var isSettable = IsSettable(property);

        // F# names the field of a property Name@. A getter that overrides an auto-property need not show its field.
        var source = property.AttributeProvider as PropertyInfo;
        var own = Take(field =>
            Declarations.NameOf(field).TrimEnd('@') == name
            && (isSettable || source is null || !Declarations.IsBacking(field) || field.DeclaringType == source.DeclaringType)
        );

        // A constructor can also make a view once: Lines = _lines.AsReadOnly(). The data is then in _lines.
        if (own is not null && (isSettable || !shape.Of(property.PropertyType).HasItems))
        {
            return own;
        }

        // An ignored getter leaves its field to the field's own [JsonInclude].
        if (
            property.Get is null
            && shape.Info!.Properties.Any(one => one.AttributeProvider is FieldInfo field && Declarations.IsNamedAfter(field, name))
        )
        {
            return own;
        }

        var named = Take(field =>
            (own is not null || !Declarations.IsBacking(field)) && Declarations.IsNamedAfter(field, name) && Fits(shape, field, property)
        );
        if (named is not null && own is not null)
        {
            _transient.Add(own);
        }

        return named ?? own;
    }

    private Member Describe(JsonPropertyInfo property, FieldInfo? field)
    {
        // The attribute of a class applies to the members that it declares, unless they have their own.
        var source = property.AttributeProvider as MemberInfo;
        var ignore = source?.GetCustomAttribute<JsonIgnoreAttribute>(inherit: false)
            ?? source?.DeclaringType?.GetCustomAttribute<JsonIgnoreAttribute>(inherit: false);
        var member = new Member(property.Name, SourceNameOf(property), property.PropertyType, MemberRole.Settable)
        {
            Property = property,
            Field = field,
            IsReflected = shape.Info!.OriginatingResolver is DefaultJsonTypeInfoResolver,
            IsOneWay = IsOneWay(ignore),
            IsUnread = ignore?.Condition == JsonIgnoreCondition.WhenReading,
            WasOneWay = IsOneWay(source?.GetCustomAttribute<JsonIgnoreAttribute>()),
            IsAutomatic =
                property.AttributeProvider is not PropertyInfo declared
                || (Declarations.IsGenerated(declared.GetMethod) && Declarations.IsGenerated(declared.SetMethod))
                // Native AOT drops the attribute that marks an auto-property.
                || (!RuntimeFeature.IsDynamicCodeSupported && field is null && IsSettable(property)),
        };
        if (IsSettable(property))
        {
            return member;
        }

        if (field is not null)
        {
            return member with { Role = MemberRole.Backed };
        }

        var mayKeep = shape.Of(property.PropertyType).HasItems && shape.Behavior.MayKeep(member, _unpaired);
        return member with { Role = mayKeep ? MemberRole.Filled : MemberRole.Computed };
    }

    private Member Describe(FieldInfo field, MemberRole role, List<Member> others) =>
        new(NameOf(field, others), Declarations.NameOf(field), field.FieldType, role) { Field = field };

    /// <summary>The name under which a snapshot stores a field. It has the name of its class too, if another member has its own.</summary>
    private string NameOf(FieldInfo field, List<Member> others)
    {
        var chosen = Declarations.DeclarationOf(field)?.GetCustomAttribute<JsonPropertyNameAttribute>()?.Name;
        var name = chosen ?? Declarations.NameOf(field);
        var taken = others.Where(static one => one.Role != MemberRole.Transient);
        var names = chosen is null
            ? shape.Info!.Properties.Select(static one => one.Name).Concat(taken.Select(static one => one.Name))
            : taken.Where(static one => one.Role != MemberRole.Computed).Select(static one => one.Name);
        return names.Contains(name, StringComparer.OrdinalIgnoreCase) ? $"{field.DeclaringType!.Name}.{name}" : name;
    }

    private FieldInfo? Take(Predicate<FieldInfo> matches)
    {
        var field = _unpaired.Find(matches);
        _unpaired.RemoveAll(one => one == field);
        return field;
    }
}
