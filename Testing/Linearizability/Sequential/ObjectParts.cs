using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using Wetware.Linearizability.Values;
using Wetware.Linearizability.Weaving;

namespace Wetware.Linearizability.Sequential;

/// <summary>Finds the parts of a type's objects, and says which of them the code of a test could read.</summary>
/// <param name="test">The name of the test's assembly.</param>
internal sealed class ObjectParts(string test)
{
    private const BindingFlags Public = BindingFlags.Instance | BindingFlags.Public;
    private const BindingFlags Declared = Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>Their getters wait, leave the process, or depend on the calling thread.</summary>
    private static readonly string[] s_unreadSpaces =
    [
        "System.IO",
        "System.Diagnostics",
        "System.Net.Sockets",
        "System.Data.Common",
        "System.Transactions",
        "System.Reactive",
    ];

    public static bool IsOfLibrary(Type type) => Shape.IsIn(type, "System");

    /// <summary>Null if nothing shows the content of such an object, as for a delegate, a file or an asynchronous stream.</summary>
    public Part[]? Of(Type type, Shape shape)
    {
        // Only a whole result is awaited. A part is read without a thread switch.
        if (type.IsAssignableTo(typeof(Delegate)) || Patterns.MemberOf(type, "GetAsyncEnumerator") is not null)
        {
            return null;
        }

        if (shape.Equality == Equality.Document || (IsOfLibrary(type) && shape.Equality == Equality.Own && HasText(type)))
        {
            return [new(nameof(ToString), shape.TextOf)];
        }

        if (Patterns.ItemsBy(Patterns.MemberOf(type, "GetEnumerator")) is { } items && !type.IsAssignableTo(typeof(IEnumerable)))
        {
            Part all = new("Items", items, IsGetter: true);
            return IsOfLibrary(type) ? [all] : [all, .. OfFields(type, shape.Fields)];
        }

        if (!IsOfLibrary(type))
        {
            return OfFields(type, shape.Fields);
        }

        return shape.Equality == Equality.Fields
            ? Array.ConvertAll(shape.Fields, static field => PartOf(field))
            : OfLibraryClass(type, shape);
    }

    private static Part PartOf(FieldInfo field, bool isPrivate = false) => new(NameOf(field), field.GetValue, isPrivate);

    private static Part PartOf(PropertyInfo property) =>
        new(property.Name, one => property.GetValue(one, BindingFlags.DoNotWrapExceptions, null, null, null), IsGetter: true);

    /// <summary>The name of a field, or of the property for which the compiler of C# or F# has made it.</summary>
    private static string NameOf(FieldInfo field) => Site.Plain(field.Name).TrimEnd('@');

    private static bool HasText(Type type) =>
        type.GetMethod(nameof(ToString), [])?.DeclaringType is var owner && owner != typeof(object) && owner != typeof(ValueType);

    private static bool IsReadable(PropertyInfo property) =>
        property is { GetMethod: not null, PropertyType: { IsByRefLike: false, IsByRef: false, IsPointer: false } }
        && property.GetIndexParameters() is [];

    private static bool IsPlain(Type type) =>
        (Nullable.GetUnderlyingType(type) ?? type) is var plain
        && (Shape.IsScalar(plain) || (plain.IsValueType && IsOfLibrary(plain) && plain.IsAssignableTo(typeof(IFormattable))));

    /// <summary>Whether a type has a known number of items, so that it is no endless or consuming query.</summary>
    private static bool IsCollection(Type type) =>
        type.GetInterfaces().Append(type).Any(static one => one.Name is nameof(ICollection) or "ICollection`1" or "IReadOnlyCollection`1");

    /// <summary>The fields of the base library hold caches and buffers, so its classes are read through their public members.</summary>
    private static Part[]? OfLibraryClass(Type type, Shape shape)
    {
        if (type == typeof(object) || type == typeof(Lock) || type.FullName == "System.Net.Http.EmptyContent")
        {
            return [];
        }

        if (OfBuffer(type, shape) is { } buffer)
        {
            return [buffer];
        }

        if (
            Array.Exists(s_unreadSpaces, space => Shape.IsIn(type, space))
            || Array.Exists([typeof(Task), typeof(Thread), typeof(HttpContent), typeof(IEnumerator)], type.IsAssignableTo)
            || type.Name is "ThreadLocal`1" or "AsyncLocal`1"
        )
        {
            return null;
        }

        var isSignal = Shape.IsIn(type, "System.Threading");
        Part[] parts =
        [
            .. type.GetFields(Public).Select(static field => PartOf(field)),
            .. type.GetProperties(Public).Where(one => IsReadable(one) && (!isSignal || IsPlain(one.PropertyType))).Select(PartOf),
        ];
        return parts.Length == 0 && shape.Fields.Length > 0 ? null : parts;
    }

    /// <summary>The content of a class that shows it only through a method, or whose getter would change it.</summary>
    private static Part? OfBuffer(Type type, Shape shape)
    {
        if (type.Name is "StringBuilder" or "StringWriter" || type.IsAssignableTo(typeof(MemberInfo)))
        {
            return new(nameof(ToString), shape.TextOf);
        }

        if (type.IsAssignableTo(typeof(MemoryStream)))
        {
            return new(nameof(MemoryStream.ToArray), static one => ((MemoryStream)one).ToArray());
        }

        if (type.IsAssignableTo(typeof(ByteArrayContent)))
        {
            return new("Body", static one => ((HttpContent)one).ReadAsStringAsync().GetAwaiter().GetResult());
        }

        if (type.Name is "Lazy`1" or "Lazy`2")
        {
            var (isCreated, value) = (type.GetProperty(nameof(Lazy<>.IsValueCreated))!, type.GetProperty(nameof(Lazy<>.Value))!);
            return new(value.Name, one => isCreated.GetValue(one) is true ? value.GetValue(one) : null);
        }

        return null;
    }

    /// <summary>
    /// All fields, and the computed properties that give a plain value or a collection. Other getters and methods are not called, because
    /// they may wait or change the object. A private field counts as readable if one of those could return it.
    /// </summary>
    private Part[] OfFields(Type type, FieldInfo[] fields)
    {
        var levels = Shape.Lineage(type).Where(static level => level != typeof(object) && level != typeof(ValueType)).ToArray();
        var contracts = CanName(type) ? [] : type.GetInterfaces();
        var members = levels.Concat(contracts).Where(CanName).SelectMany(static level => level.GetMembers(Declared)).ToArray();
        var properties = members
            .OfType<PropertyInfo>()
            .Where(one => IsReadable(one) && CanCall(one.GetMethod!))
            .DistinctBy(static one => one.Name);
        var stored = properties.ToLookup(one => Array.Exists(fields, field => field.Name != one.Name && NameOf(field) == one.Name));
        var computed = stored[false]
            .ToLookup(one => !IsOfLibrary(one.DeclaringType!) && (IsPlain(one.PropertyType) || IsCollection(one.PropertyType)));
        var returned = members
            .OfType<MethodInfo>()
            .Where(one =>
                !one.IsSpecialName && CanCall(one) && one.GetParameters() is [] && one.GetBaseDefinition().DeclaringType != typeof(object)
            )
            .Select(static one => one.ReturnType)
            .Concat(computed[false].Select(static one => one.PropertyType))
            .Where(static one => one != typeof(object))
            .ToArray();
        var parts = Array.ConvertAll(fields, field => PartOf(field, isPrivate: !CanRead(field)));
        return Array.Exists(parts, static part => part.IsPrivate) ? [.. computed[true].Select(PartOf), .. parts] : parts;

        bool CanRead(FieldInfo field) =>
            (CanName(field.DeclaringType!) && (field.IsPublic || (field.IsAssembly && IsFriend(field.Module.Assembly))))
            || stored[true].Any(one => one.Name == NameOf(field))
            || Array.Exists(returned, field.FieldType.IsAssignableTo);
    }

    private bool CanName(Type type) => (type.IsGenericType ? type.GetGenericTypeDefinition() : type).IsVisible || IsFriend(type.Assembly);

    private bool CanCall(MethodInfo method) => method.IsPublic || (method.IsAssembly && IsFriend(method.Module.Assembly));

    private bool IsFriend(Assembly assembly) =>
        assembly.GetName().Name == test
        || assembly.GetCustomAttributes<InternalsVisibleToAttribute>().Any(one => one.AssemblyName.Split(',')[0] == test);

    public sealed record Part(string Name, Func<object, object?> Read, bool IsPrivate = false, bool IsGetter = false);
}
