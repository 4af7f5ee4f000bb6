using Wetware.Core;
using Wetware.Host.Control.Placement;
using Wetware.Host.Health;
using Wetware.Protocol;
using Wetware.Protocol.Health;

namespace Wetware.Host.Control.Readiness;

/// <summary>
/// Decides which errors keep this copy (one running instance of the application) from being ready. While the copy starts, every error of
/// its own counts. After it has been ready once, only two kinds count: the fault of a state machine that works on another copy, and the
/// fault of a consumer or singleton that has never worked on this copy. A fault that all copies share must not count, because it would
/// leave the load balancer without any copy. Safe for concurrent use.
/// </summary>
internal sealed class ReadinessGate(NodeId self)
{
    /// <summary>
    /// How many surveys (queries of the other nodes' status) in a row must find a working replica on another node before a machine's fault
    /// counts as this copy's alone. The command that stopped this node's replica may be about to stop the other one too.
    /// </summary>
    public const int SurveysMin = 3;

    private volatile Dictionary<GroupId, Evidence> _evidence = [];
    private volatile bool _hasOpened;

    /// <summary>Whether the copy has been ready at least once, not counting faults that only stop writes.</summary>
    public bool HasOpened => _hasOpened;

    public HealthReport Judge(IReadOnlyList<HealthCondition> conditions)
    {
        var report = new HealthReport(conditions) { Blocks = _hasOpened ? IsIsolated : IsOwn };
        if (report.RolloutFaults.All(HealthReport.RefusesWrites))
        {
            _hasOpened = true;
        }

        return report;
    }

    /// <summary>Whether a condition says that the replica of a machine on this copy is broken.</summary>
    public bool IsOwnMachineFault(HealthCondition condition) => IsOwn(condition) && IsMachineFault(condition);

    /// <summary>
    /// Compares this copy's state machine faults with the other nodes' replicas, to learn whether they share the faults. The survey must
    /// have started after the faults were read. Not safe for concurrent use.
    /// </summary>
    public void Compare(IEnumerable<HealthCondition> faults, IEnumerable<GroupStatus> survey)
    {
        var others = survey.Where(replica => replica.Node != self && !ClusterSurvey.OnlyStores(replica)).ToLookup(static one => one.Group);
        _evidence = faults
            .Select(static fault => fault.Subject.Group)
            .Distinct()
            .ToDictionary(static group => group, group => Weigh(_evidence.GetValueOrDefault(group), [.. others[group]]));
    }

    private static bool IsMachineFault(HealthCondition condition) =>
        condition is { Severity: >= ConditionSeverity.Error, Subject: { Name: not null, Group.Value: > 0 } }
        && condition.Kind is not (ConditionKind.MachineBehind or ConditionKind.ReplicaPending);

    /// <summary>
    /// Adds a survey of the other replicas to the evidence. A fault that all replicas once shared stays marked as shared.
    /// Otherwise, the first copy with a fix would make all others unready, and get all traffic.
    /// </summary>
    private static Evidence Weigh(Evidence before, List<GroupStatus> others) =>
        new(
            before.IsShared
                || (
                    others.Count > 0
                    && others.TrueForAll(static other =>
                        other.IsReady && !ClusterSurvey.IsSound(other) && other.Conditions.Any(IsMachineFault)
                    )
                ),
            others.Exists(ClusterSurvey.IsSound) ? Math.Min(before.WorkingSurveys + 1, SurveysMin) : 0
        );

    private bool IsOwn(HealthCondition condition) => condition.Replica == self || condition.Replica == NodeId.None;

    private bool IsIsolated(HealthCondition condition) =>
        condition.StopsRollout
        || (
            IsOwnMachineFault(condition)
            && _evidence.GetValueOrDefault(condition.Subject.Group) is { IsShared: false, WorkingSurveys: SurveysMin }
        );

    /// <summary>What the other replicas have said since a fault began.</summary>
    private readonly record struct Evidence(bool IsShared, int WorkingSurveys);
}
