using Wetware.Core;

namespace Wetware.Protocol.Health;

/// <summary>One fact about the health of a node. Probes, commands, the dashboard and metrics all derive from these.</summary>
/// <param name="Kind">The kind of condition.</param>
/// <param name="Subject">What it is about.</param>
/// <param name="Message">The details, for people. The wording can change in any release.</param>
public sealed record HealthCondition(ConditionKind Kind, ConditionSubject Subject, string Message)
{
    /// <summary>What it means for rollouts and traffic.</summary>
    public ConditionSeverity Severity { get; init; } = ConditionDefaults.Of(Kind).Severity;

    /// <summary>What an operator can do.</summary>
    public string Remedy { get; init; } = ConditionDefaults.Of(Kind).Remedy;

    /// <summary>The member at fault, which need not be the one that reports; <see cref="NodeId.None"/> if no single one is.</summary>
    public NodeId Replica { get; init; }

    /// <summary>
    /// Whether a part of the application has never worked in this instance. The instance then counts as not ready, even if it was ready
    /// before. This value is not sent to other nodes.
    /// </summary>
    internal bool StopsRollout { get; init; }
}
