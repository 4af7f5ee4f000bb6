namespace Wetware.Cli.Http;

/// <summary>The limits of a node's HTTP port.</summary>
internal static class HttpLimits
{
    /// <summary>Connections without an admitted request. A further one closes the oldest, so that probes still get in.</summary>
    public const int StrangersMax = 512;

    /// <summary>Such connections from one address or IPv6 network. A further one closes the oldest of that address.</summary>
    public const int StrangersPerAddressMax = 128;

    /// <summary>Admitted requests in progress. One account can have three quarters. Further ones get status 429.</summary>
    public const int RequestsMax = 128;

    /// <summary>Bytes of messages or values after which a list ends, because they are read whole, every second.</summary>
    public const int ValuesBytesMax = 2 << 20;

    /// <summary>Event streams. Each one asks the cluster once a second. Further ones get status 429.</summary>
    public const int StreamsMax = 32;

    /// <summary>Bytes of a request's body, and of the unread input of a connection. Requests contain only names and numbers.</summary>
    public const int RequestBytesMax = 64 * 1024;

    /// <summary>Rows of a list. A person reads no more, and the commands print everything.</summary>
    public const int RowsMax = 200;

    /// <summary>Bytes that are shown of a message or a value, so that a list stays below a megabyte.</summary>
    public const int PreviewBytesMax = 256;

    /// <summary>Log lines in memory. Beyond it, the oldest are dropped before their hour is over.</summary>
    public const int LogLinesMax = 2_000;

    /// <summary>Characters that are kept of a log line, so that all lines take 4 MB at most.</summary>
    public const int LogLineCharsMax = 1_000;

    /// <summary>The time for the headers of a request. A slower client is disconnected.</summary>
    public static readonly TimeSpan HeadersTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The time that a connection can be idle. It is longer than the usual interval of scrapes.</summary>
    public static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(40);

    /// <summary>The time for a read. It outlasts an election, and then the page says what is wrong.</summary>
    public static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The time for any other request, as for commands. After it, the outcome is unknown.</summary>
    public static readonly TimeSpan ActionTimeout = TimeSpan.FromSeconds(15);

    /// <summary>The life of an event stream. The client then connects again, so that its token is checked again.</summary>
    public static readonly TimeSpan StreamTimeMax = TimeSpan.FromHours(1);
}
