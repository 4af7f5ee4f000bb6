using System.Collections;
using System.Collections.ObjectModel;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Wetware.Client.Serialization.Snapshots;

/// <summary>
/// Checks the copy that an application has made of its state: it must have the same values, and share nothing that can change. It skips
/// the immutable objects that both have, so it costs about as much as making the copy.
/// </summary>
/// <remarks>
/// Say the copy is taken at entry 20, and shares an account with the state. Entry 21 adds 5 to its balance before the copy is written. The
/// snapshot is valid in itself, but a restart applies entry 21 to it again, and the balance has grown by 10.
/// </remarks>
internal sealed class CopyCheck
{
    private const string Differs = " has another value in the copy";
    private const string IsSplit = " is the same object as another member, but not in the copy";
    private const string IsShared = " can change, and is the same object in the copy";

    private readonly Shape _root;
    private readonly Dictionary<Type, RawType> _types = [];
    private readonly Dictionary<Type, bool> _immutable = [];
    private readonly Dictionary<object, object> _copies = [with(ReferenceEqualityComparer.Instance)];

    private CopyCheck(Shape root) => _root = root;

    /// <summary>Returns what is wrong with a copy; null if nothing.</summary>
    public static string? FindFault(Shape shape, object? state, object? copy)
    {
        try
        {
            return new CopyCheck(shape).Compare(shape.Type, state, copy) is { } fault ? shape.Name + fault : null;
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            return $"the copy cannot be compared with the state ({failure.Message})";
        }
    }

    /// <summary>Whether nothing can be added to a collection through a member of this type.</summary>
    private static bool ForbidsChanges(Type declared) =>
        Declarations.Is(
            declared,
            typeof(IEnumerable<>),
            typeof(IReadOnlyCollection<>),
            typeof(IReadOnlyList<>),
            typeof(IReadOnlySet<>),
            typeof(IReadOnlyDictionary<,>),
            typeof(ReadOnlyCollection<>),
            typeof(ReadOnlyDictionary<,>)
        );

    private string? Compare(Type declared, object? value, object? copy)
    {
        if (value is null || copy is null)
        {
            return value == copy || TypeOf((value ?? copy)!.GetType()).IsTool ? null : Differs;
        }

        var isShared = ReferenceEquals(value, copy);
        var type = TypeOf(value.GetType());
        if (type.IsTool || (isShared && IsImmutable(value.GetType())))
        {
            return null;
        }

        if (isShared && !type.IsReadOnly && !ForbidsChanges(declared))
        {
            return IsShared;
        }

        if (!_root.IsLevel10 && SharedArrays.CanChange(value) && !_copies.TryAdd(value, copy))
        {
            return ReferenceEquals(_copies[value], copy) ? null : IsSplit;
        }

        if (type.IsLeaf)
        {
            return value.Equals(copy) || (type.Shape.TextOf(value) is { } text && text == type.Shape.TextOf(copy)) ? null : Differs;
        }

        if (type.HasIdentity && !_copies.TryAdd(value, copy))
        {
            return ReferenceEquals(_copies[value], copy) ? null : IsSplit;
        }

        RuntimeHelpers.EnsureSufficientExecutionStack();
        if (value.GetType() != copy.GetType())
        {
            var areCollections = type is { HasItems: true, Fields: [] } && TypeOf(copy.GetType()) is { HasItems: true, Fields: [] };
            return areCollections ? CompareItems(type, value, copy) : Differs;
        }

        return CompareFields(type.Fields, value, copy) ?? (type.HasItems ? CompareItems(type, value, copy) : null);
    }

    private string? CompareFields(FieldInfo[] fields, object value, object copy)
    {
        foreach (var field in fields)
        {
            if (Compare(field.FieldType, field.GetValue(value), field.GetValue(copy)) is { } fault)
            {
                return $".{Declarations.NameOf(field)}{fault}";
            }
        }

        return null;
    }

    private string? CompareItems(RawType type, object value, object copy)
    {
        if (Items.IsUnassigned(value) || Items.IsUnassigned(copy))
        {
            return value.Equals(copy) ? null : Differs;
        }

        if (Items.IsQuery(value) || Items.IsQuery(copy))
        {
            return " is a query, which reads its source only when it is saved";
        }

        if (!Comparers.AreEqual(Comparers.Of(type.Shape, Items.Unwrap(value)), Comparers.Of(type.Shape, Items.Unwrap(copy))))
        {
            return " has another comparer in the copy";
        }

        if (Items.Count(value) != Items.Count(copy))
        {
            return " has another number of items in the copy";
        }

        var item = type.Shape.Info?.ElementType ?? typeof(object);
        var fault =
            value is IDictionary entries && copy is IDictionary copies
                ? CompareEntries(type.Shape.Info?.KeyType ?? typeof(object), item, entries, copies)
                : CompareInOrder(type.Shape.Key is null ? item : typeof(object), (IEnumerable)value, (IEnumerable)copy);
        return fault is null ? null : $"[]{fault}";
    }

    private string? CompareInOrder(Type item, IEnumerable items, IEnumerable copy)
    {
        var isImmutable = IsAlwaysImmutable(item);
        var copies = copy.GetEnumerator();
        foreach (var one in items)
        {
            if ((copies.MoveNext() ? ComparePart(item, isImmutable, one, copies.Current) : Differs) is { } fault)
            {
                return fault;
            }
        }

        return null;
    }

    private string? CompareEntries(Type key, Type item, IDictionary value, IDictionary copy)
    {
        var hasImmutableKeys = IsAlwaysImmutable(key);
        var hasImmutableItems = IsAlwaysImmutable(item);
        var entries = value.GetEnumerator();
        var copies = copy.GetEnumerator();
        while (entries.MoveNext() && copies.MoveNext())
        {
            var other = copies.Value;
            if (ComparePart(key, hasImmutableKeys, entries.Key, copies.Key) is { } wrongKey)
            {
                // Some dictionaries have another order than their copies.
                if (!hasImmutableKeys || !copy.Contains(entries.Key))
                {
                    return wrongKey;
                }

                other = copy[entries.Key];
            }

            if (ComparePart(item, hasImmutableItems, entries.Value, other) is { } fault)
            {
                return fault;
            }
        }

        return null;
    }

    private string? ComparePart(Type declared, bool isImmutable, object? value, object? copy) =>
        isImmutable && ReferenceEquals(value, copy) ? null : Compare(declared, value, copy);

    /// <summary>Whether no value of a member of this type can change, also if it is of a subclass.</summary>
    private bool IsAlwaysImmutable(Type declared) => declared.IsSealed && IsImmutable(Nullable.GetUnderlyingType(declared) ?? declared);

    private bool IsImmutable(Type actual)
    {
        if (_immutable.TryGetValue(actual, out var isImmutable))
        {
            return isImmutable;
        }

        // A type that refers to itself counts as mutable here, so its objects are looked at one by one.
        _immutable[actual] = false;
        var type = TypeOf(actual);
        var parts = type.HasItems ? actual.GenericTypeArguments : Array.ConvertAll(type.Fields, static one => one.FieldType);
        return _immutable[actual] = type.IsReadOnly && Array.TrueForAll(parts, IsAlwaysImmutable);
    }

    private RawType TypeOf(Type actual) => _types.TryGetValue(actual, out var type) ? type : _types[actual] = new(_root.Of(actual));
}
