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

    public Type Of(Type type) => _types.GetOrAdd(type, Find);

    public MethodInfo Of(MethodInfo method)
    {
        var at = MethodsOf(method.DeclaringType!).FindIndex(one => one.MetadataToken == method.MetadataToken);
        var other = MethodsOf(Of(method.DeclaringType!))[at];
        return method.IsGenericMethod ? other.MakeGenericMethod(Array.ConvertAll(method.GetGenericArguments(), Of)) : other;
    }

    /// <summary>How an object of the type is copied; null if both sides can share it.</summary>
    public Layout? LayoutOf(Type type) => _layouts.GetOrAdd(type, static (one, map) => map.Describe(one), this);

    public void Clear()
    {
        _types.Clear();
        _layouts.Clear();
    }

    private static List<MethodInfo> MethodsOf(Type type) => [.. type.GetMethods(Declared).OrderBy(static method => method.MetadataToken)];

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
            { IsSZArray: true } => Of(type.GetElementType()!).MakeArrayType(),
            { IsArray: true } => Of(type.GetElementType()!).MakeArrayType(type.GetArrayRank()),
            { IsConstructedGenericType: true } => Of(type.GetGenericTypeDefinition())
                .MakeGenericType(Array.ConvertAll(type.GenericTypeArguments, Of)),
            _ => counterpart(type.Assembly) is var other && other != type.Assembly
                ? other.GetType(type.FullName!, throwOnError: true)!
                : type,
        };

    private Layout? Describe(Type type)
    {
        if (Of(type) == type && !IsContainer(type) && !type.IsAssignableTo(typeof(ICopied)))
        {
            return null;
        }

        var shape = new Shape(type);
        var isHashed = shape.IsUnordered || type.Name == "OrderedDictionary`2";
        return new(
            Of(type),
            [.. shape.Fields.Zip(Shape.FieldsOf(Of(type)))],
            IsPlainData(type),
            shape.Equality == Equality.Identity,
            isHashed
        );
    }

    /// <param name="Target">The type of the copy.</param>
    /// <param name="Fields">Each field of the source type, paired with that of the copy's type.</param>
    /// <param name="IsPlainData">Whether it is a struct without references.</param>
    /// <param name="HasIdentity">Whether its objects are compared by reference.</param>
    /// <param name="IsHashed">Whether it stores hashes, which differ between the sides.</param>
    public sealed record Layout(Type Target, (FieldInfo From, FieldInfo To)[] Fields, bool IsPlainData, bool HasIdentity, bool IsHashed);
}
