using System.Reflection;

namespace Wetware.Linearizability.Weaving;

/// <summary>
/// Before each run, resets static fields and the objects that they reach to the state after their static constructors. The objects are
/// restored in place. Running the constructors again would repeat their side effects, and replace objects that other code compares by
/// reference.
/// </summary>
/// <remarks>
/// A static constructor may also change the fields of another type, as <c>static readonly int Id = ++Registry.Last</c> does. If
/// <c>Last</c> were restored, the next such type would get the same id. So that change becomes part of the initial state. If the
/// run has changed <c>Registry</c> too, the two cannot be told apart, and its state at the end of the run is kept.
/// </remarks>
/// <param name="isUsers">Whether an assembly is the user's own code.</param>
/// <param name="isRestored">
/// Whether the instance fields that an assembly declares may be saved and restored, because its objects have all their state in their
/// fields.
/// </param>
internal sealed class StaticFields(Predicate<Assembly> isUsers, Predicate<Assembly> isRestored)
{
    /// <summary>
    /// How many objects of a package's type are watched for changes by another static constructor, once the run has changed that type. A
    /// package can have hundreds of static constructors, and a cache with a whole container of services.
    /// </summary>
    private const int WatchedObjectsMax = 200;

    private readonly Lock _gate = new();
    private readonly Dictionary<Type, StaticSnapshot> _initial = [];
    private readonly Dictionary<Type, List<(StaticSnapshot State, bool IsInitial)>> _beforeConstructor = [];
    private readonly HashSet<Type> _changedByConstructor = [];
    private readonly List<FieldInfo> _ofThreads = [];
    private readonly List<StaticSnapshot> _incomplete = [];
    private int _runs;

    /// <summary>
    /// The names of the types and assemblies whose static fields have kept their values between at least two runs, or cannot be fully
    /// restored.
    /// </summary>
    public SortedSet<string> Kept { get; } = [with(StringComparer.Ordinal)];

    /// <summary>The user's types whose static fields hold a thread-safe object that keeps its state.</summary>
    public IEnumerable<string> KeptInPart =>
        _initial
            .Values.Where(one => isUsers(one.Type.Assembly))
            .SelectMany(static one => one.Shared.Select(part => NameOf(one.Type, part)));

    /// <summary>The number of fields and arrays that were restored, over all runs.</summary>
    public long Restored { get; private set; }

    /// <summary>The objects of the initial state.</summary>
    public IEnumerable<object> Objects => _initial.Values.SelectMany(static one => one.Objects);

    public void BeginConstructor(Type type)
    {
        lock (_gate)
        {
            // Iterate over a copy, because reading a field can run another static constructor, which adds to these collections.
            _beforeConstructor[type] =
            [
                .. _initial.Values.ToArray().Select(one => one.HasChanged ? (Watch(one.Type), false) : (one, true)),
            ];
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

            // The static constructors that triggered this one are still running, and may yet change this type's fields. So track the type
            // for them too.
            foreach (var outer in _beforeConstructor.Values.Where(_ => _initial.ContainsKey(type)))
            {
                outer.Add((_initial[type], true));
            }
        }
    }

    /// <summary>
    /// Names the user's types whose static fields reach too many objects to be restored, and whose state a run has changed.
    /// </summary>
    public string[] FindUnrestored()
    {
        lock (_gate)
        {
            return [.. _incomplete.Where(static one => one.HasChanged).Select(static one => Site.Plain(one.Type.Name))];
        }
    }

    /// <summary>
    /// Names the user's types whose static fields hold a signal, such as a token source, that a run has set and that cannot be reset.
    /// </summary>
    public string[] FindSignalled()
    {
        lock (_gate)
        {
            return
            [
                .. _initial
                    .Values.Where(one => isUsers(one.Type.Assembly) && one.Signalled is not null)
                    .Select(static one => NameOf(one.Type, one.Signalled!)),
            ];
        }
    }

    /// <summary>Restores the static fields to their initial state. Call it only while no controlled thread runs.</summary>
    /// <param name="keeps">Selects the assemblies whose static fields are not restored this time.</param>
    public void Restore(Predicate<Assembly> keeps)
    {
        lock (_gate)
        {
            foreach (var type in _changedByConstructor.ToArray())
            {
                Kept.Add(Site.Plain(type.Name));
                Save(type);
            }

            _changedByConstructor.Clear();

            _runs++;

            // Restore the oldest snapshot last. If two types share an object, the older snapshot has its state from before any run.
            foreach (var snapshot in _initial.Values.OrderByDescending(static one => one.Age))
            {
                if (keeps(snapshot.Type.Assembly))
                {
                    Kept.Add(snapshot.Type.Assembly.FullName!.Split(',')[0]);
                    continue;
                }

                if (_runs % snapshot.Period != 0)
                {
                    continue;
                }

                if (snapshot.Period > 1 && snapshot.HasChanged)
                {
                    Kept.Add(Site.Plain(snapshot.Type.Name));
                }

                snapshot.Restore();
                Restored += snapshot.Size;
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

    private static string NameOf(Type type, Type part) => $"{Site.Plain(type.Name)} (with a {Site.Plain(part.Name)})";

    private StaticSnapshot Watch(Type type) => isUsers(type.Assembly) ? new(type, isRestored) : new(type, isRestored, WatchedObjectsMax);

    private void Save(Type type)
    {
        var snapshot = new StaticSnapshot(type, isRestored);
        var isOwn = isUsers(type.Assembly);
        snapshot.Age = _initial.GetValueOrDefault(type)?.Age ?? _initial.Count;
        if (snapshot.Unrestorable is { } part)
        {
            Kept.Add(NameOf(type, part));
        }

        if (!snapshot.IsComplete)
        {
            Kept.Add(Site.Plain(type.Name));
            _initial.Remove(type);
            _incomplete.AddRange(isOwn ? [snapshot] : []);
        }
        else if (snapshot.Unrestorable is not null && !isOwn)
        {
            // Stop restoring a package's type that is only partly restorable: its fields could become inconsistent, and the test's
            // author could not fix that.
            _initial.Remove(type);
        }
        else if (!snapshot.IsEmpty || (isOwn && snapshot.Objects.Count > 0))
        {
            _initial[type] = snapshot;
        }
    }
}
