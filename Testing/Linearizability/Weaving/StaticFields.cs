using System.Reflection;

namespace Wetware.Linearizability.Weaving;

/// <summary>
/// Gives each run the static fields as their static constructors have left them, with all that they refer to. The objects are restored in
/// place. To run the constructors again would repeat their side effects, and replace objects that other code compares by reference.
/// </summary>
/// <remarks>
/// A static constructor may also change the fields of another type, as <c>static readonly int Id = ++Registry.Last</c> does. If
/// <c>Last</c> were restored, the next such type would get the same id. So that change becomes part of the initial state. If the
/// run has changed <c>Registry</c> too, the two cannot be told apart, and its state at the end of the run is kept.
/// </remarks>
/// <param name="isRewritten">Whether an assembly belongs to the sandbox.</param>
internal sealed class StaticFields(Predicate<Assembly> isRewritten)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<Type, StaticSnapshot> _initial = [];
    private readonly Dictionary<Type, List<(StaticSnapshot State, bool IsInitial)>> _beforeConstructor = [];
    private readonly HashSet<Type> _changedByConstructor = [];
    private readonly List<FieldInfo> _ofThreads = [];

    /// <summary>The types and assemblies whose fields have not always been restored.</summary>
    public SortedSet<string> Kept { get; } = new(StringComparer.Ordinal);

    public void BeginConstructor(Type type)
    {
        lock (_gate)
        {
            _beforeConstructor[type] = [.. _initial.Values.Select(one => one.HasChanged ? (Take(one.Type), false) : (one, true))];
        }
    }

    public void EndConstructor(Type type)
    {
        lock (_gate)
        {
            _beforeConstructor.Remove(type, out var before);
            foreach (var (state, isInitial) in (before ?? []).Where(static one => one.State.HasChanged))
            {
                if (isInitial)
                {
                    Save(state.Type);
                }
                else
                {
                    _changedByConstructor.Add(state.Type);
                }
            }

            _ofThreads.AddRange(
                type.GetFields(StaticSnapshot.Statics)
                    .Where(static field => !field.IsInitOnly && field.IsDefined(typeof(ThreadStaticAttribute)))
            );
            Save(type);

            // The constructors that have caused this one may go on to change its fields.
            foreach (var outer in _beforeConstructor.Values.Where(_ => _initial.ContainsKey(type)))
            {
                outer.Add((_initial[type], true));
            }
        }
    }

    /// <summary>Notes an assembly whose fields are left alone.</summary>
    public void Keep(string name)
    {
        lock (_gate)
        {
            Kept.Add(name);
        }
    }

    /// <summary>No controlled thread may run.</summary>
    public void Restore()
    {
        lock (_gate)
        {
            foreach (var type in _changedByConstructor)
            {
                Kept.Add(Site.Plain(type.Name));
                Save(type);
            }

            _changedByConstructor.Clear();

            // Of two types that share an object, the earlier has seen it before any run.
            foreach (var snapshot in _initial.Values.OrderByDescending(static one => one.Age))
            {
                snapshot.Restore();
            }
        }
    }

    /// <summary>Clears the thread-static fields of the calling thread.</summary>
    public void RestoreThread()
    {
        lock (_gate)
        {
            _ofThreads.ForEach(static field => field.SetValue(null, null));
        }
    }

    private StaticSnapshot Take(Type type) => new(type, isRewritten);

    private void Save(Type type)
    {
        var snapshot = Take(type);
        snapshot.Age = _initial.GetValueOrDefault(type)?.Age ?? _initial.Count;
        if (!snapshot.IsComplete)
        {
            Kept.Add(Site.Plain(type.Name));
            _initial.Remove(type);
        }
        else if (!snapshot.IsEmpty)
        {
            _initial[type] = snapshot;
        }
    }
}
