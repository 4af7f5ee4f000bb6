using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Wetware.Client;

/// <summary>
/// Finds the fields of a <see cref="JsonMachine{TState, TCommand, TQuery, TReply}"/> that a snapshot would lose. Without this check, the
/// loss would show only after the first snapshot, long after the rollout. The check reads only declarations, so it cannot see into
/// converters or hand-written accessors.
/// </summary>
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = Trimmed)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = Trimmed)]
internal static class JsonStateCheck
{
    private const string Trimmed = "A member without metadata is not checked.";
    private const string Exemption = "If it holds no state, mark it with [JsonIgnore]";
    private const string BackingSuffix = ">k__BackingField";
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <exception cref="InvalidOperationException">The machine or its state has such a field.</exception>
    public static void Run(Type machine, JsonTypeInfo state)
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
                $"{NameOf(outside)} is outside the machine's State, so a snapshot would lose it; move it into {state.Type.Name}. {Exemption}"
            );
        }

        Check(state, seen: []);
    }

    private static void Check(JsonTypeInfo type, HashSet<Type> seen)
    {
        if (!seen.Add(type.Type))
        {
            return;
        }

        var restored = type.Properties.Where(property => IsRestored(type, property)).ToArray();
        if (type.Kind == JsonTypeInfoKind.Object && FindLost(type.Type, restored) is { } lost)
        {
            throw new InvalidOperationException(
                $"JSON does not restore {NameOf(lost)}, so a snapshot would lose it; "
                    + $"make it a public property with a public setter, or give a private setter [JsonInclude]. {Exemption}"
            );
        }

        Type?[] parts =
        [
            type.ElementType,
            .. restored.Where(static one => one.CustomConverter is null).Select(static one => one.PropertyType),
            .. type.PolymorphismOptions?.DerivedTypes.Select(static one => one.DerivedType) ?? [],
        ];
        foreach (var part in parts.OfType<Type>())
        {
            if (type.Options.TryGetTypeInfo(Nullable.GetUnderlyingType(part) ?? part, out var inner))
            {
                Check(inner, seen);
            }
        }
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
            && (IsBacking(field) || !hasAccessors)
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
    private static IEnumerable<FieldInfo> FieldsOf(Type type, BindingFlags flags)
    {
        for (var level = type; level is not null && IsOfApplication(level); level = level.BaseType)
        {
            foreach (var field in level.GetFields(flags))
            {
                var member = IsBacking(field) ? level.GetProperty(MemberOf(field), flags) : (MemberInfo)field;
                if (member is not null && member.GetCustomAttribute<JsonIgnoreAttribute>()?.Condition != JsonIgnoreCondition.Always)
                {
                    yield return field;
                }
            }
        }
    }

    private static bool IsOfApplication(Type type) =>
        type.Assembly != typeof(JsonStateCheck).Assembly && !$"{type.Namespace}.".StartsWith("System.", StringComparison.Ordinal);

    private static bool IsBacking(FieldInfo field) => field.Name.EndsWith(BackingSuffix, StringComparison.Ordinal);

    private static string MemberOf(FieldInfo field) => IsBacking(field) ? field.Name[1..^BackingSuffix.Length] : field.Name;

    private static string NameOf(FieldInfo field) => $"{field.DeclaringType!.Name}.{MemberOf(field)}";
}
