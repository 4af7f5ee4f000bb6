using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Platform.Loops;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;

namespace Wetware.Host.Control.Groups;

/// <summary>
/// Collects the health conditions of other members, by asking all of them once a second while a <see cref="ClusterAlert"/> lasts. That is a
/// bit in the leader's heartbeats which says that some member or group has a problem. Safe for concurrent use.
/// </summary>
internal sealed class ClusterMonitor : IAsyncDisposable
{
    private readonly RaftGroup _first;
    private readonly GroupSurveyor _surveyor;
    private readonly BackgroundJob _job;
    private volatile HealthCondition[] _conditions = [];

    /// <summary>The groups that are known to have no member with a memory alarm.</summary>
    private volatile HashSet<GroupId> _spared = [];

    public ClusterMonitor(RaftGroup first, GroupSurveyor surveyor, JobSupervisor jobs)
    {
        _first = first;
        _surveyor = surveyor;
        _job = new("the health of other members", TimeSpan.FromSeconds(1), RunRoundAsync, jobs);
        first.Alert.Raised += _job.Wake;
        if (first.Alert.IsRaised)
        {
            _job.Wake();
        }
    }

    /// <summary>Raised after each round. Its argument lists the unresponsive members of the groups that have lost their majority.</summary>
    public event Action<NodeId[]>? Missing;

    public IEnumerable<HealthCondition> Conditions => _first.Alert.IsRaised ? _conditions : [];

    /// <summary>
    /// The memory alarms (signals that a member is short of memory) that apply to a group. Until a survey shows which member raised an
    /// alarm, the alarm applies to all groups.
    /// </summary>
    public MemoryAlarms AlarmsOf(GroupId group) =>
        _first.Alarms is not MemoryAlarms.None and var alarms && !_spared.Contains(group) ? alarms : MemoryAlarms.None;

    public ValueTask DisposeAsync() => _job.DisposeAsync();

    private async Task<bool> RunRoundAsync(CancellationToken stop)
    {
        var isRaised = _first.Alert.IsRaised;

        // A node that is cut off cannot judge the others.
        if (!isRaised || !_first.Topology.IsReady)
        {
            _conditions = [];
            _spared = [];
            Missing?.Invoke([]);
            return isRaised;
        }

        var survey = await _surveyor.TakeAsync(isLinear: false, stop).ConfigureAwait(false);
        _conditions =
        [
            .. survey.FindTroubles().Where(one => one.Replica != _first.Topology.Node || one.Kind == ConditionKind.GroupUnavailable),
            .. survey.FindDiskFaults().Where(one => one.Replica != _first.Topology.Node),
        ];
        Missing?.Invoke([.. survey.FindMissing()]);
        var full = survey
            .Replicas[GroupInfo.First]
            .Where(static node => node.Conditions.Any(static one => one.Kind == ConditionKind.MemoryFull))
            .Select(static node => node.Node)
            .ToList();
        _spared = [.. survey.Places.Where(place => full.Count > 0 && !full.Exists(place.IsAt)).Select(static place => place.Id)];
        return true;
    }
}
