using Wetware.Protocol.Changes;

namespace Wetware.Host.Access;

/// <summary>The comparison of a new policy with the cluster's current one.</summary>
/// <param name="Before">The current policy; null if there is none, or this node cannot read it.</param>
/// <param name="After">The new policy; null for none.</param>
/// <param name="Effects">Who gains or loses which right.</param>
internal sealed record PolicyChange(ClusterPolicy? Before, ClusterPolicy? After, IReadOnlyList<Effect> Effects);
