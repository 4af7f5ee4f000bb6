namespace Wetware.Membership.Gossip;

/// <summary>How a member changed.</summary>
public enum MemberChangeKind
{
    /// <summary>The member is new to the list.</summary>
    Joined,

    /// <summary>The member published a newer record of itself.</summary>
    Updated,

    /// <summary>The member announced that it is leaving.</summary>
    Left,

    /// <summary>The member was declared dead, or its record expired while this node was isolated.</summary>
    Died,
}
