namespace Wetware.Cli.Http;

/// <summary>The limits for the connections to a node's HTTP port.</summary>
internal static class PortLimits
{
    /// <summary>Connections without an authorized request. A further one closes the oldest, so that probes still get in.</summary>
    public const int StrangersMax = 512;

    /// <summary>Such connections from one address or IPv6 network. A further one closes the oldest of that address.</summary>
    public const int StrangersPerAddressMax = 128;

    /// <summary>Idle connections that have had an authorized request. A further one closes the one that has been idle longest.</summary>
    public const int IdleMax = 1_024;

    /// <summary>Bytes of the unread input of a connection, and of a body that no route has asked for.</summary>
    public const int InputBytesMax = 64 * 1024;

    /// <summary>The time for the headers of a request. A slower client is disconnected.</summary>
    public static readonly TimeSpan HeadersTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The time that a connection can be idle. It is longer than the usual interval of scrapes.</summary>
    public static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(40);
}
