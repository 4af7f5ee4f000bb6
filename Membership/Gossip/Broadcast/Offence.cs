namespace Wetware.Membership.Gossip.Broadcast;

/// <summary>The reasons for which a peer's reputation score falls in the gossip protocol.</summary>
internal enum Offence
{
    /// <summary>The peer forwarded data with an invalid signature. A correct peer verifies signatures before it forwards.</summary>
    BadSignature,

    /// <summary>The peer sent malformed data in a frame that is authenticated as its own.</summary>
    Malformed,

    /// <summary>The peer sent more frames than the rate limit allows.</summary>
    Excess,

    /// <summary>The peer sent a duplicate after it had been asked to stop.</summary>
    Duplicate,
}
