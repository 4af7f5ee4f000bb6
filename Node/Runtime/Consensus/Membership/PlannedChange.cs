using Wetware.Core;
using Wetware.Raft;

namespace Wetware.Host.Consensus.Membership;

/// <summary>A change of the members that the leader makes automatically.</summary>
/// <param name="Reason">The reason for the change.</param>
/// <param name="Change">The proposed change.</param>
/// <param name="Leaves">The member that is removed or loses its vote; <see cref="NodeId.None"/> if members are only added.</param>
/// <param name="Comes">
/// The member that replaces it, or the first one that becomes a voter; <see cref="NodeId.None"/> if a member is only removed or demoted.
/// </param>
internal sealed record PlannedChange(MemberChangeReason Reason, ConfChangeV2 Change, NodeId Leaves, NodeId Comes);
