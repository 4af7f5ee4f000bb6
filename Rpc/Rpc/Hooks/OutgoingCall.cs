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
/// <remarks>
/// The outcome (the results or the error) goes to one receiver: the stream of a streaming call, the outer call of a tail call, or else the
/// code that awaits the answer. The first two have no user who would dispose the answer, so the call disposes itself.
/// Invariants:
/// 1. A call gets at most one outcome, and only after it was sent. A question whose answer is disposed first gets none.
/// 2. The code that settles the call owns it until it has announced the outcome. So a call never returns to the pool halfway through.
/// 3. The version changes under <c>Gate</c> before the user's ownership ends. So code that finds its version under that lock knows that the
///    object still serves the same call.
/// When both locks are taken, the connection's comes before <c>Gate</c>. <see cref="Recycle"/> needs neither, because no owner is left.
/// </remarks>
internal sealed class OutgoingCall : CallContext
{
    private static readonly GuardedCancellation<OutgoingCall> s_abort = new(Guard.Unowned, static call =>
        call.ConnectionGuard.Run(static one => one.AbortRegistered(), call)
    );
    private static readonly ObjectPool<OutgoingCall> s_pool = new(Limits.PooledObjectsMax);

    // The next four fields need no lock. The sender writes them before it delivers the call.

    /// <summary>The target of the request, to which the call holds a reference. Null once the request is sent or disposed.</summary>
    private ClientHook? _destination;

    /// <summary>The call that takes over the outcome; null unless this is a tail call.</summary>
    private CallContext? _outer;

    /// <summary>The flow-control window that receives the outcome; null unless this is a streaming call.</summary>
    private StreamGate? _stream;

    /// <summary>The state of that window when the call was sent. Valid only for a streaming call.</summary>
    private FlowStamp _stamp;

    /// <summary>The code that awaits the answer. It synchronizes itself.</summary>
    private Continuations _continuations;

    /// <summary>It leaves <c>Pending</c> under <c>Gate</c>. The step to <c>Settled</c> and <see cref="IsSettled"/> take no lock.</summary>
    private volatile Stage _stage;

    // The outcome. Written under Gate, and readable without it once the call is settled. Both are null while the call is pending, and
    // after a tail call has given its results to the outer call.
    private RpcMessage? _response;
    private RpcException? _error;

    /// <summary>
    /// The connection on which the call is a question. Written under <c>Gate</c>. Invariant: null once the call has an outcome.
    /// </summary>
    private ILink? _link;

    /// <summary>
    /// Whether the code that waits for the outcome continues on the thread pool, not on the thread that settles the call. It is an option
    /// of the connection. Written before the outcome exists: by <see cref="BindTo"/>, or by this call's tail call.
    /// </summary>
    private bool _continuesElsewhere;

    // The caller's token, and the version of the call that it cancels. The sender writes both without a lock before it registers.
    private CancellationToken _token;
    private uint _abortVersion;

    /// <summary>The registration with the caller's token. Guarded by <c>Gate</c>.</summary>
    private CancellationTokenRegistration _abort;

    /// <summary>
    /// Counts the user's handle, the deliverer, and each thread that is in <see cref="Abandon"/>. Changed with atomic operations.
    /// Invariant: zero in the pool.
    /// </summary>
    private int _owners;

    /// <summary>The version of the handle that owns the call; -1 once it is disposed. Of two threads that dispose it, one takes this.</summary>
    private long _handle;

    /// <summary>The failure of a stream that this plain call has ended with; null if it has an outcome of its own.</summary>
    private StreamFailure? _reported;

    /// <summary>Whether the streaming call had to wait for room on its connection. Written before the call is sent.</summary>
    private bool _wasHeldBack;

    /// <summary>How far the outcome has got. Only <see cref="Settle"/> advances it, one step at a time.</summary>
    private enum Stage : byte
    {
        /// <summary>There is no outcome. The request is being filled in, waits for its target, or is in progress.</summary>
        Pending,

        /// <summary>
        /// The outcome is stored and can no longer be canceled. The pipelined calls are being forwarded, so the caller must not see it yet.
        /// </summary>
        Forwarding,

        /// <summary>The caller may read the outcome.</summary>
        Settled,
    }

    private bool HasOutcome => _stage != Stage.Pending;

    private Guard ConnectionGuard => _link?.Guard ?? Guard.Unowned;

    /// <summary>The id of the question. Valid only while the question is in the connection's table.</summary>
    public uint QuestionId { get; set; }

    /// <summary>Whether the request is still being filled in.</summary>
    public bool IsUnsent => _destination is not null;

    /// <summary>Whether the caller may read the results or the error.</summary>
    public bool IsSettled => _stage == Stage.Settled;

    /// <summary>
    /// Whether this tail call went back to the peer that made the original call. That peer keeps the results for itself, so that this side
    /// does not learn the outcome. Guarded by the connection's lock.
    /// </summary>
    public bool IsAnsweredElsewhere { get; set; }

    /// <summary>The last promise that the call was delivered to. The call may still wait there.</summary>
    public PromiseHook? Promise { get; set; }

    /// <summary>The stack trace of the code that sent the call; null unless <see cref="LeakDetector"/> records it.</summary>
    public StackTrace? Origin { get; set; }

    /// <summary>When the reference was made through which the request goes, on the clock of <see cref="CallSource"/>.</summary>
    public long ReferenceMadeAt { get; set; }

    /// <summary>Whether this is a tail call, whose outcome becomes that of another call.</summary>
    public bool IsTail => _outer is not null;

    /// <summary>The largest size in bytes that the request can have on the wire.</summary>
    public long SentBytesMax => Params!.SentBytesMax + (Trace is not null || Source.MayBeSent ? Wire.ExtensionBytesMax : 0);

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
        call._handle = call.Version;
        return call;
    }

    /// <summary>Gives the request the caller and the trace of <c>outer</c>, the call that it forwards.</summary>
    public void Continue(CallContext outer)
    {
        Trace = outer.TraceOfCalls;
        Source = outer.Source.Forwarded();
    }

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
        if (!Source.IsForwarded)
        {
            Source = CallSource.Here(destination, ReferenceMadeAt, isStreaming: _stream is not null);
        }

        destination.Deliver(this);
        destination.Release();
    }

    /// <summary>Sends the request as the tail call of <paramref name="outer"/>.</summary>
    public void SendFor(CallContext outer)
    {
        _ = TakeOverHandle();
        _outer = outer;
        Trace ??= outer.TraceOfCalls;

        // A tail call of the same method forwards the outer call, unless it ends a stream that this process has sent in its own name.
        if (outer.InterfaceId == InterfaceId && outer.MethodId == MethodId && !Destination.HasStream)
        {
            Source = outer.Source.Forwarded();
        }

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
        _ = TakeOverHandle();
        _stream = stream;
        _stamp = stamp;
        Send();
    }

    /// <summary>Makes the sender of a streaming call wait for its answer, because the connection has no room for the call yet.</summary>
    public void HoldBack()
    {
        _wasHeldBack = true;
        _stream?.HoldBack();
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
            // If the outcome came first, Settle has found no registration to remove. If this one cannot be removed, its callback has
            // started. Then it is kept, so that Recycle waits for the callback before the object serves another call.
            _abort = HasOutcome && abort.Unregister() ? default : abort;
        }
    }

    // The token was canceled. A call that still waits in a promise is taken out of its queue, and any other is aborted.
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
            Invariant.Check(_link is null && _destination is null && !HasOutcome);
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
    public RpcMessage GetResult()
    {
        if (!IsSettled)
        {
            throw new InvalidOperationException("the answer has not arrived yet; await it first");
        }

        if (_error is null)
        {
            return _response!;
        }

        CallSource.SeeHere(_reported);
        throw _error.ForCaller(IsCanceled, _token);
    }

    /// <summary>Frees the parameters of a settled call, unless its answer has been disposed.</summary>
    public void ReleaseParams(uint version)
    {
        RpcMessage? parameters = null;
        lock (Gate)
        {
            if (Version == version)
            {
                Invariant.Check(IsSettled);
                (parameters, Params) = (Params, null);
            }
        }

        parameters?.Release();
    }

    /// <summary>Releases the call for the user. Cancels it if it is in progress.</summary>
    public void Dispose(uint version)
    {
        if (Interlocked.CompareExchange(ref _handle, -1, version) != version)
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
        !HasOutcome ? null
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

    /// <summary>Signals the cancellation to the callee, and withdraws the question from its connection.</summary>
    /// <remarks>
    /// The code that aborts a call need not own it. Suppose thread 1 cancels an outer call, and has read that its tail call is this object
    /// with version 7. Thread 2 receives the answer, disposes the tail call, and rents the object for an unrelated call.
    /// - If thread 2 is first, thread 1 finds a version above 7, and does nothing.
    /// - If thread 1 is first, it becomes an owner before it leaves the lock. Otherwise thread 2 could do all of that between the lock and
    ///   <c>Cancel</c>, which would then cancel the unrelated call.
    /// </remarks>
    /// <returns>
    /// Whether the question was withdrawn. If so, the connection's ownership passes to the code that called this method, which must settle
    /// the call or drop that owner. If not, the deliverer settles the call, or has done so.
    /// </returns>
    private bool Abandon(uint version)
    {
        ILink? link;
        lock (Gate)
        {
            if (Version != version || HasOutcome)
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

    /// <summary>Stores the outcome, announces it, and ends the deliverer's ownership.</summary>
    /// <remarks>
    /// The pipelined calls are forwarded before the caller can see the outcome. Suppose the caller sends <c>open()</c>, and at once
    /// <c>write(1)</c> to the file that it will return. That call waits in a promise. When the caller sees the results, it sends
    /// <c>write(2)</c> to the file in them, which bypasses the promise. Without <see cref="Stage.Forwarding"/>, a caller on another thread
    /// could do that while <c>write(1)</c> still waits, and the file would get 2 before 1.
    /// </remarks>
    private void Settle(RpcMessage? response, RpcException? error)
    {
        var failure = error is not null && !IsCanceled ? Source.Fail(this, error) : null;

        // A peer may not know the rule, or not know that a chunk was lost on the way. So the caller's side checks the answer too.
        if (!Source.IsForwarded && !IsCanceled && Source.ToReport(this) is { } earlier)
        {
            response?.Release();
            (response, error, _reported) = (null, earlier.Error.Copy(), earlier);
        }

        error = error is not null && IsCanceled && _token.IsCancellationRequested ? error.CanceledBy(_token) : error;
        response?.Attribute(Origin);
        Pipelined.Entry[] waiting = [];
        lock (Gate)
        {
            Invariant.Check(_stage == Stage.Pending && _destination is null);
            _abort.Unregister();
            _response = response;
            _error = error;
            _link = null;
            _stage = Stage.Forwarding;
            if (PipelinedCount > 0)
            {
                waiting = PipelinedSoFar();
            }
        }

        Span?.End(IsAnsweredElsewhere ? null : error?.TypeName, error?.Message, IsCanceled);
        SettleAll(waiting, response, error);
        _stage = Stage.Settled;
        Announce(response, error, failure);
        DropOwner();
    }

    /// <summary>Gives the outcome to its receiver: the stream, the outer call, or the code that awaits the answer.</summary>
    private void Announce(RpcMessage? response, RpcException? error, StreamFailure? failure)
    {
        if (_stream is { } stream)
        {
            stream.Returned(in _stamp, _wasHeldBack, error, failure, _continuesElsewhere);
            Dispose(Version);
        }
        else if (_outer is { } outer)
        {
            CallSource.SeeHere(_reported);

            // The outer call takes ownership of the results, and pipelined calls find them there. The new version invalidates all handles
            // to this call.
            uint version;
            lock (Gate)
            {
                _response = null;
                version = TakeOverHandle();
            }

            // Each call of a chain of tail calls settles the next from within this method. A long chain would overflow the stack.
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

    /// <summary>Makes all handles stale, because the call disposes itself. A later disposal of its request then has no effect.</summary>
    /// <returns>The new version.</returns>
    private uint TakeOverHandle()
    {
        Volatile.Write(ref _handle, ++Version);
        return Version;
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
        Invariant.Check(_stage != Stage.Forwarding && _destination is null);
        _abort.Dispose();
        (_abort, _token, Promise, Origin) = (default, default, null, null);
        _outer = null;
        _stream = null;
        _reported = null;
        _wasHeldBack = false;
        _continuations = default;
        _link = null;
        _error = null;
        _stage = Stage.Pending;
        _continuesElsewhere = false;
        IsAnsweredElsewhere = false;
        _response?.Release();
        _response = null;
        Reset();
        if (!IsKept)
        {
            s_pool.Return(this);
        }
    }
}
