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

    /// <summary>The methods that the application has declared in a type and its bases, with overrides before what they override.</summary>
    public static IEnumerable<MethodInfo> MethodsOf(Type? type) =>
        type is not null && IsOfApplication(type) ? type.GetMethods(Declared | BindingFlags.Static).Concat(MethodsOf(type.BaseType)) : [];

    /// <summary>The constructors of a type, the shortest first, without the one with which a record copies itself.</summary>
    public static ConstructorInfo[] OwnConstructorsOf(Type type) =>
        [
            .. from constructor in type.GetConstructors(Declared)
            let parameters = constructor.GetParameters()
            where constructor.IsPublic || !Array.Exists(parameters, one => one.ParameterType == type)
            orderby parameters.Length
            select constructor,
        ];

    /// <summary>The application's types that an object of a class has.</summary>
    public static IEnumerable<Type> LineageOf(Type? type) =>
        type is not null && IsOfApplication(type)
            ? [type, .. type.GetInterfaces().Where(IsOfApplication), .. LineageOf(type.BaseType)]
            : [];

    /// <summary>Whether the application has written the <c>GetHashCode</c> of a type.</summary>
    public static bool HasOwnHashCode(Type type) => !IsGenerated(HashCodeOf(type));

    /// <summary>The <c>GetHashCode</c> that the application or the compiler has given a type; null if there is none.</summary>
    public static MethodBase? HashCodeOf(Type type) =>
        MethodsOf(type).FirstOrDefault(static one => one.Name == nameof(GetHashCode) && one.GetParameters() is []);

    /// <summary>The method that a virtual call reaches on an object of a type.</summary>
    public static MethodBase OverrideOf(MethodBase called, Type owner) =>
        called is MethodInfo { IsVirtual: true } method
            ? MethodsOf(owner).FirstOrDefault(one => one.GetBaseDefinition().HasSameMetadataDefinitionAs(method.GetBaseDefinition()))
                ?? called
            : called;

    /// <summary>The getter with which a class overrides the auto-property of a field; null if there is none.</summary>
    public static MethodBase? OverrideOf(FieldInfo field, Type type) =>
        IsBacking(field)
        && DeclarationOf(field) is PropertyInfo { GetMethod: { IsVirtual: true } getter }
        && OverrideOf(getter, type) is var last
        && last.DeclaringType != field.DeclaringType
            ? last
            : null;

    public static bool IsBacking(FieldInfo field) => field.Name.EndsWith(">k__BackingField", StringComparison.Ordinal);

    /// <summary>The name in the source: that of the property or the constructor's parameter, if the compiler has made the field.</summary>
    public static string NameOf(FieldInfo field) => field.Name[0] == '<' ? field.Name[1..field.Name.LastIndexOf('>')] : field.Name;

    /// <summary>The name of the property of a backing field, or else that of the field.</summary>
    public static string MemberOf(FieldInfo field) => IsBacking(field) ? NameOf(field) : field.Name;

    /// <summary>The name of a type with its type arguments, such as <c>Done&lt;Int32&gt;</c>, so that a remedy can be copied into code.</summary>
    public static string SpellingOf(Type type)
    {
        // A class within a generic class has the arguments of that one first.
        var outer = type.IsNested ? type.DeclaringType!.GetGenericArguments().Length : 0;
        var own = type.GenericTypeArguments.Skip(outer).Select(SpellingOf).ToArray();
        return own.Length == 0 ? type.Name : $"{type.Name.Split('`')[0]}<{string.Join(", ", own)}>";
    }

    /// <summary>Whether a field of a generic type is declared as <c>T</c>, and not as <c>T?</c>.</summary>
    public static bool HasBareTypeParameter(FieldInfo? field)
    {
        const byte NotAnnotated = 1;
        if (field?.DeclaringType is not { IsConstructedGenericType: true } owner)
        {
            return false;
        }

        var declared = owner.GetGenericTypeDefinition().GetField(field.Name, Declared);
        var flag = declared?.GetCustomAttribute<NullableAttribute>()?.NullableFlags[0];
        for (var scope = declared?.DeclaringType; flag is null && scope is not null; scope = scope.DeclaringType)
        {
            flag = scope.GetCustomAttribute<NullableContextAttribute>()?.Flag;
        }

        return declared is { FieldType.IsGenericParameter: true } && flag == NotAnnotated;
    }

    /// <summary>Whether a field holds the handlers of an event.</summary>
    public static bool IsEvent(FieldInfo field) => field.DeclaringType!.GetEvent(field.Name, Declared) is not null;

    public static string PathOf(FieldInfo field) => $"{field.DeclaringType!.Name.Split('`')[0]}.{MemberOf(field)}";

    /// <summary>Whether a field is named like <c>_lines</c>, <c>m_lines</c> or <c>lines</c> for a property <c>Lines</c>.</summary>
    public static bool IsNamedAfter(FieldInfo field, string property) => IsNamedAfter(NameOf(field), property);

    /// <inheritdoc cref="IsNamedAfter(FieldInfo, string)"/>
    public static bool IsNamedAfter(ReadOnlySpan<char> name, string property) =>
        (name is ['m', '_', ..] ? name[2..] : name.TrimStart('_')).Equals(property, StringComparison.OrdinalIgnoreCase);

    /// <summary>The property of a backing field, or else the field. Null if that property has no metadata.</summary>
    public static MemberInfo? DeclarationOf(FieldInfo field) =>
        IsBacking(field) ? field.DeclaringType!.GetProperty(NameOf(field), Declared | BindingFlags.Static) : field;

    public static bool IsIgnored(MemberInfo? member) =>
        member?.GetCustomAttribute<JsonIgnoreAttribute>()?.Condition == JsonIgnoreCondition.Always;

    public static bool IsGenerated(MethodBase? accessor) => accessor?.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false) ?? true;

    /// <summary>Whether objects of a type do work and hold no data, like a lock, a callback or a logger.</summary>
    public static bool IsTool(Type type) =>
        type == typeof(object)
        || type.IsAssignableTo(typeof(Delegate))
        || type.Name is "Lazy`1" or "IComparer`1" or "IEqualityComparer`1" or nameof(StringComparer) or nameof(TimeProvider)
        || type.Namespace is "System.Threading" or "System.Text.RegularExpressions" or "Microsoft.Extensions.Logging";

    public static bool Is(Type type, params ReadOnlySpan<Type> definitions) =>
        type.IsGenericType && definitions.Contains(type.GetGenericTypeDefinition());

    /// <summary>The types of an assembly, in a fixed order.</summary>
    public static Type[] TypesOf(Assembly assembly)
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

        return [.. all.OfType<Type>().OrderBy(static type => type.FullName, StringComparer.Ordinal)];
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

    /// <summary>An object that no constructor has seen.</summary>
    [SuppressMessage("Usage", "CA1816", Justification = "It has nothing to release.")]
    public static object Blank(Type type)
    {
        var blank = RuntimeHelpers.GetUninitializedObject(type);
        GC.SuppressFinalize(blank);
        return blank;
    }

    /// <summary>The argument of a parameter that a call leaves out.</summary>
    public static object? DefaultOf(ParameterInfo? parameter)
    {
        if (parameter is not { HasDefaultValue: true, DefaultValue: { } value })
        {
            return null;
        }

        var type = Nullable.GetUnderlyingType(parameter.ParameterType) ?? parameter.ParameterType;
        return type.IsEnum ? Enum.ToObject(type, value) : value;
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
}
