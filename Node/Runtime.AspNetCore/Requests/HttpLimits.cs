namespace Wetware.AspNetCore.Requests;

/// <summary>The limits of the dashboard and the API.</summary>
internal static class HttpLimits
{
    /// <summary>
    /// The maximum number of dashboard requests in progress. One account can have three quarters of them. Further ones get status 429.
    /// </summary>
    public const int RequestsMax = 128;

    /// <summary>A list of messages or values ends once it has this many bytes. The dashboard reads them in full, every second.</summary>
    public const int ValuesBytesMax = 2 << 20;

    /// <summary>
    /// The maximum number of the dashboard's event streams. Each queries the cluster once a second. Further streams get status 429.
    /// </summary>
    public const int StreamsMax = 32;

    /// <summary>The maximum size in bytes of a dashboard request's body, such as a policy for a dry run.</summary>
    public const int RequestBytesMax = 64 * 1024;

    /// <summary>The maximum number of rows in a list of the dashboard. The <c>ww</c> commands print complete lists.</summary>
    public const int RowsMax = 200;

    /// <summary>The maximum number of bytes that are shown of a message or a value, so that a list stays below a megabyte.</summary>
    public const int PreviewBytesMax = 256;

    /// <summary>
    /// The maximum number of log lines in memory. Lines are normally kept for an hour; beyond this limit, the oldest are dropped earlier.
    /// </summary>
    public const int LogLinesMax = 2_000;

    /// <summary>The maximum number of characters that are kept of a log line, so that all lines take 4 MB at most.</summary>
    public const int LogLineCharsMax = 1_000;

    /// <summary>
    /// The maximum number of API requests in progress. Requests that wait for messages or locks have a separate quota of the same size.
    /// Further requests get status 429.
    /// </summary>
    public const int CallsMax = 1_024;

    /// <summary>
    /// The maximum number of the API's event streams. Each can hold a page of keys in memory. Further streams get status 429.
    /// </summary>
    public const int WatchesMax = 256;

    /// <summary>
    /// The maximum size of a JSON body in bytes: enough for the largest message in base64, with its options. A larger body gets status 413.
    /// </summary>
    public const int JsonBytesMax = 12 << 20;

    /// <summary>
    /// The maximum number of tokens (names, values and brackets) in a JSON body. A parsed token takes more memory than its text. A body
    /// with more gets status 413.
    /// </summary>
    public const int JsonTokensMax = 256 << 10;

    /// <summary>
    /// The maximum total bytes of all bodies that the API is receiving or sending, at a usual memory budget. The limit follows
    /// the budget. Further requests get status 429.
    /// </summary>
    public const int BodiesBytesMax = 64 << 20;

    /// <summary>A body or a page of up to this many bytes costs about as much as its connection, so it waits for no other.</summary>
    public const int SmallBytesMax = 16 << 10;

    /// <summary>
    /// The maximum total length in characters of the cached tokens whose signatures were already verified. Beyond it, the least recently
    /// used are forgotten.
    /// </summary>
    public const int TokenCharsMax = 1 << 20;

    /// <summary>
    /// The most queue handles that are cached for an account, and the most state machine handles. Beyond it, the least recently used are
    /// looked up again.
    /// </summary>
    public const int HandlesMax = 1_024;

    /// <summary>
    /// The time for the whole body of an API request to arrive, and separately for its whole response to be sent. A slower client is
    /// disconnected.
    /// </summary>
    public static readonly TimeSpan TransferTimeout = TimeSpan.FromSeconds(60);

    /// <summary>The longest wait for a message or a lock. Proxies tend to end longer requests.</summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(60);

    /// <summary>
    /// The timeout of a read by the dashboard, and of the quorum check of an API stream. It is longer than a leader election. When it
    /// expires, the error says what is wrong.
    /// </summary>
    public static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The timeout of the dashboard's actions, and of all API requests except streams. A request's <c>wait</c> is added to it. After a
    /// timeout, a write may or may not have taken effect.
    /// </summary>
    public static readonly TimeSpan ActionTimeout = TimeSpan.FromSeconds(15);

    /// <summary>
    /// How long the API retries without a quorum. It is shorter than <see cref="ActionTimeout"/>, so that the client gets the real error
    /// instead of a timeout.
    /// </summary>
    public static readonly TimeSpan OutageMax = TimeSpan.FromSeconds(13);

    /// <summary>The maximum duration of an event stream. The client then connects again, so that its token is checked again.</summary>
    public static readonly TimeSpan StreamTimeMax = TimeSpan.FromHours(1);

    /// <summary>Explains a timeout.</summary>
    public static string Late(TimeSpan timeout) =>
        $"the node did not answer within {timeout.TotalSeconds:0.###} s; it cannot without a majority of its voters (see 'ww status'), "
        + "or of the placement group that was asked (see 'ww group ls')";
}
