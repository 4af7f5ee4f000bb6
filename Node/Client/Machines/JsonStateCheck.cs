using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Wetware.Client.Serialization;

namespace Wetware.Client;

/// <summary>
/// Finds the fields of a <see cref="JsonMachine{TState, TCommand, TQuery, TReply}"/> that are outside its state, or that an unchanged
/// contract of System.Text.Json does not restore. It reads only declarations, so it cannot see into converters or hand-written accessors.
/// </summary>
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = Trimmed)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = Trimmed)]
internal static class JsonStateCheck
{
    private const string Trimmed = "A member without metadata is not checked.";
    private const string Exemption = "If it holds no state, mark it with [JsonIgnore]";
    private const BindingFlags Declared = Declarations.Declared;

    /// <exception cref="InvalidOperationException">The machine has a field that can change.</exception>
    public static void RefuseOutsideState(Type machine, Type state)
    {
        var injected = machine
            .GetConstructors(Declared)
            .SelectMany(static one => one.GetParameters())
            .Select(static one => one.ParameterType);
        var outside = FieldsOf(machine, Declared | BindingFlags.Static)
            .FirstOrDefault(field => CanChange(field) && (field.IsStatic || !injected.Contains(field.FieldType)));
        if (outside is not null)
        {
            throw new InvalidOperationException(
                $"{NameOf(outside)} is outside the machine's State, so a snapshot would lose it; move it into {state.Name}. {Exemption}"
            );
        }
    }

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
            return $"JSON does not restore {NameOf(lost)}, so a snapshot would lose it; "
                + $"make it a public property with a public setter, or give a private setter [JsonInclude]. {Exemption}";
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

        var fields = FieldsOf(type, Declared).ToArray();
        var hasAccessors = names.Except(fields.Select(MemberOf), StringComparer.Ordinal).Any();
        var hasArguments = Array.Exists(type.GetConstructors(Declared), static one => one.GetParameters().Length > 0);
        return Array.Find(fields, field =>
            !names.Contains(MemberOf(field), StringComparer.Ordinal)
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

    /// <summary>Whether a field can hold changing state. A static read-only array counts as a table of constants.</summary>
    private static bool CanChange(FieldInfo field) =>
        !(field.IsInitOnly || field.IsLiteral)
        || (
            field.FieldType.IsAssignableTo(typeof(IEnumerable))
            && field.FieldType != typeof(string)
            && !(field.IsStatic && field.FieldType.IsArray)
            && field.FieldType.Namespace is not ("System.Collections.Immutable" or "System.Collections.Frozen")
            && !field.FieldType.Name.Contains("ReadOnly", StringComparison.Ordinal)
        );

    /// <summary>The fields that the application has declared in a type and its bases, and has not marked as ignored.</summary>
    private static IEnumerable<FieldInfo> FieldsOf(Type type, BindingFlags flags) =>
        Declarations
            .FieldsOf(type, flags)
            .Where(static field => Declarations.DeclarationOf(field) is { } member && !Declarations.IsIgnored(member));

    private static string MemberOf(FieldInfo field) => Declarations.IsBacking(field) ? Declarations.NameOf(field) : field.Name;

    private static string NameOf(FieldInfo field) => $"{field.DeclaringType!.Name}.{MemberOf(field)}";
}
