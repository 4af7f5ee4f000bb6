using Wetware.Protocol.Health;

namespace Wetware.Protocol.Members;

/// <summary>Whether a member can be stopped gracefully now. The answer reserves nothing, so stop one member at a time.</summary>
/// <param name="Risks">One condition for each group that would lose its majority, or the last working replica of its machine.</param>
public sealed record StopCheck(IReadOnlyList<HealthCondition> Risks)
{
    /// <summary>Whether every group continues without the member.</summary>
    public bool CanStop => Risks.Count == 0;
}
