namespace Wetware.Membership.Boot;

/// <summary>Where to send the answer to a peer discovery datagram.</summary>
internal enum BootSend
{
    /// <summary>There is no answer.</summary>
    Nothing,

    /// <summary>To the multicast group, because other nodes can also use the answer to a multicast question.</summary>
    ToGroup,

    /// <summary>To the sender of the packet.</summary>
    ToSender,
}
