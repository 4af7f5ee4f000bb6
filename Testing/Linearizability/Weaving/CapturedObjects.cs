using System.Reflection;
using System.Runtime.Loader;
using Wetware.Linearizability.Values;

namespace Wetware.Linearizability.Weaving;

/// <summary>Before each run, resets what the test's functions capture: local variables, and the fields of the test's class.</summary>
/// <remarks>
/// Two kinds of variable keep their state, and are named. One reaches an object that cannot be restored, such as a stream. The other is a
/// collection of the base library with plain items, such as a <c>HashSet&lt;int&gt;</c>. The sandbox shares that with the test's method,
/// which may collect the outcomes of all runs in it. Once such a collection changes, nothing is reset any more. Otherwise
/// <c>Assert.True(seen.Add(++id))</c> would fail in the second run.
/// </remarks>
internal sealed class CapturedObjects
{
    /// <summary>Looking for changes costs as much as undoing them, so after this many runs, only one of so many does.</summary>
    private const int WatchPeriod = 32;

    private readonly List<(string Name, StaticSnapshot State)> _restored = [];
    private readonly List<(string Name, StaticSnapshot State)> _shared = [];
    private readonly List<string> _unrestorable = [];
    private readonly List<(object Scope, FieldInfo Field)> _numbers = [];
    private readonly HashSet<string> _reset = [];
    private bool _keepsAll;
    private long _runs;

    /// <param name="functions">The copies of the test's functions.</param>
    /// <param name="sandbox">The rewritten code.</param>
    /// <param name="keepsAll">Whether to reset nothing.</param>
    public CapturedObjects(Delegate[] functions, Sandbox sandbox, bool keepsAll)
    {
        _keepsAll = keepsAll;
        var scopes = new List<object>();
        Array.ForEach(functions, one => FindScopes(one, sandbox, scopes));
        foreach (var scope in scopes.Where(one => sandbox.Contains(one.GetType().Assembly)))
        {
            foreach (
                var field in Shape
                    .FieldsOf(scope.GetType())
                    .Where(one => sandbox.Contains(one.Module.Assembly) && one.FieldType != typeof(CancellationToken))
            )
            {
                Add(
                    field,
                    scope,
                    new(
                        scope.GetType(),
                        scope,
                        [field],
                        one => sandbox.Contains(one) || AssemblyLoadContext.GetLoadContext(one) == sandbox,
                        scopes
                    ),
                    sandbox
                );
            }
        }
    }

    /// <summary>The variables whose state some run has inherited from another.</summary>
    public IEnumerable<string> Kept =>
        _shared
            .Concat(_keepsAll ? _restored : [])
            .Where(static one => one.State.HasChanged)
            .Select(static one => one.Name)
            .Concat(_unrestorable)
            .Concat(
                _shared
                    .Concat(_restored)
                    .SelectMany(static one => one.State.Shared.Select(part => $"{one.Name} (with a {Site.Plain(part.Name)})"))
            );

    /// <summary>The variables that some run has changed, and the next has not inherited.</summary>
    public IEnumerable<string> Reset => _keepsAll ? [] : _reset;

    /// <summary>Null while nothing is reset.</summary>
    public CapturedCounters? Counters => _keepsAll ? null : field ??= new([.. _numbers]);

    /// <summary>The number of fields and arrays that were restored, over all runs.</summary>
    public long Restored { get; private set; }

    /// <summary>Call it only while no controlled thread runs.</summary>
    public void Restore()
    {
        _keepsAll = _keepsAll || (_restored.Count > 0 && _shared.Exists(static one => one.State.HasChanged));
        var watches = ++_runs < WatchPeriod || _runs % WatchPeriod == 0;
        foreach (var (name, state) in _keepsAll ? [] : _restored)
        {
            if (watches && !_reset.Contains(name) && state.HasChanged)
            {
                _reset.Add(name);
            }

            state.Restore();
            Restored += state.Size;
        }

        Counters?.BeginRun();
    }

    /// <summary>Finds the objects whose fields are captured variables: closures, and the instance of the test's class.</summary>
    private static void FindScopes(object? value, Sandbox sandbox, List<object> scopes)
    {
        if (value is Delegate[] several)
        {
            Array.ForEach(several, one => FindScopes(one, sandbox, scopes));
            return;
        }

        var scope = value is Delegate function ? function.Target : value;
        if (
            scope is null
            || scopes.Contains(scope, ReferenceEqualityComparer.Instance)
            || !(sandbox.Contains(scope.GetType().Assembly) || scope.GetType().Name.StartsWith('<'))
        )
        {
            return;
        }

        scopes.Add(scope);
        foreach (var field in Shape.FieldsOf(scope.GetType()))
        {
            var part = field.GetValue(scope);
            if (part is Delegate or Delegate[] || field.Name == "<>4__this" || field.Name.StartsWith("CS$<", StringComparison.Ordinal))
            {
                FindScopes(part, sandbox, scopes);
            }
        }
    }

    private void Add(FieldInfo field, object scope, StaticSnapshot state, Sandbox sandbox)
    {
        var name = Site.Plain(field.Name);
        if (state.Unrestorable is not null || state.Period > 1)
        {
            _unrestorable.Add($"{name} (with {(state.Unrestorable is { } part ? $"a {Site.Plain(part.Name)}" : "thousands of objects")})");
        }
        else if (
            field.GetValue(scope) is { } value and not (ValueType or string or Delegate)
            && sandbox.Outward.LayoutOf(value.GetType()) is null
        )
        {
            _shared.Add((name, state));
        }
        else if (!field.Name.StartsWith("<>", StringComparison.Ordinal))
        {
            _restored.Add((name, state));
            _numbers.AddRange(CapturedCounters.CanCount(field.FieldType) ? [(scope, field)] : []);
        }
    }
}
