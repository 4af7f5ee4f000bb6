namespace Wetware.Membership.Gossip;

/// <summary>A change in a node's list of live members.</summary>
/// <param name="Kind">The kind of change.</param>
/// <param name="Record">The member's record. For a member that is gone, its last one.</param>
public readonly record struct MemberChange(MemberChangeKind Kind, SignedRecord Record);
