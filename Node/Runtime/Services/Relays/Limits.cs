namespace Wetware.Host.Services.Relays;

/// <summary>The limits of relayed connections, each with its unit and its reason.</summary>
internal static class Limits
{
    /// <summary>
    /// The maximum number of connections that a node relays at the same time. Further ones are refused, and the caller tries another relay.
    /// </summary>
    public const int CircuitsMax = 128;

    /// <summary>
    /// Once the node relays this many connections, further clients are refused. The remaining slots are reserved for nodes.
    /// </summary>
    public const int ClientCircuitsMax = 96;

    /// <summary>
    /// The maximum number of connections that a node relays at the same time for one account, so that one account cannot use all of them.
    /// </summary>
    public const int AccountCircuitsMax = 32;

    /// <summary>
    /// The maximum bytes per second that a node relays, for all connections and both directions together: an eighth of a gigabit link, so
    /// that the rest remains for its own work. Further data waits.
    /// </summary>
    public const int BytesPerSecondMax = 16 << 20;

    /// <summary>The maximum bytes that are forwarded at a time. A connection buffers one such piece in each direction.</summary>
    public const int PieceBytesMax = 64 << 10;
}
