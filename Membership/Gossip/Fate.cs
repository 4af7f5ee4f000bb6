namespace Wetware.Membership.Gossip;

/// <summary>Why a member is no longer in this node's list of live members.</summary>
internal enum Fate
{
    /// <summary>It was declared dead by the members that probe it. It returns only by publishing a newer record of itself.</summary>
    Died,

    /// <summary>
    /// The member left. It returns only by publishing a newer record of itself, and this node does not try to contact it.
    /// </summary>
    Left,

    /// <summary>
    /// Its record expired while this node was isolated. The same record is accepted again, so the member needs no newer one to return.
    /// </summary>
    Lost,
}
