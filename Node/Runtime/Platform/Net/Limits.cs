namespace Wetware.Host.Platform.Net;

/// <summary>The limits of connections, each with its unit and its reason.</summary>
internal static class Limits
{
    /// <summary>
    /// The maximum number of accepted connections. Each takes a socket, some work of a thread, and buffers. Further ones are closed.
    /// </summary>
    public const int ConnectionsMax = 4_096;

    /// <summary>
    /// The maximum number of connections without a login: a quarter of <c>ConnectionsMax</c>, so that the rest is left for members and
    /// clients that are logged in. At this limit the oldest one is closed.
    /// </summary>
    public const int StrangersMax = 1_024;

    /// <summary>
    /// The maximum number of connections of clients (peers that are not nodes). Three eighths of all connections are left for nodes and for
    /// connections without a login. Further client connections are closed.
    /// </summary>
    public const int ClientsMax = 2_560;

    /// <summary>
    /// Memory that a connection without a login can take, in bytes. A login needs a few KB. Beyond it the connection is closed.
    /// </summary>
    public const long StrangerBytesMax = 1L << 20;

    /// <summary>
    /// Memory that a connection can take, in bytes: one of the largest messages, and 16 MiB for everything else. Beyond it the connection
    /// is closed.
    /// </summary>
    public const long PeerBytesMax = Rpc.Limits.FrameBytesMax + (16L << 20);

    /// <summary>
    /// The maximum bytes of queued messages for a peer that does not read. Above this, the peer's further calls wait. At twice this size,
    /// which is more than the largest single message, the connection is closed.
    /// </summary>
    public const long SendQueueBytesMax = 48L << 20;

    /// <summary>
    /// The maximum number of connections without a login from one address or IPv6 network (/64). It is high, because many clients can share
    /// an address. At the limit, the oldest of these connections is closed.
    /// </summary>
    public const int StrangersPerAddressMax = 256;

    /// <summary>The maximum number of connections of one peer, whose programs may open several. Further connections are closed.</summary>
    public const int ConnectionsPerPeerMax = 256;

    /// <summary>
    /// The timeout of a handshake, in seconds. A connection that takes longer is closed. This is long enough for many nodes that start
    /// together on a slow host, and short enough that silent connections do not accumulate.
    /// </summary>
    public const int HandshakeSecondsMax = 15;

    /// <summary>
    /// Seconds for which a connection without a login is kept even while file descriptors are scarce. Then it is closed to make room for
    /// others.
    /// </summary>
    public const int StrangerSecondsScarce = 1;

    /// <summary>
    /// The maximum time from the handshake to a login, in seconds. A connection without a login takes a thread and a descriptor for
    /// nothing, so it is closed.
    /// </summary>
    public const int LoginSecondsMax = 15;

    /// <summary>
    /// Seconds for which a client may be silent while calls wait for it, for example calls to a service that it provides. Then its
    /// connection is closed. The TCP timeout for a lost host is the same.
    /// </summary>
    public const int SilenceSecondsMax = 30;

    /// <summary>
    /// The minimum number of file descriptors that are reserved for the log, some peers and .NET. No connection is accepted while it would
    /// use them.
    /// </summary>
    public const int DescriptorsReservedMin = 32;

    /// <summary>
    /// The maximum number of file descriptors that are reserved for the node itself, however high the process's limit is.
    /// </summary>
    public const int DescriptorsReservedMax = 256;

    /// <summary>
    /// The maximum rate, per second, of one client's calls that fail or pile up unanswered. This many cost a few percent of a processor.
    /// Beyond this rate, the node pauses the connection.
    /// </summary>
    public const int WastedCallsPerSecondMax = 2_000;
}
