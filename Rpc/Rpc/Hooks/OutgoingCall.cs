using System.Diagnostics;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Rpc.Flow;
using Wetware.Rpc.Tracing;

namespace Wetware.Rpc.Hooks;

/// <summary>
/// A call as its caller sees it: first a request, then an answer, whose capabilities can be called before it arrives. Pooled. It has two
/// owners: the user's handle, and the hook (the target of a capability reference) or connection that delivers it. It returns to the pool
/// when both have released it. <see cref="Version"/> distinguishes a stale handle from a valid one. Once sent over a connection, a call is
/// a question: an entry of that connection's question table.
/// </summary>
internal sealed class OutgoingCall : CallContext
{
    private static readonly GuardedCancellation<OutgoingCall> s_abort = new(Guard.Unowned, static call =>
        call.ConnectionGuard.Run(static one => one.AbortRegistered(), call)
    );
    private static readonly ObjectPool<OutgoingCall> s_pool = new(Limits.PooledObjectsMax);

    private ClientHook? _destination;
    private CallContext? _outer;
    private StreamGate? _stream;
    private FlowStamp _stamp;
    private Continuations _continuations;
    private RpcMessage? _response;
    private RpcException? _error;
    private ILink? _link;
    private CancellationTokenRegistration _abort;
    private CancellationToken _token;
    private uint _abortVersion;
    private int _owners;
    private bool _hasOutcome;
    private bool _settled;
    private bool _continuesElsewhere;

    private Guard ConnectionGuard => _link?.Guard ?? Guard.Unowned;

    /// <summary>The id of the question. Valid only while the question is in the connection's table.</summary>
    public uint QuestionId { get; set; }

    /// <summary>Whether the call has its results or its error.</summary>
    public bool IsSettled => Volatile.Read(ref _settled);

    /// <summary>
    /// Whether this tail call went back to the peer that made the original call. That peer keeps the results for itself, so that this side
    /// does not learn the outcome. Guarded by the connection's lock.
    /// </summary>
    public bool IsAnsweredElsewhere { get; set; }

    /// <summary>The last promise that the call was delivered to. The call may still wait there.</summary>
    public PromiseHook? Promise { get; set; }

    /// <summary>The stack trace of the code that sent the call; null unless <see cref="LeakDetector"/> records it.</summary>
    public StackTrace? Origin { get; set; }

    /// <summary>Whether this is a tail call, whose outcome becomes that of another call.</summary>
    public bool IsTail => _outer is not null;

    /// <summary>The largest size in bytes that the request can have on the wire.</summary>
    public long SentBytesMax => Params!.SentBytesMax + (Trace is null ? 0 : Wire.TraceBytesMax);

    /// <summary>Starts a request.</summary>
    public static OutgoingCall Rent(ClientHook destination, ulong interfaceId, ushort methodId)
    {
        var call = Rent(owners: 1);
        call.InterfaceId = interfaceId;
        call.MethodId = methodId;
        call._destination = destination.AddReference();
        return call;
    }

    /// <summary>Creates a question that is not a call, such as the request for the peer's bootstrap capability.</summary>
    public static OutgoingCall RentBare() => Rent(owners: 2);

    private static OutgoingCall Rent(int owners)
    {
        var call = s_pool.TryRent() ?? new OutgoingCall();
        Invariant.Check(call._owners == 0);
        call._owners = owners;
        return call;
    }

    /// <summary>Makes the request part of the trace of <c>outer</c>, the call that it forwards.</summary>
    public void Continue(CallContext outer) => Trace = outer.TraceOfCalls;

    /// <summary>
    /// Like <see cref="Continue"/>, for a forwarded call, which has no handler on this side. The current activity is ignored, because it
    /// does not belong to the original caller.
    /// </summary>
    public void ContinueForwarded(CallContext outer)
    {
        Continue(outer);
        if (Instruments.WatchesClients)
        {
            Span = CallSpan.OfClient(null, Trace);
        }
    }

    /// <summary>Starts the call's tracing span. Called before the request is sent over a connection.</summary>
    public void Leaves(CallSpan span, PeerAddress? peer)
    {
        span.Begin(MethodNames.Find(InterfaceId, MethodId), InterfaceId, MethodId, peer);
        Trace = span.Context;
    }

    /// <summary>Sends the request.</summary>
    public void Send()
    {
        if (Instruments.WatchesClients)
        {
            Span ??= CallSpan.OfClient(Activity.Current, Trace);
        }

        Interlocked.Increment(ref _owners);
        Invariant.Check(_destination is not null && Params is not null);
        var destination = _destination;
        _destination = null;
        destination.Deliver(this);
        destination.Release();
    }

    /// <summary>Sends the request as the tail call of <paramref name="outer"/>.</summary>
    public void SendFor(CallContext outer)
    {
        _outer = outer;
        Trace ??= outer.TraceOfCalls;
        outer.BindTail(this);
        Send();
    }

    /// <summary>
    /// Links the request as the tail call of <paramref name="outer"/> without delivering it. The connection then sends the request
    /// directly.
    /// </summary>
    public void PrepareFor(CallContext outer)
    {
        _outer = outer;
        outer.BindTail(this);
        Interlocked.Increment(ref _owners);
        var destination = _destination!;
        _destination = null;
        destination.Release();
    }

    /// <summary>Sends the request as part of a stream.</summary>
    public void SendStreaming(StreamGate stream, in FlowStamp stamp)
    {
        _stream = stream;
        _stamp = stamp;
        Send();
    }

    /// <summary>The target of the request. Streaming calls use this target's flow-control window.</summary>
    public ClientHook Destination => _destination!;

    /// <summary>
    /// Cancels the call when the token is canceled before the answer. The registration is removed when the answer arrives, so the token
    /// does not keep the call alive.
    /// </summary>
    public void CancelWith(CancellationToken token)
    {
        (_token, _abortVersion) = (token, Version);
        var abort = s_abort.Register(this, token);
        lock (Gate)
        {
            _abort = _hasOutcome && abort.Unregister() ? default : abort;
        }
    }

    private void AbortRegistered()
    {
        if (Promise?.TryCancel(this) != true)
        {
            Abort(_abortVersion);
        }
    }

    /// <summary>Called when the call has become a question. Runs under the connection's lock.</summary>
    public void BindTo(ILink link, uint questionId)
    {
        lock (Gate)
        {
            Invariant.Check(_link is null && !_hasOutcome);
            _link = link;
            _continuesElsewhere = link.ContinuesElsewhere;
            QuestionId = questionId;
        }
    }

    internal override void Complete()
    {
        var results = ResultsMessage ?? RpcMessage.NewReturn();
        ResultsMessage = null;
        Settle(results, null);
    }

    internal override void Fail(RpcException error) => Settle(null, error);

    internal override void CompleteWith(RpcMessage results) => Settle(results, null);

    /// <summary>Registers a continuation, or runs it at once if the answer has arrived or was disposed. Never throws.</summary>
    public void OnSettled(Action continuation, uint version)
    {
        Action? before;
        do
        {
            before = _continuations.Waiting;
            if (Version != version || Continuations.IsTaken(before))
            {
                continuation();
                return;
            }
        } while (!_continuations.TryAdd(continuation, before));
    }

    /// <summary>The results. Throws the error if the call failed.</summary>
    public RpcMessage GetResult() =>
        !IsSettled ? throw new InvalidOperationException("the answer has not arrived yet; await it first")
        : _error is null ? _response!
        : throw _error.ForCaller(IsCanceled, _token);

    /// <summary>Releases the call for the user. Cancels it if it is in progress.</summary>
    public void Dispose(uint version)
    {
        if (version != Version)
        {
            return;
        }

        Action? waiting = null;
        if (_destination is { } unsent)
        {
            _destination = null;
            unsent.Release();
        }
        else if (!IsSettled && Abandon(version))
        {
            // The connection will not use this call again, so its reference is dropped here too.
            Span?.End("canceled", "the answer was disposed", isCanceled: true);
            waiting = _continuations.Take();
            DropOwner();
        }

        lock (Gate)
        {
            Version++;
        }

        DropOwner();
        // Resume any code that still awaits the answer. It will find the answer disposed.
        Continuations.Run(waiting, isElsewhere: true);
    }

    private protected override ClientHook? SettledAt(PipelinePath path) =>
        !_hasOutcome ? null
        : _error is null ? _response!.GetHook(path)
        : new BrokenHook(_error);

    private protected override ClientHook? RouteTo(PipelinePath path)
    {
        ILink? link;
        uint version;
        lock (Gate)
        {
            link = _link;
            version = Version;
        }

        return link?.Pipeline(this, version, path);
    }

    /// <summary>
    /// Cancels the call. A call that was sent to a peer ends at once. A call to a local object ends when its handler returns.
    /// </summary>
    public void Abort(uint version)
    {
        if (Abandon(version))
        {
            Settle(null, RpcException.Canceled());
        }
    }

    // The code that aborts a call need not own it. The version ensures that it does not abort a later use of the object.
    private bool Abandon(uint version)
    {
        ILink? link;
        lock (Gate)
        {
            if (Version != version || _hasOutcome)
            {
                return false;
            }

            // Dispose changes the version before it drops the user's reference. The version still matches, so the object is alive and the
            // owner that is added here keeps it alive.
            Interlocked.Increment(ref _owners);
            link = _link;
        }

        Cancel();
        var isOurs = link is not null && link.Abandon(this, version);
        DropOwner();
        return isOurs;
    }

    // Forward the pipelined calls before the caller sees the results, so that the caller's later calls cannot overtake them.
    private void Settle(RpcMessage? response, RpcException? error)
    {
        error = error is not null && IsCanceled && _token.IsCancellationRequested ? error.CanceledBy(_token) : error;
        response?.Attribute(Origin);
        Pipelined.Entry[] waiting = [];
        lock (Gate)
        {
            Invariant.Check(!_hasOutcome);
            _abort.Unregister();
            _response = response;
            _error = error;
            _link = null;
            _hasOutcome = true;
            if (PipelinedCount > 0)
            {
                waiting = PipelinedSoFar();
            }
        }

        Span?.End(IsAnsweredElsewhere ? null : error?.TypeName, error?.Message, IsCanceled);
        SettleAll(waiting, response, error);
        Volatile.Write(ref _settled, true);
        Announce(response, error);
        DropOwner();
    }

    private void Announce(RpcMessage? response, RpcException? error)
    {
        if (_stream is { } stream)
        {
            stream.Returned(in _stamp, error, _continuesElsewhere);
            Dispose(Version);
        }
        else if (_outer is { } outer)
        {
            // The outer call takes ownership of the results, and pipelined calls find them there. The new version invalidates all handles
            // to this call.
            uint version;
            lock (Gate)
            {
                _response = null;
                version = ++Version;
            }

            if (!Nesting.TryEnter())
            {
                PassOnElsewhere(outer, response, error, version);
                return;
            }

            try
            {
                PassOn(outer, response, error, version);
            }
            finally
            {
                Nesting.Leave();
            }
        }
        else
        {
            // Read the field first, because a continuation may dispose this object and so return it to the pool.
            var isElsewhere = _continuesElsewhere;
            Continuations.Run(_continuations.Take(), isElsewhere);
        }
    }

    // A separate method, because a lambda in the caller would allocate its closure for every call.
    private void PassOnElsewhere(CallContext outer, RpcMessage? response, RpcException? error, uint version) =>
        ((outer as IncomingCall)?.Link?.Guard ?? ConnectionGuard).Queue(call => call.PassOn(outer, response, error, version), this);

    /// <summary>Ends this tail call, and passes its outcome to <paramref name="outer"/>.</summary>
    private void PassOn(CallContext outer, RpcMessage? response, RpcException? error, uint version)
    {
        (outer as OutgoingCall)?._continuesElsewhere |= _continuesElsewhere;
        outer.TailSettled(response, error);
        Dispose(version);
    }

    private void DropOwner()
    {
        var left = Interlocked.Decrement(ref _owners);
        Invariant.Check(left >= 0);
        if (left == 0)
        {
            Recycle();
        }
    }

    private void Recycle()
    {
        _abort.Dispose();
        (_abort, _token, Promise, Origin) = (default, default, null, null);
        _outer = null;
        _stream = null;
        _continuations = default;
        _link = null;
        _error = null;
        _hasOutcome = false;
        _settled = false;
        _continuesElsewhere = false;
        IsAnsweredElsewhere = false;
        _response?.Release();
        _response = null;
        Reset();
        s_pool.Return(this);
    }
}
