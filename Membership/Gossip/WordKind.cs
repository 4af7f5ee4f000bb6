namespace Wetware.Membership.Gossip;

/// <summary>The kinds of statements that one node sends to another about a member (the statement's subject).</summary>
internal enum WordKind
{
    /// <summary>Asks the receiver to probe the member, and to report back if the member answers.</summary>
    Reach,

    /// <summary>The sender has evidence that the member is alive. <c>Word.AgeMs</c> says how old the evidence is.</summary>
    Vouch,

    /// <summary>
    /// The sender cannot reach the member. If the sender is one of the member's observers (the members assigned to probe it), this is its
    /// vote for declaring the member dead.
    /// </summary>
    Alert,

    /// <summary>The member's observers have just declared it dead.</summary>
    Dead,

    /// <summary>
    /// The sender has removed the member from its list of live members, and asks the receiver to check whether the member is alive. If the
    /// receiver is that member, it refutes the statement by publishing a newer record.
    /// </summary>
    Buried,
}
