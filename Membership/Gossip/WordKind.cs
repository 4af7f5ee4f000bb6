namespace Wetware.Membership.Gossip;

/// <summary>The kinds of statements that one member sends to another about a third.</summary>
public enum WordKind
{
    /// <summary>Asks the receiver to probe the member, and to report back if the member answers.</summary>
    Reach,

    /// <summary>The sender has evidence that the member is alive, of the given age.</summary>
    Vouch,

    /// <summary>
    /// The sender cannot reach the member. If the sender is one of the member's observers (the members assigned to probe it), this is its
    /// vote for declaring the member dead.
    /// </summary>
    Alert,

    /// <summary>The member's observers have just declared it dead.</summary>
    Dead,

    /// <summary>
    /// The sender removed the member some time ago; please check whether it is alive. If sent to the member itself: please publish a new
    /// record if you are alive.
    /// </summary>
    Buried,
}
