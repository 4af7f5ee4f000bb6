using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Wetware.Linearizability;

/// <summary>
/// Compares objects by their content: collections by their items, and tuples and records by their fields. Other types decide for
/// themselves. The base library compares collections by reference, which would make equal states and outputs differ. Thread-safe.
/// </summary>
internal sealed class Structure : IEqualityComparer<object?>
{
    private readonly ConcurrentDictionary<Type, Shape> _shapes = new(concurrencyLevel: 1, capacity: 3);

    public static bool IsScalar(Type type) =>
        (Nullable.GetUnderlyingType(type) ?? type) is var plain
        && (plain.IsPrimitive || plain.IsEnum || plain == typeof(string) || plain == typeof(decimal) || plain == typeof(Guid));

    /// <summary>The fields of a tuple or record whose own equality and text would miss some content; otherwise null.</summary>
    public static FieldInfo[]? FieldsOf(Type type)
    {
        var isComposite =
            typeof(ITuple).IsAssignableFrom(type)
            || (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(KeyValuePair<,>))
            || type.GetMethod(nameof(Equals), [type])?.IsDefined(typeof(CompilerGeneratedAttribute)) == true;
        var fields = new List<FieldInfo>();
        for (var level = type; isComposite && level is not null; level = level.BaseType)
        {
            fields.AddRange(
                level.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly)
            );
        }

        return fields.TrueForAll(static field => IsScalar(field.FieldType)) ? null : [.. fields];
    }

    public static object? Unwrap(object? value) =>
        value switch
        {
            int number => (long)number,
            ReadOnlyMemory<byte> bytes => bytes.ToArray(),
            Memory<byte> bytes => bytes.ToArray(),
            _ => value,
        };

    /// <summary>The number if a value is an <see cref="int"/> or a <see cref="long"/>, which compare as equal. Boxes nothing.</summary>
    public static long? AsWhole<T>(T value) =>
        value switch
        {
            int number => number,
            long number => number,
            _ => null,
        };

    public bool AreEqual(object? left, object? right)
    {
        if (AsWhole(left) is { } number)
        {
            return number == AsWhole(right);
        }

        (left, right) = (Unwrap(left), Unwrap(right));
        if (ReferenceEquals(left, right) || left is null or string or bool || right is null or string)
        {
            return Equals(left, right);
        }

        var shape = ShapeOf(left);
        if (left is IEnumerable some && right is IEnumerable others)
        {
            return shape.IsUnordered || ShapeOf(right).IsUnordered
                ? HaveSameItems(some, others)
                : some.Cast<object?>().SequenceEqual(others.Cast<object?>(), this);
        }

        return shape.Fields is { } fields && left.GetType() == right.GetType()
            ? Array.TrueForAll(fields, field => AreEqual(field.GetValue(left), field.GetValue(right)))
            : left.Equals(right);
    }

    public int Hash(object? value)
    {
        if (AsWhole(value) is { } number)
        {
            return number.GetHashCode();
        }

        value = Unwrap(value);
        if (value is null or string or bool)
        {
            return value?.GetHashCode() ?? 0;
        }

        var shape = ShapeOf(value);
        if ((value as IEnumerable ?? shape.Fields?.Select(field => field.GetValue(value))) is not { } parts)
        {
            return value.GetHashCode();
        }

        var hash = 0;
        foreach (var part in parts)
        {
            hash = shape.IsUnordered ? hash + HashCode.Combine(Hash(part)) : HashCode.Combine(hash, Hash(part));
        }

        return hash;
    }

    bool IEqualityComparer<object?>.Equals(object? x, object? y) => AreEqual(x, y);

    int IEqualityComparer<object?>.GetHashCode(object obj) => Hash(obj);

    private static bool IsUnordered(Type contract) =>
        contract == typeof(IDictionary)
        || (
            contract.IsGenericType
            && contract.GetGenericTypeDefinition() is var open
            && (open == typeof(ISet<>) || open == typeof(IImmutableSet<>) || open == typeof(IReadOnlyDictionary<,>))
        );

    private bool HaveSameItems(IEnumerable some, IEnumerable others)
    {
        var (left, right) = (some.Cast<object?>().ToArray(), others.Cast<object?>().ToArray());
        return left.Length == right.Length && new HashSet<object?>(left, this).SetEquals(right);
    }

    private Shape ShapeOf(object value) =>
        _shapes.GetOrAdd(value.GetType(), static type => new(FieldsOf(type), Array.Exists(type.GetInterfaces(), IsUnordered)));

    private sealed record Shape(FieldInfo[]? Fields, bool IsUnordered);
}
