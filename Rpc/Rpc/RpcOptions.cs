using System.Diagnostics;
using Wetware.Rpc.Flow;

namespace Wetware.Rpc;

/// <summary>How a connection behaves.</summary>
public sealed record RpcOptions
{
    /// <summary>The defaults.</summary>
    public static RpcOptions Default { get; } = new();

    /// <summary>The defaults with the lowest latency: code after an await runs on the receiving thread, and must not block.</summary>
    public static RpcOptions Inline { get; } = new() { RunContinuationsAsynchronously = false };

    /// <summary>
    /// The first object that this side offers to the peer (its bootstrap capability); null for none. The connection adds its own reference,
    /// so you must still dispose yours.
    /// </summary>
    public Capability? Bootstrap { get; init; }

    /// <summary>
    /// Bytes of the largest incoming frame. A larger one ends the connection. To exchange larger frames than the default, raise it on both
    /// sides.
    /// </summary>
    public int FrameBytesMax { get; init; } = Limits.FrameBytesMax;

    /// <summary>
    /// The maximum bytes of the peer's calls in progress. Above this limit, the peer's further calls wait, unless the running ones make no
    /// room for half a second. A value above the default also lets this side's streams have as much in flight, so raise it on both sides.
    /// </summary>
    public long InboundCallBytesMax { get; init; } = Limits.InboundCallBytesMax;

    /// <summary>
    /// The maximum bytes of the peer's calls that wait to start, because <c>InboundCallBytesMax</c> or <c>SendQueueBytesMax</c> is
    /// exceeded. Above this limit, the peer's further calls fail as overloaded.
    /// </summary>
    public long WaitingCallBytesMax { get; init; } = Limits.WaitingCallBytesMax;

    /// <summary>
    /// The maximum number of bytes that wait to be sent. Above this limit, new calls of this side fail as overloaded, and calls of the peer
    /// wait. At twice this size, the connection ends.
    /// </summary>
    public long SendQueueBytesMax { get; init; } = Limits.SendQueueBytesMax;

    /// <summary>The maximum number of outgoing calls that the peer has not answered. Further calls fail as overloaded.</summary>
    public int OutstandingCallsMax { get; init; } = Limits.OutstandingCallsMax;

    /// <summary>
    /// The maximum number of the peer's open calls. A call is open until the peer releases it with a Finish message, unless the answer said
    /// that no Finish is needed. One more call ends the connection.
    /// </summary>
    public int PeerCallsMax { get; init; } = Limits.PeerCallsMax;

    /// <summary>
    /// The maximum bytes of results that this side keeps because the peer has not sent Finish for its calls. Above this limit, the peer's
    /// further calls fail as overloaded.
    /// </summary>
    public long HeldResultBytesMax { get; init; } = Limits.HeldResultBytesMax;

    /// <summary>
    /// The maximum total bytes of results that local handlers may be building for the peer's calls, not counting the first segment of each
    /// result. A handler that exceeds it fails, and its caller receives "overloaded".
    /// </summary>
    public long BuildingResultBytesMax { get; init; } = Limits.BuildingResultBytesMax;

    /// <summary>
    /// The maximum number of this side's capabilities that the peer may hold. Calls of either side that would give it more fail as
    /// overloaded.
    /// </summary>
    public int ExportsMax { get; init; } = Limits.ExportsMax;

    /// <summary>
    /// Limits the total memory that the peer can make this side hold. Each connection needs its own instance. Null for a quota of
    /// 1 GiB.
    /// </summary>
    public MemoryQuota? Memory { get; init; }

    /// <summary>Throttles a peer whose calls fail or pile up. An instance belongs to one connection. Null for no limit.</summary>
    internal CallPace? Pace { get; init; }

    /// <summary>
    /// Whether code that continues after awaiting an answer, or after awaiting a streaming call, runs on the thread pool. If false, it runs
    /// on the receiving thread, which saves a thread switch per call. While it runs there, that thread receives nothing: the code must not
    /// loop or block. If it blocks for another answer, it may never continue.
    /// </summary>
    public bool RunContinuationsAsynchronously { get; init; } = true;

    /// <summary>
    /// A socket gets its own receiving thread while the process has fewer such threads than this. Otherwise the socket shares a thread with
    /// others. A thread of its own saves a system call for each message, and keeps a slow handler from delaying other connections. The
    /// threads of a Wetware node or client do not count, because each node or client has its own set of threads.
    /// </summary>
    public int ReceiveThreadsMax { get; init; } = Limits.ReceiveThreadsMax;

    /// <summary>
    /// How long the peer may send nothing while this side waits for it: for an answer, or for calls to an object that it has passed as a
    /// parameter. After this time, the connection ends, and its calls and streams fail as disconnected. A call or a subscription may be
    /// idle for longer, because the connection pings the peer meanwhile. Null for no limit. Set it on both sides: a side that has it also
    /// sends keep-alives while a long message arrives.
    /// </summary>
    public TimeSpan? SilenceMax { get; init; } = TimeSpan.FromSeconds(Limits.SilenceSecondsMax);

    /// <summary>Creates the flow controller for each object that receives streaming calls.</summary>
    internal Func<IFlowController> FlowControl { get; init; } = static () => new BbrWindow();

    /// <summary>
    /// Whether callers receive the message and the stack trace of any exception that a handler throws. Those can contain secrets.
    /// </summary>
    public bool SendTraces { get; init; }

    /// <summary>
    /// Logs an exception of a handler that is not meant for its caller, with the id that the caller gets in its place. It must not
    /// block. Null writes to standard error, or in a host to its log.
    /// </summary>
    public Action<string, Exception>? OnError { get; init; }

    /// <summary>Whether a handler's "disconnected" reaches the caller as it is. A node's handlers tell a client so to connect again.</summary>
    internal bool RelaysDisconnects { get; init; }

    /// <inheritdoc cref="Limits.StallMilliseconds"/>
    internal TimeSpan StallMax { get; init; } = TimeSpan.FromMilliseconds(Limits.StallMilliseconds);

    /// <summary>
    /// The parent tracing activity for calls of the peer that carry no trace context; null if such calls start new traces. For a peer
    /// without tracing, such as a sandboxed program.
    /// </summary>
    public Activity? Origin { get; init; }

    /// <summary>Checks that the values are in range.</summary>
    /// <exception cref="InvalidOperationException">A value is out of range.</exception>
    public RpcOptions Validated()
    {
        var fits =
            FrameBytesMax >= 1024
            && InboundCallBytesMax > 0
            && WaitingCallBytesMax >= 0
            && SendQueueBytesMax > 0
            && OutstandingCallsMax > 0
            && PeerCallsMax > 0
            && HeldResultBytesMax > 0
            && BuildingResultBytesMax > 0
            && ExportsMax > 0
            && ReceiveThreadsMax >= 0
            && SilenceMax is not { Ticks: <= 0 }
            && FlowControl is not null;
        return fits ? this : throw new InvalidOperationException("an RPC option is out of range: " + this);
    }
}
