using Wetware.Protocol;
using Wetware.Protocol.Health;

namespace Wetware.Host.Consensus.StateMachines;

/// <summary>The result of comparing the state of a replica with that of the others.</summary>
/// <param name="State">Whether the replica agrees with the others.</param>
/// <param name="Condition">What differs; null if nothing does.</param>
internal sealed record DigestMismatch(DigestState State, HealthCondition? Condition)
{
    public static DigestMismatch None { get; } = new(DigestState.Agreed, null);
}
