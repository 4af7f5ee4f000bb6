using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Wetware.Linearizability.Values;

namespace Wetware.Linearizability.Races;

/// <summary>
/// Sees whether anything has changed that an object of the base library reaches through its fields. No table of members is needed for that,
/// so it also shows a part that two objects share, and a cache that a read fills.
/// </summary>
internal sealed class LibraryGraph
{
    /// <summary>The most objects that are read, the nearest first, and the most elements of each array.</summary>
    private const int ObjectsMax = 200;
    private const int ElementsMax = 256;

    private readonly Dictionary<Type, FieldInfo[]> _fields = [];
    private readonly Dictionary<Type, bool> _isRoot = [];

    /// <summary>Whether the object is worth watching. The reads of collections are known to be safe, and their items are not their parts.</summary>
    public bool IsRoot(object target) =>
        _isRoot.TryGetValue(target.GetType(), out var known)
            ? known
            : _isRoot[target.GetType()] =
                target is not ValueType
                && !Shape.IsIn(target.GetType(), "System.Collections")
                && !Shape.IsIn(target.GetType(), "System.Linq")
                && FieldsOf(target.GetType()).Length > 0;

    public static bool AreSame(List<object?> one, List<object?> other) =>
        one.Count == other.Count
        && one.Zip(other).All(static pair => pair.First is ValueType ? Equals(pair.First, pair.Second) : pair.First == pair.Second);

    /// <summary>The values of all fields and elements. Two such lists differ if something has changed between them.</summary>
    public List<object?> Read(object root)
    {
        var values = new List<object?>();
        var seen = new HashSet<object>(ReferenceEqualityComparer.Instance) { root };
        var unread = new Queue<object>([root]);
        for (var left = ObjectsMax; left > 0 && unread.TryDequeue(out var next); left--)
        {
            if (next is Array array && array.GetType().GetElementType() is { IsPointer: false, IsFunctionPointer: false } element)
            {
                foreach (var item in element.IsPrimitive ? [HashOf(array)] : array.Cast<object?>().Take(ElementsMax))
                {
                    Add(item);
                }
            }

            Array.ForEach(FieldsOf(next.GetType()), field => Add(field.GetValue(next)));
        }

        return values;

        void Add(object? value)
        {
            if (value is ValueType && !value.GetType().IsPrimitive && value is not Enum)
            {
                Array.ForEach(FieldsOf(value.GetType()), field => Add(field.GetValue(value)));
                return;
            }

            values.Add(value);
            if (value is not (null or ValueType or string) && seen.Add(value))
            {
                unread.Enqueue(value);
            }
        }
    }

    private static int HashOf(Array numbers)
    {
        var hash = new HashCode();
        var bytes = Math.Min(numbers.LongLength, ElementsMax) * RuntimeHelpers.SizeOf(numbers.GetType().GetElementType()!.TypeHandle);
        hash.AddBytes(MemoryMarshal.CreateReadOnlySpan(ref MemoryMarshal.GetArrayDataReference(numbers), (int)bytes));
        return hash.ToHashCode();
    }

    /// <summary>None for a type that threads may share, and for rewritten code, which reports its own accesses.</summary>
    private static FieldInfo[] FindFields(Type type)
    {
        var isShared =
            !type.IsValueType
            && (
                Shape.Lineage(type).Any(ThreadSafety.Synchronizes)
                || ThreadSafety.Of(type) is Safety.Synchronized or Safety.Immutable
                || (type.Namespace is "System.Globalization" or "System.Reflection" && ThreadSafety.Of(type) != Safety.Unsafe)
            );
        return isShared || !ThreadSafety.IsBaseLibrary(type.Assembly)
            ? []
            : Array.FindAll(Shape.FieldsOf(type), static field => field.FieldType is { IsPointer: false, IsFunctionPointer: false });
    }

    private FieldInfo[] FieldsOf(Type type) => _fields.GetValueOrDefault(type) ?? (_fields[type] = FindFields(type));
}
