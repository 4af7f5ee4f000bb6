using Wetware.Host.Control.Readiness;
using Wetware.Protocol.Health;

namespace Wetware.Host.Health;

/// <summary>The health conditions of a node at one moment, and the results that follow from them, such as readiness.</summary>
internal sealed class HealthReport(IReadOnlyList<HealthCondition> conditions)
{
    /// <summary>The HTTP header with the <see cref="State"/>.</summary>
    public const string Header = "Wetware-Health";

    /// <summary>The HTTP header with the kinds of the <see cref="Notices"/>.</summary>
    public const string NoticeHeader = "Wetware-Warnings";

    public IReadOnlyList<HealthCondition> Conditions => conditions;

    /// <summary>The warnings, and two kinds of severity Info that are shown with them. None changes the health state.</summary>
    public IEnumerable<HealthCondition> Notices =>
        conditions.Where(static one =>
            one.Severity == ConditionSeverity.Warning || one.Kind is ConditionKind.ClockAhead or ConditionKind.MachineUnderReplicated
        );

    /// <summary>
    /// Returns whether a condition with the severity Error keeps the node from being ready. Critical ones always do. See
    /// <see cref="ReadinessGate"/>.
    /// </summary>
    public Func<HealthCondition, bool> Blocks { get; init; } = static _ => true;

    /// <summary>The errors and critical conditions, sorted so that the first one determines the <c>State</c>.</summary>
    public IEnumerable<HealthCondition> Faults =>
        conditions
            .Where(static one => one.Severity >= ConditionSeverity.Error)
            .OrderByDescending(StateOf)
            .ThenByDescending(static one => one.Severity)
            .ThenBy(static one => one.Kind == ConditionKind.ReplicaPending);

    /// <summary>Why the node should get no traffic.</summary>
    public IEnumerable<HealthCondition> TrafficFaults => Faults.Where(static one => one.Severity == ConditionSeverity.Critical);

    /// <summary>Why a rollout must not go on to stop the next instance of the application.</summary>
    public IEnumerable<HealthCondition> RolloutFaults => Faults.Where(one => one.Severity == ConditionSeverity.Critical || Blocks(one));

    public bool IsReady => !RolloutFaults.Any();

    public HealthState State => Faults.Select(StateOf).FirstOrDefault();

    /// <summary>The reason for the <see cref="State"/>; null if there is no fault.</summary>
    public string? Problem =>
        State switch
        {
            HealthState.Ready => null,
            HealthState.RefusingWrites => ConditionText.Note(Faults),
            _ => ConditionText.Reason(Faults.First(), conditions),
        };

    /// <summary>Whether a condition stops only writes. Reads, and the commands that free space, must still reach the node.</summary>
    public static bool RefusesWrites(HealthCondition condition) =>
        condition.Kind
            is ConditionKind.DiskFull
                or ConditionKind.DiskStalled
                or ConditionKind.ConsensusBlocked
                or ConditionKind.QuorumCannotStore
                or ConditionKind.MemoryFull;

    private static HealthState StateOf(HealthCondition fault) =>
        fault.Kind == ConditionKind.NoLeader ? HealthState.NoLeader
        : RefusesWrites(fault) ? HealthState.RefusingWrites
        : HealthState.NotReady;
}
