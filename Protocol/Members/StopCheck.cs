using Wetware.Protocol.Health;

namespace Wetware.Protocol.Members;

/// <summary>Whether a member can be stopped gracefully now. The answer reserves nothing, so stop one member at a time.</summary>
/// <param name="Risks">
/// One health condition for each Raft group that would lose its majority, or the last working replica of its state machine. If the member
/// is drained, or leaves the cluster when it stops, there is also one for each program folder or blob of which it has the last copy.
/// </param>
public sealed record StopCheck(IReadOnlyList<HealthCondition> Risks)
{
    private static readonly Changes.Assessment s_none = new([]);

    /// <summary>Whether every group continues without the member.</summary>
    public bool CanStop => Risks.Count == 0;

    /// <summary>What the stop does to detached programs (those that the cluster keeps running) and their private folders.</summary>
    public Changes.Assessment Assessment { get; init; } = s_none;
}
