namespace Wetware.Protocol.Routing;

/// <summary>The indexes of the routing table.</summary>
public enum IndexKind
{
    /// <summary>By peer id, in the order of its base58 text.</summary>
    Peer,

    /// <summary>By server id, which identifies one run of a peer's process, in numerical order.</summary>
    Server,

    /// <summary>By host name, in byte order. It contains the records that have a host name.</summary>
    Host,

    /// <summary>By label "key=value", in byte order. It contains a record once for each label.</summary>
    Meta,
}
