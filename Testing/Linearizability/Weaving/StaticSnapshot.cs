using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Wetware.Linearizability.Values;

namespace Wetware.Linearizability.Weaving;

/// <summary>Some fields, usually the static ones of a type, and the objects that they reach, at one moment.</summary>
internal sealed class StaticSnapshot
{
    public const BindingFlags Statics = BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>
    /// The number of objects up to which a type's state is restored for every run. Restoring more would take longer than the run, so it is
    /// done less often.
    /// </summary>
    private const int ObjectsPerRun = 5_000;

    /// <summary>The maximum number of objects in a snapshot. A type whose static fields reach more is never restored.</summary>
    private const int ObjectsMax = 100_000;

    private readonly List<(object? Owner, FieldInfo Field, object? Value)> _fields = [];
    private readonly List<(Array Array, Array Items)> _arrays = [];
    private readonly List<object> _unsetSignals = [];
    private readonly List<object> _ofLibraries = [];
    private readonly HashSet<object> _seen = [with(ReferenceEqualityComparer.Instance)];
    private readonly Queue<object> _unvisited = new();

    public StaticSnapshot(Type type, Predicate<Assembly> isRewritten, int objectsMax = ObjectsMax)
        : this(
            type,
            null,
            type.GetFields(Statics).Where(static field => !field.IsLiteral && !field.IsDefined(typeof(ThreadStaticAttribute))),
            isRewritten,
            [],
            objectsMax
        ) { }

    /// <param name="type">The type that has the fields.</param>
    /// <param name="owner">The object that has them; null if they are static.</param>
    /// <param name="fields">The fields.</param>
    /// <param name="isRewritten">Whether the objects of an assembly have all their state in their fields.</param>
    /// <param name="borders">Objects whose state is left out.</param>
    /// <param name="objectsMax">The number of objects at which it stops. It takes the nearest first.</param>
    public StaticSnapshot(
        Type type,
        object? owner,
        IEnumerable<FieldInfo> fields,
        Predicate<Assembly> isRewritten,
        IEnumerable<object> borders,
        int objectsMax = ObjectsMax
    )
    {
        Type = type;
        _seen.UnionWith(borders);
        Save(owner, fields);
        while (_seen.Count <= objectsMax && _unvisited.TryDequeue(out var next))
        {
            if (next is Array array)
            {
                Save(array);
            }
            else if (next is Delegate function)
            {
                Array.ForEach(function.GetInvocationList(), one => Reach(one.Target));
            }
            else
            {
                // Captured settings are not copied into the sandbox, so other tests may be using them.
                var isSettings = owner is null && LibraryState.IsSettings(next);
                _unsetSignals.AddRange(LibraryState.IsSet(next) == false ? [next] : []);
                Unrestorable ??= !isSettings && LibraryState.HasHiddenState(next) ? next.GetType() : null;
                _ofLibraries.AddRange(isSettings || isRewritten(next.GetType().Assembly) ? [] : [next]);
                Save(
                    next,
                    Shape
                        .FieldsOf(next.GetType())
                        .Where(field =>
                            isRewritten(field.Module.Assembly)
                            || LibraryState.IsPlain(field.DeclaringType!)
                            || (isSettings && LibraryState.IsSetting(field))
                        )
                );
            }
        }
    }

    public Type Type { get; }

    /// <summary>Lower for a snapshot that was taken earlier.</summary>
    public int Age { get; set; }

    public IReadOnlySet<object> Objects => _seen;

    public bool IsComplete => _unvisited.Count == 0;

    /// <summary>The snapshot is restored once in this many runs.</summary>
    public int Period => 1 + (_seen.Count / ObjectsPerRun);

    /// <summary>The type of a reachable object whose state cannot be restored, such as a stream; null for none.</summary>
    public Type? Unrestorable { get; }

    /// <summary>
    /// The type of an unrestorable object that has been set, completed or cancelled since the snapshot; null if there is none.
    /// </summary>
    public Type? Signalled => _unsetSignals.Find(static one => LibraryState.IsSet(one) == true)?.GetType();

    /// <summary>The types of the reachable objects that count as thread-safe, and keep their state.</summary>
    public IEnumerable<Type> Shared => _ofLibraries.Where(LibraryState.HasSharedState).Select(static one => one.GetType()).Distinct();

    public int Size => _fields.Count + _arrays.Count;

    public bool IsEmpty => Size == 0;

    public bool HasChanged =>
        _fields.Exists(static one => !RuntimeHelpers.Equals(one.Field.GetValue(one.Owner), one.Value))
        || _arrays.Exists(static one => !AreSame(one.Array, one.Items));

    public void Restore()
    {
        foreach (var (owner, field, value) in _fields)
        {
            field.SetValue(owner, value);
        }

        foreach (var (array, items) in _arrays)
        {
            Array.Copy(items, array, items.Length);
        }
    }

    private static bool AreSame(Array one, Array other) =>
        one.GetType().GetElementType()!.IsPrimitive
            ? BytesOf(one).SequenceEqual(BytesOf(other))
            : one.Cast<object>().Zip(other.Cast<object>(), RuntimeHelpers.Equals).All(static isSame => isSame);

    private static Span<byte> BytesOf(Array array) =>
        MemoryMarshal.CreateSpan(ref MemoryMarshal.GetArrayDataReference(array), Buffer.ByteLength(array));

    private void Save(object? owner, IEnumerable<FieldInfo> fields)
    {
        foreach (var field in fields.Where(static field => field.FieldType is { IsPointer: false, IsFunctionPointer: false }))
        {
            var value = field.GetValue(owner);
            if (!field.IsInitOnly && owner is not ValueType)
            {
                _fields.Add((owner, field, value));
            }

            Reach(value);
        }
    }

    private void Save(Array array)
    {
        var item = array.GetType().GetElementType()!;
        if (array.Length == 0 || item.IsPointer || item.IsFunctionPointer)
        {
            return;
        }

        _arrays.Add((array, (Array)array.Clone()));
        if (!Shape.IsScalar(item))
        {
            foreach (var one in array)
            {
                Reach(one);
            }
        }
    }

    private void Reach(object? value)
    {
        if (value is not null && !Shape.IsScalar(value.GetType()) && _seen.Add(value))
        {
            _unvisited.Enqueue(value);
        }
    }
}
