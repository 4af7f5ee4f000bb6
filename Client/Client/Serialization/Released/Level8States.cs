using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Wetware.Client.Serialization.Released;

/// <summary>
/// Decides which states fit the snapshot format of release 0.7, which is an unchanged contract of System.Text.Json. The answer chooses how
/// a stored snapshot is read, and replicas of that release give the same one, so these rules must never change.
/// </summary>
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = Declarations.Unchecked)]
internal static class Level8States
{
    /// <summary>Describes the first field that the contract does not restore; null if there is none.</summary>
    public static string? FindLost(JsonTypeInfo type, HashSet<Type>? seen = null)
    {
        seen ??= [];
        if (!seen.Add(type.Type))
        {
            return null;
        }

        var restored = type.Properties.Where(property => IsRestored(type, property)).ToArray();
        if (type.Kind == JsonTypeInfoKind.Object && FindLost(type.Type, restored) is { } lost)
        {
            return $"JSON does not restore {Declarations.PathOf(lost)}, so a snapshot would lose it; "
                + $"make it a public property with a public setter, or give a private setter [JsonInclude]. {TypeReview.Exemption}";
        }

        Type?[] parts =
        [
            type.ElementType,
            .. restored.Where(static one => one.CustomConverter is null).Select(static one => one.PropertyType),
            .. type.PolymorphismOptions?.DerivedTypes.Select(static one => one.DerivedType) ?? [],
        ];
        foreach (var part in parts.OfType<Type>())
        {
            if (type.Options.TryGetTypeInfo(Nullable.GetUnderlyingType(part) ?? part, out var inner) && FindLost(inner, seen) is { } found)
            {
                return found;
            }
        }

        return null;
    }

    private static FieldInfo? FindLost(Type type, JsonPropertyInfo[] restored)
    {
        var names = Array.ConvertAll(restored, static property => (property.AttributeProvider as MemberInfo)?.Name);
        if (names.Contains(null) || type.IsAssignableTo(typeof(IJsonOnDeserialized)))
        {
            return null;
        }

        var fields = Declarations.StateFieldsOf(type, Declarations.Declared).ToArray();
        var hasAccessors = names.Except(fields.Select(Declarations.MemberOf), StringComparer.Ordinal).Any();
        var hasArguments = Array.Exists(type.GetConstructors(Declarations.Declared), static one => one.GetParameters().Length > 0);
        return Array.Find(fields, field =>
            !names.Contains(Declarations.MemberOf(field), StringComparer.Ordinal)
            && (Declarations.IsBacking(field) || !hasAccessors)
            && (!field.IsInitOnly || hasArguments || !(field.FieldType.IsValueType || field.FieldType == typeof(string)))
        );
    }

    private static bool IsRestored(JsonTypeInfo type, JsonPropertyInfo property) =>
        property.Get is not null
        && (
            property.Set is not null
            || property.AssociatedParameter is not null
            || (
                property.ObjectCreationHandling
                ?? type.PreferredPropertyObjectCreationHandling
                ?? type.Options.PreferredObjectCreationHandling
            ) == JsonObjectCreationHandling.Populate
        );
}
