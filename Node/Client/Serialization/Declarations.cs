using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;

namespace Wetware.Client.Serialization;

/// <summary>Reads the declarations of an application's types. Under Native AOT, it sees only the members that have metadata.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2026", Justification = Trimmed)]
[UnconditionalSuppressMessage("Trimming", "IL2067", Justification = Trimmed)]
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = Trimmed)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = Trimmed)]
internal static class Declarations
{
    public const string Trimmed = "A member without metadata is not restored, so the round trip refuses a value that needs it.";
    public const string Unchecked = "A member without metadata is not checked.";
    public const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    public static bool IsOfApplication(Type type) =>
        !type.IsArray
        && type.Assembly != typeof(Declarations).Assembly
        && !$"{type.Namespace}.".StartsWith("System.", StringComparison.Ordinal);

    /// <summary>The fields that the application has declared in a type and its bases.</summary>
    public static IEnumerable<FieldInfo> FieldsOf(Type? type, BindingFlags flags = Declared) =>
        type is not null && IsOfApplication(type) ? type.GetFields(flags).Concat(FieldsOf(type.BaseType, flags)) : [];

    /// <summary>Those of <see cref="FieldsOf"/> that are not marked as ignored.</summary>
    public static IEnumerable<FieldInfo> StateFieldsOf(Type type, BindingFlags flags) =>
        FieldsOf(type, flags).Where(static field => DeclarationOf(field) is { } member && !IsIgnored(member));

    /// <summary>The fields of any type, without those of its bases.</summary>
    public static FieldInfo[] OwnFieldsOf(Type type) => type.GetFields(Declared);

    public static bool IsBacking(FieldInfo field) => field.Name.EndsWith(">k__BackingField", StringComparison.Ordinal);

    /// <summary>The name in the source: that of the property or the constructor's parameter, if the compiler has made the field.</summary>
    public static string NameOf(FieldInfo field) => field.Name[0] == '<' ? field.Name[1..field.Name.LastIndexOf('>')] : field.Name;

    /// <summary>The name of the property of a backing field, or else that of the field.</summary>
    public static string MemberOf(FieldInfo field) => IsBacking(field) ? NameOf(field) : field.Name;

    public static string PathOf(FieldInfo field) => $"{field.DeclaringType!.Name}.{MemberOf(field)}";

    /// <summary>Whether a field is named like <c>_lines</c>, <c>m_lines</c> or <c>lines</c> for a property <c>Lines</c>.</summary>
    public static bool IsNamedAfter(FieldInfo field, string property)
    {
        var name = NameOf(field).AsSpan();
        return (name is ['m', '_', ..] ? name[2..] : name.TrimStart('_')).Equals(property, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>The property of a backing field, or else the field. Null if that property has no metadata.</summary>
    public static MemberInfo? DeclarationOf(FieldInfo field) =>
        IsBacking(field) ? field.DeclaringType!.GetProperty(NameOf(field), Declared | BindingFlags.Static) : field;

    public static bool IsIgnored(MemberInfo? member) =>
        member?.GetCustomAttribute<JsonIgnoreAttribute>()?.Condition == JsonIgnoreCondition.Always;

    public static bool IsGenerated(MethodInfo? accessor) => accessor?.IsDefined(typeof(CompilerGeneratedAttribute)) ?? true;

    /// <summary>Whether objects of a type do work and hold no data, like a lock, a callback or a logger.</summary>
    public static bool IsTool(Type type) =>
        type == typeof(object)
        || type.IsAssignableTo(typeof(Delegate))
        || type.Name is "Lazy`1" or "IComparer`1" or "IEqualityComparer`1" or nameof(StringComparer) or nameof(TimeProvider)
        || type.Namespace is "System.Threading" or "System.Text.RegularExpressions" or "Microsoft.Extensions.Logging";

    public static bool Is(Type type, params ReadOnlySpan<Type> definitions) =>
        type.IsGenericType && definitions.Contains(type.GetGenericTypeDefinition());

    /// <summary>The classes of an assembly that are not abstract, in a fixed order.</summary>
    public static Type[] ClassesOf(Assembly assembly)
    {
        Type?[] all;
        try
        {
            all = assembly.GetTypes();
        }
        catch (ReflectionTypeLoadException partly)
        {
            all = partly.Types;
        }

        return [.. all.OfType<Type>().Where(static type => !type.IsAbstract).OrderBy(static type => type.FullName, StringComparer.Ordinal)];
    }

    /// <summary>
    /// Gives a generic class the type arguments of an abstract base, such as <c>Ok&lt;int&gt;</c> for <c>Result&lt;int&gt;</c>.
    /// Returns null if that is not possible.
    /// </summary>
    [UnconditionalSuppressMessage("Trimming", "IL2055", Justification = Trimmed)]
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = Trimmed)]
    public static Type? CloseLike(Type open, Type closed) =>
        closed is { IsAbstract: true, IsGenericType: true } && open.BaseType is { } parent && Is(parent, closed.GetGenericTypeDefinition())
            ? Try(() => open.MakeGenericType(closed.GenericTypeArguments))
            : null;

    /// <summary>
    /// Returns a function that makes an object whose members will then be set. It prefers a constructor, with empty arguments, because only
    /// a constructor gives members their initial values.
    /// </summary>
    public static Func<object> FactoryOf(Type type)
    {
        var factories =
            from constructor in type.GetConstructors(Declared)
            let parameters = constructor.GetParameters()
            where !Array.Exists(parameters, one => one.ParameterType == type) || constructor.IsPublic
            orderby parameters.Length
            from text in new[] { null, "" }
            let arguments = Array.ConvertAll(parameters, one => EmptyArgument(one, text))
            select (Func<object>)(() => constructor.Invoke([.. arguments]));
        return factories.FirstOrDefault(static make => Try(make) is not null) ?? (() => RuntimeHelpers.GetUninitializedObject(type));
    }

    /// <summary>The value of a field of this type that was never assigned.</summary>
    public static object? DefaultOf(Type type) =>
        type.IsValueType && Nullable.GetUnderlyingType(type) is null ? RuntimeHelpers.GetUninitializedObject(type) : null;

    /// <summary>Probes what the application's code or System.Text.Json does with some input. Returns null if it throws.</summary>
    public static T? Try<T>(Func<T?> probe)
        where T : class
    {
        try
        {
            return probe();
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            return null;
        }
    }

    private static object? EmptyArgument(ParameterInfo parameter, string? text) =>
        parameter switch
        {
            { HasDefaultValue: true } => Type.Missing,
            _ when parameter.ParameterType == typeof(string) => text,
            _ => null,
        };
}
