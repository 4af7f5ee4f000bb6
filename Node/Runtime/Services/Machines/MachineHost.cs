using Wetware.Core;

namespace Wetware.Host.Services.Machines;

/// <summary>The entry in the directory that says that a member has registered an application's state machine.</summary>
/// <param name="Node">The member.</param>
/// <param name="Name">The machine.</param>
/// <param name="Version">The version of the machine that the member has registered.</param>
/// <param name="Replicas">The number of replicas that the member's registration asks for.</param>
/// <param name="HoldsUpgrade">Whether the switch to that version waits for an operator.</param>
internal sealed record MachineHost(NodeId Node, string Name, int Version, int Replicas, bool HoldsUpgrade);
