namespace Wetware.Membership.Gossip.Broadcast;

/// <summary>The reasons for which a peer's score falls.</summary>
internal enum Offence
{
    /// <summary>It forwarded something with an invalid signature. Correct peers check first.</summary>
    BadSignature,

    /// <summary>It sent malformed data under its own seal.</summary>
    Malformed,

    /// <summary>It sent more frames than allowed.</summary>
    Excess,

    /// <summary>It repeated something that it had been asked not to send.</summary>
    Duplicate,
}
