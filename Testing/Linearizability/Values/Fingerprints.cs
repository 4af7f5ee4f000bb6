using System.Collections;
using System.Runtime.CompilerServices;
using System.Text;

namespace Wetware.Linearizability.Values;

/// <summary>
/// Hashes everything that is reachable from a value, ignoring its <c>Equals</c>, to detect that it was changed in place. Types of the base
/// library are hashed by their content instead of their fields, because they fill caches when they are read. Not safe for concurrent use.
/// </summary>
internal sealed class Fingerprints
{
    private readonly Dictionary<Type, (Shape Shape, bool IsOpaque)> _types = [];
    private readonly HashSet<object> _seen = [with(ReferenceEqualityComparer.Instance)];
    private readonly Queue<object?> _pending = new();

    /// <summary>
    /// Whether code that receives a value of the type can never change what the caller sees, directly or through references.
    /// </summary>
    public static bool IsImmutable(Type type) => IsImmutable(type, []);

    public static InvalidOperationException ChangedBy(object? call) =>
        new($"the model's step for '{ValueText.Of(call)}' changes the state that it receives; return a changed copy");

    /// <returns>The hash, and the number of values and characters that it covers.</returns>
    public (ulong Hash, int Size) Of(object? root)
    {
        var (hash, size) = (0UL, 0);
        _seen.Clear();
        _pending.Clear();
        _pending.Enqueue(root);
        while (_pending.TryDequeue(out var value))
        {
            hash = (ulong.RotateLeft(hash, 23) ^ (ulong)Visit(value)) * 0x9E3779B97F4A7C15UL;
            size += value is string text ? text.Length + 1 : 1;
        }

        return (hash, size);
    }

    private static bool IsImmutable(Type type, HashSet<Type> assumed)
    {
        if (Shape.IsScalar(type) || !assumed.Add(type))
        {
            return true;
        }

        return type is { Namespace: "System.Collections.Immutable", IsNested: false }
            ? Array.TrueForAll(type.GenericTypeArguments, item => IsImmutable(item, assumed))
            : type is { IsSealed: true, IsArray: false }
                && Array.TrueForAll(Shape.FieldsOf(type), field =>
                    (field.IsInitOnly || type.IsValueType) && IsImmutable(field.FieldType, assumed)
                );
    }

    private static bool IsOpaque(Type type) =>
        typeof(Delegate).IsAssignableFrom(type)
        || (
            Shape.IsIn(type, "System")
            && !type.IsValueType
            && !Shape.IsIn(type, "System.Collections")
            && (type.DeclaringType ?? type) != typeof(Random)
            && !Array.Exists([typeof(ITuple), typeof(IStrongBox), typeof(MemoryStream)], open => open.IsAssignableFrom(type))
        );

    private long Visit(object? value)
    {
        switch (value)
        {
            case null:
                return long.MinValue;
            case long number:
                return number;
            case StringBuilder text:
                return StringComparer.Ordinal.GetHashCode(text.ToString());
            case not null when Shape.IsScalar(value.GetType()):
                return value.GetHashCode();
            case not ValueType when !_seen.Add(value):
                return -1;
        }

        var type = value.GetType();
        if (!_types.TryGetValue(type, out var known))
        {
            _types[type] = known = (new(type), IsOpaque(type));
        }

        if (known.Shape.Equality == Equality.Document)
        {
            return StringComparer.Ordinal.GetHashCode(known.Shape.TextOf(value));
        }

        foreach (var part in PartsOf(value, known.Shape, known.IsOpaque))
        {
            _pending.Enqueue(part);
        }

        return _pending.Count;
    }

    private static IEnumerable<object?> PartsOf(object value, Shape shape, bool isOpaque)
    {
        if (shape.IsPlainCollection || (isOpaque && value is IEnumerable))
        {
            return shape.ItemsOf(value);
        }

        if (shape.IsInlineArray)
        {
            return shape.ValuesOf(value);
        }

        // Skip a collection's cached views, such as Keys: they are created by the first read, which is no change.
        return isOpaque
            ? []
            : shape
                .Fields.Where(static field =>
                    !(field.FieldType.IsNestedPublic && field.FieldType.IsClass && Shape.IsIn(field.FieldType, "System.Collections"))
                )
                .Select(field => field.GetValue(value));
    }
}
