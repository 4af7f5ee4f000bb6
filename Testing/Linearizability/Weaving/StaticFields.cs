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
internal sealed class StaticFields(Sandbox sandbox)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<Type, StaticSnapshot> _initial = [];
    private readonly Dictionary<Type, List<(StaticSnapshot State, bool IsInitial)>> _beforeConstructor = [];
    private readonly HashSet<Type> _changedByConstructor = [];
    private readonly List<FieldInfo> _ofThreads = [];
    private readonly List<StaticSnapshot> _incomplete = [];
    private int _runs;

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

            // A package that has just been loaded may use one whose fields were saved before.
            _initial.Keys.Where(one => sandbox.KeepsStatics(one.Assembly)).ToList().ForEach(Save);

            // The constructors that have caused this one may go on to change its fields.
            foreach (var outer in _beforeConstructor.Values.Where(_ => _initial.ContainsKey(type)))
            {
                outer.Add((_initial[type], true));
            }
        }
    }

    /// <summary>A type of the user whose state is too large to be restored, and has changed; null for none.</summary>
    public string? FindUnrestored()
    {
        lock (_gate)
        {
            return _incomplete.Find(static one => one.HasChanged) is { } changed ? Site.Plain(changed.Type.Name) : null;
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

            _runs++;

            // Restore the oldest snapshot last. If two types share an object, the older snapshot has its state from before any run.
            foreach (var snapshot in _initial.Values.OrderByDescending(static one => one.Age))
            {
                if (_runs % snapshot.Period != 0)
                {
                    continue;
                }

                if (snapshot.Period > 1 && snapshot.HasChanged)
                {
                    Kept.Add(Site.Plain(snapshot.Type.Name));
                }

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

    private StaticSnapshot Take(Type type) =>
        sandbox.IsUsers(type.Assembly)
            ? new(type, sandbox.Contains)
            : new(type, one => sandbox.Contains(one) && !sandbox.KeepsStatics(one));

    private void Save(Type type)
    {
        if (sandbox.KeepsStatics(type.Assembly))
        {
            Kept.Add(type.Assembly.GetName().Name!);
            _initial.Remove(type);
            return;
        }

        var snapshot = Take(type);
        var isUsers = sandbox.IsUsers(type.Assembly);
        snapshot.Age = _initial.GetValueOrDefault(type)?.Age ?? _initial.Count;
        if (snapshot.Unrestorable is { } part)
        {
            Kept.Add($"{Site.Plain(type.Name)} (with a {Site.Plain(part.Name)})");
        }

        if (!snapshot.IsComplete)
        {
            Kept.Add(Site.Plain(type.Name));
            _initial.Remove(type);
            _incomplete.AddRange(isUsers ? [snapshot] : []);
        }
        else if (snapshot.Unrestorable is not null && !isUsers)
        {
            // Stop restoring a package's type that is only partly restorable: its fields could become inconsistent, and the test's
            // author could not fix that.
            _initial.Remove(type);
        }
        else if (!snapshot.IsEmpty)
        {
            _initial[type] = snapshot;
        }
    }
}
