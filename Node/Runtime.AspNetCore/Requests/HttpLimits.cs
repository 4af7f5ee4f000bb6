namespace Wetware.AspNetCore.Requests;

/// <summary>The limits of the dashboard and the API.</summary>
internal static class HttpLimits
{
    /// <summary>
    /// The most dashboard requests in progress. One account can have three quarters of them. Further ones get status 429.
    /// </summary>
    public const int RequestsMax = 128;

    /// <summary>Bytes of messages or values after which a list ends, because they are read whole, every second.</summary>
    public const int ValuesBytesMax = 2 << 20;

    /// <summary>Event streams. Each one asks the cluster once a second. Further ones get status 429.</summary>
    public const int StreamsMax = 32;

    /// <summary>Bytes of a request's body for the dashboard, which contains only names and numbers.</summary>
    public const int RequestBytesMax = 64 * 1024;

    /// <summary>Rows of a list. A person reads no more, and the commands print everything.</summary>
    public const int RowsMax = 200;

    /// <summary>Bytes that are shown of a message or a value, so that a list stays below a megabyte.</summary>
    public const int PreviewBytesMax = 256;

    /// <summary>Log lines in memory. Beyond it, the oldest are dropped before their hour is over.</summary>
    public const int LogLinesMax = 2_000;

    /// <summary>Characters that are kept of a log line, so that all lines take 4 MB at most.</summary>
    public const int LogLineCharsMax = 1_000;

    /// <summary>
    /// Requests of the API in progress. The same number of further requests can wait for messages or locks. Further ones get status 429.
    /// </summary>
    public const int CallsMax = 1_024;

    /// <summary>Streams of the API. Each can hold a page of keys. Further ones get status 429.</summary>
    public const int WatchesMax = 256;

    /// <summary>Bytes of a JSON body: the largest message in base64, with its options. A larger one gets status 413.</summary>
    public const int JsonBytesMax = 12 << 20;

    /// <summary>Names, values and brackets in a JSON body, because each takes more memory than text. More get status 413.</summary>
    public const int JsonTokensMax = 256 << 10;

    /// <summary>Bytes of all bodies that the API is receiving or sending. Further requests get status 429.</summary>
    public const int BodiesBytesMax = 64 << 20;

    /// <summary>
    /// The total characters of the cached tokens whose signatures were already verified. Beyond it, the least recently used are forgotten.
    /// </summary>
    public const int TokenCharsMax = 1 << 20;

    /// <summary>
    /// The most queue handles that are cached for an account, and the most state machine handles. Beyond it, the least recently used are
    /// looked up again.
    /// </summary>
    public const int HandlesMax = 1_024;

    /// <summary>The time for a body to arrive, or for a part of a response to leave. A slower client is disconnected.</summary>
    public static readonly TimeSpan TransferTimeout = TimeSpan.FromSeconds(60);

    /// <summary>The longest wait for a message or a lock. Proxies tend to end longer requests.</summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(60);

    /// <summary>The time for a read. It outlasts an election, and then the page says what is wrong.</summary>
    public static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The time for any other request, as for commands. After it, the outcome is unknown.</summary>
    public static readonly TimeSpan ActionTimeout = TimeSpan.FromSeconds(15);

    /// <summary>How long the API retries without a quorum. It ends before <see cref="ActionTimeout"/>, so that the reason is known.</summary>
    public static readonly TimeSpan OutageMax = TimeSpan.FromSeconds(13);

    /// <summary>The life of an event stream. The client then connects again, so that its token is checked again.</summary>
    public static readonly TimeSpan StreamTimeMax = TimeSpan.FromHours(1);

    /// <summary>Explains a timeout.</summary>
    public static string Late(TimeSpan timeout) =>
        $"the node did not answer within {timeout.TotalSeconds:0.###} s; it cannot without a majority of its voters (see 'ww status'), "
        + "or of the placement group that was asked (see 'ww group ls')";
}
