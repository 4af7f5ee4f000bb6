using System.Reflection;
using Wetware.Linearizability.Races;
using Wetware.Linearizability.Scheduling;
using Wetware.Linearizability.Weaving;

namespace Wetware.Linearizability.Exploring;

/// <summary>Observes the runs of one test, and lists what they have not checked. A site is a place in the rewritten code.</summary>
/// <param name="sandbox">The rewritten code.</param>
/// <param name="races">The race detector of the test.</param>
/// <param name="generators">Tracks the packages that generate code at run time.</param>
/// <param name="test">The function that the user has written.</param>
internal sealed class Coverage(Sandbox sandbox, RaceDetector races, CodeGenerators generators, MethodInfo test) : IRunObserver
{
    /// <summary>
    /// A timer that never fires fails the test only if at least this many runs have set it. In fewer runs, that may be chance.
    /// </summary>
    private const int TimerRunsMin = 400;

    private readonly string _test = Site.FunctionName(test.DeclaringType?.FullName ?? "", test.Name);
    private readonly Dictionary<SiteId, bool> _isInTest = [];
    private readonly Dictionary<SiteId, bool> _startsCall = [];
    private readonly Dictionary<SiteId, bool> _hasFired = [];
    private readonly Dictionary<SiteId, int> _timerRuns = [];
    private readonly HashSet<SiteId> _timersOfRun = [];
    private readonly Dictionary<SiteId, bool> _isOwnPause = [];
    private readonly HashSet<SiteId> _pausesOfRun = [];

    /// <summary>
    /// The sleeps and delays that a run had started before it waited for another timer. They need not ever end; see <see cref="OnIdle"/>.
    /// </summary>
    private readonly HashSet<SiteId> _overtaken = [];
    private readonly HashSet<SiteId> _httpTimeouts = [];
    private readonly HashSet<SiteId> _externalCalls = [];
    private readonly HashSet<SiteId> _generators = [];
    private readonly Dictionary<SiteId, string?> _ownPlaces = [];
    private readonly HashSet<Gap> _others = [];
    private DiscardedTasks? _discarded;

    /// <summary>The name of the class that has the test's function.</summary>
    public string TestClass { get; } = Site.MethodName(test.DeclaringType?.FullName ?? "", test.Name).Split('.')[0];

    public LineCoverage Lines => field ??= new(sandbox, TestClass);

    /// <summary>If set, is told of each statement and branch of the user's code.</summary>
    public Action<SiteId>? Listener { get; set; }

    /// <summary>The first call of F#'s library that would hand work to the real thread pool, with its place; null for none.</summary>
    public string? FSharpCall { get; private set; }

    /// <summary>The <see cref="DiscardedTasks.Failures"/> of the last run that has ended.</summary>
    public (Exception Failure, Gap Gap)[] FailedTasks { get; private set; } = [];

    public FailedAssertions Assertions { get; private set; } = new();

    public IReadOnlyList<Gap> Gaps =>
        new ValueList<Gap>(
            _others
                .Concat(_hasFired.Where(static one => !one.Value).Select(one => new Gap(GapKinds.Timer, TimerAt(one.Key))))
                .Concat(_externalCalls.Select(site => new Gap(GapKinds.ExternalCall, $"{sandbox.Find(site)?.Action} at {PlaceOf(site)}")))
                .Concat(races.Unwatched.Select(one => new Gap(GapKinds.SharedObject, $"{one.Name} ({PlaceOf(one.Site)})")))
                .Concat(
                    races.Unfollowed.Select(one => new Gap(
                        GapKinds.ReachableObjects,
                        $"{Site.Plain(one.Type.Name)} ({OwnPlaceOf(one.Site) ?? "in a package"})"
                    ))
                )
                .Concat(sandbox.NotRewritten.Select(static one => new Gap(GapKinds.Assembly, one.GetName().Name!)))
                .Concat(_generators.Select(site => new Gap(GapKinds.Assembly, $"that is generated at {PlaceOf(site)}")))
                .Concat(
                    (sandbox.Statics?.Kept.Concat(sandbox.Statics.KeptInPart) ?? ["all types"]).Select(static name => new Gap(
                        GapKinds.StaticFields,
                        name
                    ))
                )
                .Distinct()
                .OrderBy(static gap => gap.Kind)
                .ThenBy(static gap => gap.Name, StringComparer.Ordinal)
        );

    /// <summary>
    /// The source locations of the user's timers, sleeps and delays that at least <c>TimerRunsMin</c> runs have set and none has fired.
    /// </summary>
    public IEnumerable<string> StarvedTimers =>
        _timerRuns
            .Where(one => one.Value >= TimerRunsMin && !_hasFired[one.Key] && !_overtaken.Contains(one.Key) && IsUsers(one.Key))
            .Select(one => PlaceOf(one.Key));

    public void BeginRun() => Assertions = new();

    /// <summary>Ends a run; call it before the run's threads are unwound. Returns what <see cref="DiscardedTasks.FindBug"/> does.</summary>
    public (Exception Failure, Gap Gap)? EndRun(AcceptedGaps accepted)
    {
        var bug = _discarded?.FindBug(accepted);
        FailedTasks = _discarded?.Failures ?? [];
        _others.UnionWith(_discarded?.Gaps ?? []);
        _discarded = null;
        _timersOfRun.Clear();
        _pausesOfRun.Clear();
        return bug;
    }

    public void Add(GapKinds kind, string name) => Add(new(kind, name));

    public void Add(Gap gap) => _others.Add(gap);

    public bool IsInTest(SiteId site) =>
        _isInTest.TryGetValue(site, out var known)
            ? known
            : _isInTest[site] = sandbox.Find(site) is { } found && (found.Function == _test || found.IsAsserted);

    public bool StartsCall(SiteId site) =>
        _startsCall.TryGetValue(site, out var known)
            ? known
            : _startsCall[site] =
                sandbox.Find(site) is { Action: "Task.Run" or "TaskFactory.StartNew" or "Thread.Start" } found && found.Class == TestClass;

    public bool IsUsers(SiteId site) => OwnPlaceOf(site) is not null;

    public void OnStatement(ControlledThread thread, SiteId site)
    {
        Lines.OnStatement(thread, site);
        Listener?.Invoke(site);
    }

    public void OnFirstUseOfThread() => sandbox.Statics?.RestoreThread();

    public void OnTimerSet(SiteId site, TimerRole role, bool isInReach)
    {
        _hasFired.TryAdd(site, false);
        var isPause = role == TimerRole.Delay && IsOwnPause(site);
        if (isPause)
        {
            _pausesOfRun.Add(site);
        }
        else if (role == TimerRole.Guard)
        {
            _httpTimeouts.Add(site);
        }

        if (isInReach && (isPause || role == TimerRole.Callback) && _timersOfRun.Add(site))
        {
            _timerRuns[site] = _timerRuns.GetValueOrDefault(site) + 1;
        }
    }

    /// <summary>
    /// Exempts this run's sleeps and delays so far from having to fire, because the run is waiting for another timer. Such a delay may be
    /// meant never to end: a fake server would reply after five seconds, but the test waits for its own one-second timeout.
    /// </summary>
    public void OnIdle() => _overtaken.UnionWith(_pausesOfRun);

    public void OnTimerFired(SiteId site) => _hasFired[site] = true;

    /// <summary>Tracks a task that the user's code has dropped. Tasks that packages drop are ignored.</summary>
    public void OnDiscarded(Task task, SiteId site)
    {
        if (OwnPlaceOf(site) is { } place && ControlledThread.Current is { Scheduler.IsAborting: false })
        {
            (_discarded ??= new()).Add(task, place);
        }
    }

    public void OnDisposing() => (_discarded ??= new()).OnDisposing();

    public void OnGeneratedCode(SiteId site) => _generators.Add(site);

    public void OnCompilation() => generators.Note();

    public void OnFSharpCall(SiteId site) => FSharpCall ??= $"{sandbox.Find(site)?.Action} at {PlaceOf(site)}";

    public void OnExternalCall(SiteId site) => _externalCalls.Add(site);

    private string? OwnPlaceOf(SiteId site) =>
        _ownPlaces.TryGetValue(site, out var known) ? known : _ownPlaces[site] = sandbox.IsUsers(site) ? PlaceOf(site) : null;

    public bool IsOwnPause(SiteId site) =>
        _isOwnPause.TryGetValue(site, out var known)
            ? known
            : _isOwnPause[site] = sandbox.Find(site) is { IsPause: true } && sandbox.IsUsers(site);

    private string TimerAt(SiteId site) =>
        _httpTimeouts.Contains(site) ? $"{PlaceOf(site)} (HttpClient.Timeout, which is 100 s unless you set it)" : PlaceOf(site);

    private string PlaceOf(SiteId site) => sandbox.Find(site)?.Place ?? "an unknown place";
}
