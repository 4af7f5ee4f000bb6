namespace Wetware.Membership.Gossip;

/// <summary>Why a member is no longer in the view.</summary>
internal enum Fate
{
    /// <summary>Its observers declared it dead. Only a newer record brings it back.</summary>
    Died,

    /// <summary>The member left. Only a newer record brings it back, and this node does not try to contact it.</summary>
    Left,

    /// <summary>Its record expired while this node was isolated. Any frame from it brings it back.</summary>
    Lost,
}
