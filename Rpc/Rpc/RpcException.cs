using Wetware.Capnp;
using Wetware.Core;

namespace Wetware.Rpc;

/// <summary>
/// A call failed, on this side or the other. The type, reason, limit, message and remote stack trace reach the caller, even across several
/// connections. If a server throws a <see cref="WetwareException"/>, its callers receive the same <see cref="WetwareException.Reason"/>.
/// Of any other exception, a peer learns only an id; see <see cref="RpcOptions.OnError"/>.
/// </summary>
public sealed class RpcException : WetwareException
{
    /// <summary>Creates an exception of <see cref="RpcErrorType.Failed"/>.</summary>
    /// <param name="message">One sentence for people. It is sent to the caller.</param>
    public RpcException(string message)
        : this(RpcErrorType.Failed, message) { }

    /// <summary>Creates an exception.</summary>
    /// <param name="type">How the caller should react.</param>
    /// <param name="message">One sentence for people. It is sent to the caller.</param>
    /// <param name="remoteTrace">The stack trace of the other side, if it sent one.</param>
    /// <param name="inner">The cause on this side. If it has caused a disconnection, peers get an id in place of the message.</param>
    public RpcException(RpcErrorType type, string message, string? remoteTrace = null, Exception? inner = null)
        : this(type, ReasonOf(type), null, message, remoteTrace, inner)
    {
        if (type == RpcErrorType.Disconnected && inner is not null)
        {
            Private = new(inner);
        }
    }

    private RpcException(
        RpcErrorType type,
        FailureReason reason,
        ExceededLimit? limit,
        string message,
        string? remoteTrace,
        Exception? inner
    )
        : base(reason, message, inner)
    {
        Type = type;
        Limit = limit;
        RemoteTrace = remoteTrace;
    }

    /// <summary>How the caller should react, in terms of Cap'n Proto's protocol.</summary>
    public RpcErrorType Type { get; }

    /// <summary>The stack trace of the other side, if it sent one.</summary>
    public string? RemoteTrace { get; }

    /// <summary>Whether a cluster's client has passed it on from one of its own calls. The client sets it.</summary>
    internal bool IsOfCluster { get; set; }

    /// <summary>Set if the message is not meant for peers. All copies share it.</summary>
    internal PrivateError? Private { get; set; }

    /// <summary>The name of the error type in spans and metrics.</summary>
    internal string TypeName =>
        Type switch
        {
            RpcErrorType.Overloaded => "overloaded",
            RpcErrorType.Disconnected => "disconnected",
            RpcErrorType.Unimplemented => "unimplemented",
            _ => "failed",
        };

    /// <summary>The text that is sent: the message, preceded by the reason if the type does not imply it.</summary>
    internal string WireText => Limit is null && Reason == ReasonOf(Type) ? Message : FailureText.Write(Reason, Limit, Message);

    /// <summary>
    /// The token that canceled this call, or that canceled an earlier call whose future results this call was made on. The token is not
    /// sent to peers.
    /// </summary>
    private CancellationToken Canceler { get; init; }

    /// <summary>Converts an exception of a handler to the one that the caller receives.</summary>
    /// <param name="error">Any exception.</param>
    /// <returns><paramref name="error"/> itself if it is an <see cref="RpcException"/>.</returns>
    public static RpcException From(Exception error)
    {
        ArgumentNullException.ThrowIfNull(error);
        return error switch
        {
            RpcException already => already,
            WetwareException failure => new RpcException(TypeOf(failure.Reason), failure.Reason, failure.Limit, error.Message, null, error),
            BuildBudgetException => new RpcException(RpcErrorType.Overloaded, error.Message, null, error),
            DecodeException => new RpcException(RpcErrorType.Failed, error.Message, null, error),
            NotSupportedException => OfPrivate(RpcErrorType.Unimplemented, error),
            OperationCanceledException => new RpcException(RpcErrorType.Failed, "the call was canceled", null, error),
            _ => OfPrivate(RpcErrorType.Failed, error),
        };
    }

    /// <summary>Wraps an exception whose message only callers in this process get.</summary>
    internal static RpcException OfPrivate(RpcErrorType type, Exception error) =>
        new(type, error.Message, null, error) { Private = new(error) };

    /// <summary>Creates the exception for an error that a peer sent.</summary>
    internal static RpcException FromWire(RpcErrorType type, string text, string? trace) =>
        FailureText.TryRead(text, out var reason, out var limit, out var message)
            ? new RpcException(type, reason, limit, message, trace, null)
            : new RpcException(type, text, trace);

    /// <summary>A copy with the stack trace of this side, unless the exception has a remote one or was never thrown.</summary>
    internal RpcException WithTrace() =>
        RemoteTrace is null && (InnerException ?? this).StackTrace is { } stack
            ? new RpcException(Type, Reason, Limit, Message, stack, InnerException) { Private = Private }
            : this;

    /// <summary>
    /// A copy without the inner exception and stack trace, which take several KB. The copy is stored until the peer sends its Finish
    /// message for the call, which may never happen.
    /// </summary>
    internal RpcException WithoutCause() => new(Type, Reason, Limit, Message, RemoteTrace, null) { Private = Private };

    /// <summary>
    /// A copy for one of many tasks that fail with this error. Each await of a failed task adds to the stack trace of its exception, so a
    /// shared one would grow without a bound.
    /// </summary>
    internal RpcException Copy() => CanceledBy(Canceler);

    /// <summary>A copy for a call that a token has canceled. Calls to capabilities in that call's results get the same error.</summary>
    internal RpcException CanceledBy(CancellationToken token) =>
        new(Type, Reason, Limit, Message, RemoteTrace, InnerException) { Canceler = token, Private = Private };

    /// <summary>
    /// The exception to throw to a caller: an <c>OperationCanceledException</c> if a token canceled the call, otherwise this one. The
    /// caller's <c>token</c> may not be signaled yet, because a linked token can be signaled after its source has canceled the call.
    /// </summary>
    internal Exception ForCaller(bool isCanceled, CancellationToken token) =>
        isCanceled && token.IsCancellationRequested ? new OperationCanceledException(Message, this, token)
        : token.CanBeCanceled && Canceler.CanBeCanceled
            ? new OperationCanceledException(Message, this, token.IsCancellationRequested ? token : Canceler)
        : this;

    internal static RpcException Canceled() => new("the call was canceled");

    internal static RpcException Disconnected(string message) => new(RpcErrorType.Disconnected, message);

    internal static RpcException Unimplemented(ulong interfaceId, ushort methodId) =>
        new(RpcErrorType.Unimplemented, $"method {methodId} of interface @0x{interfaceId:x} is not implemented");

    private static FailureReason ReasonOf(RpcErrorType type) =>
        type switch
        {
            RpcErrorType.Overloaded => FailureReason.Exhausted,
            RpcErrorType.Disconnected => FailureReason.Unavailable,
            RpcErrorType.Unimplemented => FailureReason.Unsupported,
            _ => FailureReason.Failed,
        };

    /// <summary>
    /// Maps a failure reason to a Cap'n Proto error type. Callers that know only these types retry after "overloaded" and reconnect after
    /// "disconnected".
    /// </summary>
    private static RpcErrorType TypeOf(FailureReason reason) =>
        reason switch
        {
            FailureReason.Exhausted or FailureReason.Unavailable or FailureReason.TimedOut => RpcErrorType.Overloaded,
            FailureReason.Unsupported => RpcErrorType.Unimplemented,
            _ => RpcErrorType.Failed,
        };
}
