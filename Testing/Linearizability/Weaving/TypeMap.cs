using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using Wetware.Linearizability.Values;

namespace Wetware.Linearizability.Weaving;

/// <summary>
/// Finds the counterparts of types and their members on the other side of a <see cref="Sandbox"/>: the rewritten type for an original, or
/// the reverse. Thread-safe.
/// </summary>
internal sealed class TypeMap(Func<Assembly, Assembly> counterpart)
{
    private const BindingFlags Declared =
        BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private readonly ConcurrentDictionary<Type, Type> _types = [];
    private readonly ConcurrentDictionary<Type, Layout?> _layouts = [];

    /// <summary>For the map into the sandbox, the one out of it.</summary>
    public TypeMap? Reverse { get; init; }

    public Type Of(Type type) => _types.GetOrAdd(type, Find);

    public MethodInfo Of(MethodInfo method)
    {
        var other = (MethodInfo)MemberOf(method);
        return method.IsConstructedGenericMethod ? other.MakeGenericMethod(Array.ConvertAll(method.GetGenericArguments(), Of)) : other;
    }

    /// <summary>The counterpart of a field, a property, a constructor, or the definition of a method.</summary>
    public MemberInfo MemberOf(MemberInfo member)
    {
        var at = Namesakes(member.DeclaringType!).FindIndex(one => one.MetadataToken == member.MetadataToken);
        return Namesakes(Of(member.DeclaringType!))[at];

        List<MemberInfo> Namesakes(Type type) =>
            [.. type.GetMember(member.Name, member.MemberType, Declared).OrderBy(static one => one.MetadataToken)];
    }

    /// <summary>How an object of the type is copied; null if both sides can share it.</summary>
    public Layout? LayoutOf(Type type) => _layouts.GetOrAdd(type, static (one, map) => map.Describe(one), this);

    public void Clear()
    {
        _types.Clear();
        _layouts.Clear();
    }

    /// <summary>Whether a type is a part of an expression tree, such as the setup of a mock. Such a tree refers to types and members.</summary>
    private static bool IsOfExpression(Type type) =>
        (type.Namespace == "System.Linq.Expressions" && !type.IsEnum) || type.Name == "TrueReadOnlyCollection`1";

    private static bool IsPlainData(Type type) =>
        type.IsPrimitive || (type.IsValueType && Array.TrueForAll(Shape.FieldsOf(type), static field => IsPlainData(field.FieldType)));

    /// <summary>Whether a type that both sides know may hold objects of types that they do not share.</summary>
    private static bool IsContainer(Type type) =>
        type.IsArray ? !Shape.IsScalar(type.GetElementType()!)
        : type.Name.StartsWith('<') ? type.Assembly == typeof(TypeMap).Assembly
        : !Array.TrueForAll(type.GenericTypeArguments, Shape.IsScalar)
            && !type.Name.Contains("Comparer", StringComparison.Ordinal)
            && (type.IsValueType || Shape.IsIn(type, "System.Collections") || typeof(ITuple).IsAssignableFrom(type));

    private Type Find(Type type) =>
        type switch
        {
            { IsGenericParameter: true } => type,
            { IsByRef: true } => Of(type.GetElementType()!).MakeByRefType(),
            { IsSZArray: true } => Of(type.GetElementType()!).MakeArrayType(),
            { IsArray: true } => Of(type.GetElementType()!).MakeArrayType(type.GetArrayRank()),
            { IsConstructedGenericType: true } => Of(type.GetGenericTypeDefinition())
                .MakeGenericType(Array.ConvertAll(type.GenericTypeArguments, Of)),
            { Assembly.IsDynamic: true } => ProxyTypes.CounterpartOf(type, this),
            _ => counterpart(type.Assembly) is var other && other != type.Assembly
                ? other.GetType(type.FullName!, throwOnError: true)!
                : type,
        };

    private Layout? Describe(Type type)
    {
        if (Of(type) == type && !IsContainer(type) && !IsOfExpression(type) && !type.IsAssignableTo(typeof(ICopied)))
        {
            return null;
        }

        var shape = new Shape(type);
        var isHashed = shape.IsUnordered || type.Name == "OrderedDictionary`2";
        var targets = Shape.FieldsOf(Of(type));
        var fields = type.Assembly.IsDynamic
            ? shape.Fields.Join(
                targets,
                one => (Of(one.DeclaringType!), one.Name),
                static one => (one.DeclaringType!, one.Name),
                static (source, target) => (source, target)
            )
            : shape.Fields.Zip(targets);
        return new(Of(type), [.. fields], IsPlainData(type), shape.Equality == Equality.Identity, isHashed);
    }

    /// <param name="Target">The type of the copy.</param>
    /// <param name="Fields">Each field of the source type, paired with that of the copy's type.</param>
    /// <param name="IsPlainData">Whether it is a struct without references.</param>
    /// <param name="HasIdentity">Whether its objects are compared by reference.</param>
    /// <param name="IsHashed">Whether it stores hashes, which differ between the sides.</param>
    public sealed record Layout(Type Target, (FieldInfo From, FieldInfo To)[] Fields, bool IsPlainData, bool HasIdentity, bool IsHashed);
}
