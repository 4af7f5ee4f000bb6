namespace Wetware.Membership.Boot;

/// <summary>The kinds of boot packet (a peer discovery datagram), by their number in the schema's union.</summary>
internal enum BootPacketKind
{
    /// <summary>Asks the one node that receives the packet for its addresses.</summary>
    Request = 0,

    /// <summary>Asks the members of a multicast group whose peer ids are close enough to the sender's, by XOR distance.</summary>
    Survey = 1,

    /// <summary>Answers a request or a survey.</summary>
    Response = 2,
}
