using System.Reflection;
using Wetware.Linearizability.Races;
using Wetware.Linearizability.Scheduling;
using Wetware.Linearizability.Weaving;

namespace Wetware.Linearizability.Exploring;

/// <summary>Follows the runs of one test, and lists what they have not checked.</summary>
/// <param name="sandbox">The rewritten code.</param>
/// <param name="races">Its race detector.</param>
/// <param name="test">The function that the user has written.</param>
internal sealed class Coverage(Sandbox sandbox, RaceDetector races, MethodInfo test) : IRunObserver
{
    private readonly string _test = Site.FunctionName(test.DeclaringType?.FullName ?? "", test.Name);
    private readonly Dictionary<SiteId, bool> _isInTest = [];
    private readonly Dictionary<SiteId, bool> _hasFired = [];
    private readonly HashSet<SiteId> _externalCalls = [];
    private readonly HashSet<Gap> _others = [];

    public IReadOnlyList<Gap> Gaps =>
        new ValueList<Gap>(
            _others
                .Concat(_hasFired.Where(static one => !one.Value).Select(one => new Gap(GapKinds.Timer, PlaceOf(one.Key))))
                .Concat(_externalCalls.Select(site => new Gap(GapKinds.ExternalCall, $"{sandbox.Find(site)?.Action} at {PlaceOf(site)}")))
                .Concat(races.Unwatched.Select(one => new Gap(GapKinds.SharedObject, $"{Site.Plain(one.Type.Name)} ({PlaceOf(one.Site)})")))
                .Concat(sandbox.NotRewritten.Select(static one => new Gap(GapKinds.Assembly, one.GetName().Name!)))
                .Concat((sandbox.Statics?.Kept ?? ["all types"]).Select(static name => new Gap(GapKinds.StaticFields, name)))
                .Distinct()
                .OrderBy(static gap => gap.Kind)
                .ThenBy(static gap => gap.Name, StringComparer.Ordinal)
        );

    public void Add(GapKinds kind, string name) => _others.Add(new(kind, name));

    public bool IsInTest(SiteId site) =>
        _isInTest.TryGetValue(site, out var known) ? known : _isInTest[site] = sandbox.Find(site)?.Function == _test;

    public void OnFirstUseOfThread() => sandbox.Statics?.RestoreThread();

    public void OnTimer(SiteId site, bool hasFired) => _hasFired[site] = hasFired || _hasFired.GetValueOrDefault(site);

    public void OnExternalCall(SiteId site) => _externalCalls.Add(site);

    private string PlaceOf(SiteId site) => sandbox.Find(site)?.Place ?? "an unknown place";
}
