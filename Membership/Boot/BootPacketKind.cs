namespace Wetware.Membership.Boot;

/// <summary>The kinds of boot packet, by their number in the schema's union.</summary>
public enum BootPacketKind
{
    /// <summary>Asks the node that receives it.</summary>
    Request = 0,

    /// <summary>Asks all members of a multicast group within a distance.</summary>
    Survey = 1,

    /// <summary>Answers a request or a survey.</summary>
    Response = 2,
}
