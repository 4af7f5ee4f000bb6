using System.Collections;
using System.Collections.Immutable;
using System.Collections.Specialized;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Wetware.Linearizability.Values;

/// <summary>How the values of one type are taken apart and compared.</summary>
internal sealed class Shape
{
    private const BindingFlags Public = BindingFlags.Instance | BindingFlags.Public;

    private readonly Type _type;
    private readonly MethodInfo? _equals;
    private readonly MethodInfo? _toArray;
    private readonly PropertyInfo? _markup;
    private readonly PropertyInfo? _isDefault;
    private readonly Func<object, object?[]>? _inlineItems;
    private readonly MemberInfo[] _members = [];

    public Shape(Type type)
    {
        _type = type;
        Fields = FieldsOf(type);
        var open = type.IsGenericType ? type.GetGenericTypeDefinition() : type;
        var isEnumerable = typeof(IEnumerable).IsAssignableFrom(type);
        _toArray = open == typeof(Memory<>) || open == typeof(ReadOnlyMemory<>) ? type.GetMethod("ToArray") : null;
        _isDefault = open == typeof(ImmutableArray<>) ? type.GetProperty("IsDefault") : null;
        _markup = Lineage(type).FirstOrDefault(static level => level.FullName == "System.Xml.XmlNode")?.GetProperty("OuterXml");
        _equals = Array.Find(type.GetMethods(BindingFlags.Static | BindingFlags.Public | BindingFlags.FlattenHierarchy), IsDeepEquals);
        IsPlainCollection = _toArray is not null || open == typeof(ArraySegment<>) || (isEnumerable && IsLibraryCollection(type));
        if (_markup is not null || _equals is not null)
        {
            Equality = Equality.Document;
        }
        else if (!IsPlainCollection && IsComposite(type))
        {
            Equality = Equality.Fields;
        }
        else if (!IsPlainCollection && (Overrides(nameof(Equals), typeof(object)) || Equatable() is not null))
        {
            Equality = Equality.Own;
            _equals = Overrides(nameof(Equals), typeof(object)) ? null : Equatable();
            HasOwnHash = Overrides(nameof(GetHashCode));
        }
        else if (isEnumerable || IsPlainCollection)
        {
            Equality = Equality.Items;
            IsUnordered = HasNoOrder(type);
            Wrapped = Array.Find(Fields, static field =>
                field.DeclaringType!.Name is "ReadOnlySet`1" or "ReadOnlyDictionary`2" && field.FieldType.IsInterface
            );
            _members = [.. type.GetMembers(Public).Where(IsContent)];
            ExtendsCollection = !IsPlainCollection && Lineage(type).Any(IsLibraryCollection);
            ExtraFields =
                ExtendsCollection || Lineage(type).Any(CanShowMore)
                    ? Array.FindAll(Fields, static field => IsUsers(field.DeclaringType!))
                    : [];
        }
        else
        {
            Equality = type.IsValueType ? Equality.Fields : Equality.Identity;
        }

        _inlineItems = InlineArrays.Is(type) ? InlineArrays.ReaderOf(type, Fields[0].FieldType) : null;
    }

    public Equality Equality { get; }

    public FieldInfo[] Fields { get; }

    /// <summary>Whether the type is a collection of the base library or the compiler, which has no state besides its items.</summary>
    public bool IsPlainCollection { get; }

    public bool IsUnordered { get; }

    /// <summary>
    /// If the type is a read-only view of another collection, the field that holds that collection, which determines the order of the
    /// items.
    /// </summary>
    public FieldInfo? Wrapped { get; }

    public bool HasOwnHash { get; }

    /// <summary>The names for <see cref="MembersOf"/>.</summary>
    public IEnumerable<string> MemberNames =>
        _type.IsVariableBoundArray ? Enumerable.Repeat("Length", _type.GetArrayRank()) : _members.Select(static member => member.Name);

    public bool IsInlineArray => _inlineItems is not null;

    /// <summary>Whether it derives from a collection of the base library, which holds its items.</summary>
    public bool ExtendsCollection { get; }

    /// <summary>The fields of a collection that may hold state which neither its items nor its public members show.</summary>
    public FieldInfo[] ExtraFields { get; } = [];

    public static bool IsScalar(Type type) =>
        (Nullable.GetUnderlyingType(type) ?? type) is var plain
        && (plain.IsPrimitive || plain.IsEnum || plain == typeof(string) || plain == typeof(decimal) || plain == typeof(Guid));

    /// <summary>All instance fields, with those of base classes, in the order of their declaration.</summary>
    public static FieldInfo[] FieldsOf(Type type) =>
        [
            .. Lineage(type)
                .SelectMany(static level =>
                    level
                        .GetFields(Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly)
                        .OrderBy(static field => field.MetadataToken)
                ),
        ];

    public static bool IsIn(Type type, string space) =>
        type.Namespace is { } own
        && own.StartsWith(space, StringComparison.Ordinal)
        && (own.Length == space.Length || own[space.Length] == '.');

    /// <summary>
    /// Compares two values by the type's own notion of equality, for <see cref="Equality.Own"/> and <see cref="Equality.Document"/>.
    /// </summary>
    public bool SaysEqual(object left, object right)
    {
        if (_markup is not null)
        {
            return right.GetType() == _type && TextOf(left) == TextOf(right);
        }

        if (_equals is null)
        {
            return left.Equals(right);
        }

        return _equals.GetParameters()[0].ParameterType.IsInstanceOfType(right)
            && _equals.Invoke(left, _equals.IsStatic ? [left, right] : [right]) is true;
    }

    public string TextOf(object document) => (_markup?.GetValue(document) ?? document).ToString() ?? "";

    /// <summary>Whether the value is a default ImmutableArray, which throws where an empty one works.</summary>
    public bool IsDefault(object value) => _isDefault?.GetValue(value) is true;

    /// <summary>The values of its fields, or the items of an inline array.</summary>
    public IEnumerable<object?> ValuesOf(object value) => _inlineItems?.Invoke(value) ?? Fields.Select(field => field.GetValue(value));

    public IEnumerable<object?> ItemsOf(object value) =>
        value switch
        {
            _ when IsDefault(value) => [],
            NameValueCollection pairs => pairs.AllKeys.Select(key => (object?)(key, pairs.GetValues(key))),
            _ => ((IEnumerable)(_toArray?.Invoke(value, null) ?? value)).Cast<object?>(),
        };

    /// <summary>
    /// The values of a collection's public members other than its items, such as the version of a page or the key of a group.
    /// </summary>
    public object?[] MembersOf(object value) =>
        value is Array { Rank: > 1 } grid
            ? [.. Enumerable.Range(0, grid.Rank).Select(grid.GetLength)]
            : Array.ConvertAll(_members, member => Read(member, value));

    private static object? Read(MemberInfo member, object value)
    {
        try
        {
            return member is FieldInfo field ? field.GetValue(value) : ((PropertyInfo)member).GetValue(value);
        }
        catch (TargetInvocationException failure)
        {
            // A getter may throw, such as the head of an empty list. The exception's type then stands for the value.
            return failure.InnerException?.GetType();
        }
    }

    public static IEnumerable<Type> Lineage(Type type)
    {
        for (var level = type; level is not null; level = level.BaseType)
        {
            yield return level;
        }
    }

    private static bool IsLibraryCollection(Type type) =>
        type.IsArray
        || type == typeof(Array)
        || IsIn(type, "System.Collections")
        || IsIn(type, "System.Linq")
        || IsIn(type, "Microsoft.FSharp.Collections")
        || type.Name.StartsWith('<');

    private static bool IsUsers(Type type) => !IsLibraryCollection(type) && !IsIn(type, "System") && !IsIn(type, "Microsoft");

    /// <summary>
    /// Whether a user's collection class exposes state besides its items and the public fields and properties that are compared anyway, as
    /// through a method.
    /// </summary>
    private bool CanShowMore(Type level) =>
        IsUsers(level)
        && level
            .GetMembers(Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly)
            .Any(member =>
                member switch
                {
                    FieldInfo field => field.IsAssembly || (field.IsPublic && !IsContent(field)),
                    PropertyInfo { GetMethod: { } getter } property => IsQuery(getter) && !IsContent(property),
                    MethodInfo method => !method.IsSpecialName && method.ReturnType != level && IsQuery(method),
                    _ => false,
                }
            );

    /// <summary>
    /// Whether a method exposes extra state: other code can call it, it returns a result, and it is not a usual collection method. A
    /// private virtual method counts as callable, because it is an explicit interface implementation.
    /// </summary>
    private static bool IsQuery(MethodInfo method) =>
        (!method.IsPrivate || method.IsVirtual)
        && (method.ReturnType != typeof(void) || Array.Exists(method.GetParameters(), static one => one.IsOut))
        && !method.Name.StartsWith("System.", StringComparison.Ordinal)
        && method.Name
            is not (
                "GetEnumerator"
                or "get_Item"
                or "get_Capacity"
                or "get_SyncRoot"
                or "Contains"
                or "ContainsKey"
                or "IndexOf"
                or "TryGetValue"
                or "Add"
                or "Remove"
                or "Peek"
                or "Pop"
                or "Dequeue"
                or "ToArray"
                or "ToList"
                or "ToString"
            );

    /// <summary>
    /// Whether the type is a tuple, an anonymous type or a record with a generated <c>Equals</c>. That method would compare fields that
    /// hold collections by reference, so the fields are compared one by one instead.
    /// </summary>
    private static bool IsComposite(Type type) =>
        (type.Namespace == "System" && typeof(ITuple).IsAssignableFrom(type))
        || type.Name.StartsWith("<>f__AnonymousType", StringComparison.Ordinal)
        || Lineage(type)
            .Where(static level => level != typeof(object) && level != typeof(ValueType))
            .DefaultIfEmpty(type)
            .All(static level =>
                level
                    .GetMethod(nameof(Equals), Public | BindingFlags.ExactBinding, [level])
                    ?.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false) == true
            );

    /// <summary>
    /// Whether the order of a collection's items is unspecified. That is assumed only for the hash tables of the base library.
    /// </summary>
    private static bool HasNoOrder(Type type) =>
        Lineage(type).FirstOrDefault(IsLibraryCollection) is { } library
        && Lineage(library)
            .Any(static level =>
                level.Name.Split('`')[0]
                    is "HashSet"
                        or "Dictionary"
                        or "Hashtable"
                        or "HybridDictionary"
                        or "ImmutableHashSet"
                        or "ImmutableDictionary"
                        or "ConcurrentDictionary"
                        or "ConcurrentBag"
                        or "FrozenSet"
                        or "FrozenDictionary"
            );

    private bool IsDeepEquals(MethodInfo method) =>
        method.Name == "DeepEquals"
        && method.GetParameters() is [var left, var right]
        && left.ParameterType == right.ParameterType
        && left.ParameterType.IsAssignableFrom(_type);

    private bool Overrides(string name, params Type[] parameters) =>
        _type.GetMethod(name, Public, parameters)?.DeclaringType is var owner && owner != typeof(object) && owner != typeof(ValueType);

    private MethodInfo? Equatable() =>
        Array
            .Find(_type.GetInterfaces(), contract =>
                contract.IsGenericType
                && contract.GetGenericTypeDefinition() == typeof(IEquatable<>)
                && contract.GenericTypeArguments[0].IsAssignableFrom(_type)
            )
            ?.GetMethod(nameof(Equals));

    private bool IsContent(MemberInfo member)
    {
        var type = member switch
        {
            FieldInfo field => field.FieldType,
            PropertyInfo { GetMethod.IsPublic: true } property when property.GetIndexParameters() is [] => property.PropertyType,
            _ => null,
        };

        // Skip a member of the collection's own type, such as the tail of a list: it only repeats the items.
        return type is { IsByRefLike: false }
            && type != member.DeclaringType
            && member.Name is not ("SyncRoot" or "Capacity")
            && (member.Name == "Key" || !(IsPlainCollection || IsLibraryCollection(member.DeclaringType!)));
    }
}
