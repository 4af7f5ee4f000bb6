namespace Wetware.Cli.Http;

/// <summary>The limits for the connections to a node's HTTP port.</summary>
internal static class PortLimits
{
    /// <summary>
    /// The maximum number of connections that have not made an authorized request. At the limit, a new connection closes the oldest, so
    /// that health probes can still connect.
    /// </summary>
    public const int StrangersMax = 512;

    /// <summary>
    /// The maximum number of unauthenticated connections from one address or IPv6 network. At the limit, a new connection closes the oldest
    /// from that address.
    /// </summary>
    public const int StrangersPerAddressMax = 128;

    /// <summary>
    /// The maximum number of idle connections that have made an authorized request. Beyond it, the connection that has been idle longest is
    /// closed.
    /// </summary>
    public const int IdleMax = 1_024;

    /// <summary>
    /// The maximum size in bytes of a connection's read buffer, and of a request body unless its route sets another limit.
    /// </summary>
    public const int InputBytesMax = 64 * 1024;

    /// <summary>The time that a client has to send the headers of a request. A slower client is disconnected.</summary>
    public static readonly TimeSpan HeadersTimeout = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long a connection may stay idle before it is closed. This is longer than the usual interval between metrics scrapes.
    /// </summary>
    public static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(40);
}
