using Wetware.Protocol;

namespace Wetware.Host.Consensus.StateMachines;

/// <summary>How a replica compares with the others.</summary>
/// <param name="State">Where it stands.</param>
/// <param name="Finding">What differs, for an operator; empty if nothing does.</param>
internal sealed record DigestMismatch(DigestState State, string Finding)
{
    public static DigestMismatch None { get; } = new(DigestState.Agreed, "");
}
