namespace Wetware.Client;

/// <summary>What happens when one member connects to another. The numbers are sent to other nodes.</summary>
internal enum LinkState : byte
{
    /// <summary>The link was not probed, or is too slow to be judged.</summary>
    Unknown = 0,

    Up = 1,

    /// <summary>A process answers, but the handshake or the login fails.</summary>
    Refused = 2,

    /// <summary>No packet comes back.</summary>
    Unreachable = 3,

    /// <summary>Small packets pass, and large ones do not.</summary>
    LosingLargePackets = 4,

    /// <summary>The host answers, but the member does not run there, or is frozen.</summary>
    Stopped = 5,
}
