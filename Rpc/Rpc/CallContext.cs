using System.Diagnostics.CodeAnalysis;
using Wetware.Capnp;
using Wetware.Core;
using Wetware.Rpc.Hooks;
using Wetware.Rpc.Tracing;

namespace Wetware.Rpc;

/// <summary>
/// A call as its callee sees it: it reads the parameters and fills in the results. Pooled: valid until the handler's task completes. Not
/// safe for concurrent use. A pipelined call is a call to a capability in these results that is made before the results exist.
/// </summary>
[SuppressMessage(
    "Design",
    "CA1001",
    Justification = "A pooled object: the source is reset for the next use, or dropped after a cancellation."
)]
public abstract class CallContext
{
    private readonly Lock _gate = new();
    private LocalRun? _run;
    private CallQueue? _waitsFor;
    private LinkedListNode<CallContext>? _place;
    private CancellationTokenSource? _cancellation;
    private Pipelined _pipelined;
    private OutgoingCall? _tail;
    private uint _tailVersion;
    private bool _canceled;
    private bool _isTokenKept;
    private bool _isRetired;
    private CallSource _source;

    private protected CallContext() { }

    /// <summary>The interface that declares the method.</summary>
    public ulong InterfaceId { get; private protected set; }

    /// <summary>The method's ordinal.</summary>
    public ushort MethodId { get; private protected set; }

    /// <summary>The method as <c>Interface/method</c>; null if this process has no generated code for it.</summary>
    public string? MethodName => MethodNames.Find(InterfaceId, MethodId)?.Name;

    /// <summary>
    /// Signaled when the caller no longer wants the results, or is disconnected. It belongs to this call alone, so it may be kept. For
    /// that, the first use in a call allocates.
    /// </summary>
    public CancellationToken Cancellation
    {
        get
        {
            _isTokenKept = true;
            return BorrowedCancellation;
        }
    }

    /// <summary>Like <see cref="Cancellation"/>, without an allocation. After the handler has ended, other calls can signal it.</summary>
    internal CancellationToken BorrowedCancellation
    {
        get
        {
            lock (_gate)
            {
                if (_cancellation is null)
                {
                    _cancellation = new CancellationTokenSource();
                    if (_canceled)
                    {
                        _cancellation.Cancel();
                    }
                }

                return _cancellation.Token;
            }
        }
    }

    /// <summary>
    /// Whether the call arrived over a connection. If so, completing the handler only sends the results. If not, completing the handler can
    /// run the caller's code on the same thread.
    /// </summary>
    public bool IsRemote => this is IncomingCall;

    /// <summary>Whether the caller no longer wants the results. Cheaper than <see cref="Cancellation"/>.</summary>
    public bool IsCanceled => Volatile.Read(ref _canceled);

    /// <summary>
    /// The capabilities in the results so far; null if there are no results, or if another call provides them. A handler that acts as a
    /// proxy can replace these capabilities with wrappers before it returns.
    /// </summary>
    public CapabilityTable? ResultCapabilities => ResultsMessage?.Content.Message.Capabilities;

    /// <summary>
    /// Whether the answer may be delayed until another message is sent to the caller, so that both share a packet. Set this only if this
    /// side often sends other messages to the caller: otherwise the answer may be delayed by a quarter of
    /// <see cref="RpcOptions.SilenceMax"/>. If that option is not set, answers are never delayed.
    /// </summary>
    public bool AnswerCanWait { get; set; }

    /// <summary>Increases with each use of this object. It distinguishes a stale handle from a valid one.</summary>
    internal uint Version { get; private protected set; } = 1;

    /// <summary>Increases when the call has ended for all its owners. Unlike <see cref="Version"/>, it never changes under a handler.</summary>
    internal uint Generation { get; private set; }

    /// <summary>Whether code that may keep this object has seen it. It then serves no other call.</summary>
    internal bool IsKept { get; set; }

    /// <summary>Who has made the call, for the rule that a failed stream fails its end.</summary>
    internal ref CallSource Source => ref _source;

    /// <summary>The parameters' message; null once released.</summary>
    internal RpcMessage? Params { get; set; }

    /// <summary>The results' message; null until the handler asks for it.</summary>
    internal RpcMessage? ResultsMessage { get; set; }

    /// <summary>The trace context that the call carries; null if it carries none.</summary>
    internal TraceContext? Trace { get; set; }

    /// <summary>The telemetry of this side of the call; null if nothing listens.</summary>
    internal CallSpan? Span { get; private protected set; }

    /// <summary>The trace context for the outgoing calls that this call causes.</summary>
    internal TraceContext? TraceOfCalls => Span is { } span ? span.Context : Trace;

    /// <summary>The call's node in the queue of a local object, kept for reuse.</summary>
    internal LinkedListNode<CallContext> Place => _place ??= new LinkedListNode<CallContext>(this);

    /// <summary>Guards the state of this call that several threads use. When both are taken, the connection's lock comes first.</summary>
    internal Lock Gate => _gate;

    /// <summary>Whether the results of this call are those of another call (a tail call).</summary>
    internal bool HasTail => _tail is not null;

    /// <summary>The parameters (AnyPointer). The call owns their capabilities: do not dispose them.</summary>
    /// <exception cref="ObjectDisposedException">They were released.</exception>
    public PointerReader Parameters => (Params ?? throw new ObjectDisposedException(nameof(Parameters))).ContentReader;

    /// <summary>The pointer (AnyPointer) to which the handler writes the results.</summary>
    /// <exception cref="ObjectDisposedException">The call has ended.</exception>
    public PointerBuilder Results => (ResultsMessage ??= _isRetired ? throw Ended() : NewResults()).Content;

    /// <summary>The parameters with their type in the schema.</summary>
    public TParams ReadParams<TParams>()
        where TParams : struct, IStructReader<TParams> => TParams.Read(Parameters);

    /// <summary>Makes the results' struct.</summary>
    public TResults InitResults<TResults>()
        where TResults : struct, IStructBuilder<TResults> => TResults.Wrap(Results.InitStruct(TResults.Size));

    /// <summary>Fails the call as unimplemented.</summary>
    public ValueTask UnimplementedAsync() => ValueTask.FromException(RpcException.Unimplemented(InterfaceId, MethodId));

    /// <summary>
    /// Frees the parameters early. A long-running handler calls this so that their memory is not held until the call ends.
    /// </summary>
    public void ReleaseParams()
    {
        var done = Params;
        Params = null;
        done?.Release();
    }

    /// <summary>
    /// Frees the parameters, but hands over the array in which they were received. So the bytes that the handler has read from them stay
    /// valid without a copy, until the handler returns the array to <see cref="ByteArrays"/>.
    /// </summary>
    /// <param name="wantedBytes">
    /// How many of those bytes the handler keeps. The array is not handed over if that is less than half of the message.
    /// </param>
    /// <returns>
    /// The array; or null if it was not handed over, in which case the parameters stay valid and the handler must copy them.
    /// </returns>
    internal byte[]? TryTakeParamsArray(int wantedBytes)
    {
        if (Params is not { } message || wantedBytes < message.SizeBytes / 2 || message.TryTakeArray() is not { } array)
        {
            return null;
        }

        ReleaseParams();
        return array;
    }

    /// <summary>
    /// Uses the results of another call as the results of this one (a tail call). If both calls are with the same peer, the results never
    /// pass through this process. Return from the handler afterwards.
    /// </summary>
    /// <param name="request">Sent by this method.</param>
    public void TailCall(in Request request)
    {
        if (_isRetired)
        {
            request.Dispose();
            throw Ended();
        }

        if (_tail is not null || ResultsMessage is not null)
        {
            request.Dispose();
            throw new InvalidOperationException("the call has results already; a handler either uses Results, or makes one tail call");
        }

        request.SendTail(this);
    }

    /// <summary>
    /// Takes the call and its messages out of their pools. A handler that fails or is canceled often leaves work behind, as
    /// <c>Task.Run(Fill).WaitAsync(call.Cancellation)</c> does. That work may be in the middle of a write, past the check that would stop it.
    /// </summary>
    internal void LeavePools()
    {
        IsKept = true;
        Params?.MayStayInUse = true;
        ResultsMessage?.MayStayInUse = true;
    }

    internal static ObjectDisposedException Ended() => new(null, "the call has ended; a handler must await all work that uses its call");

    /// <summary>Starts the call on a local object.</summary>
    internal void Run(LocalHook target)
    {
        if (IsCanceled)
        {
            Fail(RpcException.Canceled());
            return;
        }

        if (Source.Reach(target, this) is { } failure)
        {
            Fail(failure);
            return;
        }

        (_run ??= new LocalRun(this)).Start(target);
    }

    /// <summary>
    /// Makes later calls to the same object wait until this one has ended. Generated dispatchers call this for streaming methods (<c>->
    /// stream</c>). Call it before the first await.
    /// </summary>
    public void HoldLaterCalls() => _run?.HoldLaterCalls();

    /// <summary>
    /// Undoes <see cref="HoldLaterCalls"/>: later calls start in their order, although this call has not returned yet. They start even if
    /// their connection has ended. Use this method when the handler has accepted the call's data and only the sender has to wait. Call it
    /// before the first await.
    /// </summary>
    public void LetLaterCallsStart() => _run?.LetLaterCallsStart();

    /// <summary>Records that the call is about to wait in the queue of a local object.</summary>
    /// <returns>False if the call was canceled and does not need to wait.</returns>
    internal bool BeginsToWait(CallQueue calls)
    {
        lock (_gate)
        {
            Invariant.Check(_waitsFor is null);
            _waitsFor = _canceled ? null : calls;
            return !_canceled;
        }
    }

    /// <summary>Records that the call has left the queue of a local object, either to start or because it will never start.</summary>
    internal void EndsToWait()
    {
        lock (_gate)
        {
            Invariant.Check(_waitsFor is not null);
            _waitsFor = null;
        }
    }

    /// <summary>
    /// The capability at a path of the results, which may not have arrived yet. The call owns the capability, so use this method only while
    /// you own the call. Must not be called under a lock.
    /// </summary>
    internal Capability GetPipelined(PipelinePath path)
    {
        Capability capability;
        lock (_gate)
        {
            capability = Pipeline(path);
        }

        ForwardPipelined();
        return capability;
    }

    /// <summary>
    /// Like <see cref="GetPipelined"/>, for code that holds a lock, or that does not own this pooled object, which may then be reused at
    /// any moment. After releasing its locks, that code must call <see cref="ForwardPipelined"/>.
    /// </summary>
    /// <param name="path">The path to the capability within the results.</param>
    /// <param name="version">The expected <see cref="Version"/> of this object.</param>
    /// <returns>The caller owns one reference. Null if the object has another version.</returns>
    internal ClientHook? FindPipelined(PipelinePath path, uint version)
    {
        lock (_gate)
        {
            return Version == version ? Pipeline(path).Hook.AddReference() : null;
        }
    }

    /// <summary>
    /// Forwards waiting pipelined calls to the tail call or the peer that will provide the results, if there is one yet. Must not be called
    /// under a lock.
    /// </summary>
    internal void ForwardPipelined()
    {
        // A loop instead of recursion, because a chain of tail calls can be long enough to overflow the stack.
        for (var tail = ForwardOwnPipelined(); tail is not null; )
        {
            tail = tail.ForwardOwnPipelined();
        }
    }

    /// <returns>The tail call, which may now have pipelined calls of its own to forward; null if there is none to visit.</returns>
    private OutgoingCall? ForwardOwnPipelined()
    {
        OutgoingCall? tail;
        uint version;
        Pipelined.Entry[] entries;
        lock (_gate)
        {
            if (_pipelined.Count == 0)
            {
                return null;
            }

            tail = _tail;
            version = _tailVersion;
            entries = _pipelined.ToArray();
        }

        foreach (var entry in entries)
        {
            if (!entry.IsOpen)
            {
                continue;
            }

            var hook = tail is null ? RouteTo(entry.Path) : tail.FindPipelined(entry.Path, version);
            if (hook is not null)
            {
                entry.Settle(hook);
            }
        }

        return tail?.Version == version ? tail : null;
    }

    /// <summary>Sends or hands over the results, after the handler has ended.</summary>
    internal abstract void Complete();

    /// <summary>Sends or hands over the error, after the call has failed.</summary>
    internal abstract void Fail(RpcException error);

    /// <summary>Completes the call with results that another call produced.</summary>
    /// <param name="results">Ownership passes to this method.</param>
    internal abstract void CompleteWith(RpcMessage results);

    /// <summary>
    /// Called when the tail call has ended. This call ends with that outcome, but not before its own handler has returned.
    /// </summary>
    internal void TailSettled(RpcMessage? results, RpcException? error)
    {
        // A forwarded call has no handler on this side, so it may not have a LocalRun yet.
        var run = _run ??= new LocalRun(this);
        if (!run.KeepsOutcome(results, error))
        {
            run.End(results, error);
        }
    }

    /// <summary>
    /// Signals <see cref="Cancellation"/>, because the caller no longer wants the results, or is no longer allowed to make the call. Must
    /// not be called after the handler has ended, because this pooled object may then serve another call.
    /// </summary>
    public void Cancel()
    {
        CancellationTokenSource? source;
        OutgoingCall? tail;
        uint version;
        CallQueue? waitsFor;
        lock (_gate)
        {
            _canceled = true;
            source = _cancellation;
            tail = _tail;
            version = _tailVersion;
            waitsFor = _waitsFor;
        }

        Cancellations.PassOn(source, tail, version);
        waitsFor?.Dismiss(this);
    }

    /// <summary>Links the tail call, which will provide the results.</summary>
    internal void BindTail(OutgoingCall tail)
    {
        lock (_gate)
        {
            _tail = tail;
            _tailVersion = tail.Version;
        }

        ForwardPipelined();
    }

    /// <summary>A message for the results.</summary>
    private protected virtual RpcMessage NewResults() => RpcMessage.NewReturn();

    /// <summary>
    /// The capability at a path of the results; null while the call has no outcome. The caller owns one reference. Runs under the call's
    /// lock.
    /// </summary>
    private protected abstract ClientHook? SettledAt(PipelinePath path);

    /// <summary>
    /// A route to the future capability at a path, if the call has been sent over a connection; otherwise null. Must not be called under a
    /// lock.
    /// </summary>
    private protected virtual ClientHook? RouteTo(PipelinePath path) => null;

    /// <summary>All capabilities that were pipelined so far. Must be called under the call's lock.</summary>
    private protected Pipelined.Entry[] PipelinedSoFar() => _pipelined.ToArray();

    /// <summary>Forwards the pipelined calls to their targets, in order. Must not be called under a lock.</summary>
    private protected static void SettleAll(Pipelined.Entry[] waiting, RpcMessage? results, RpcException? error)
    {
        foreach (var entry in waiting)
        {
            if (entry.IsOpen)
            {
                entry.Settle(error is null ? results!.GetHook(entry.Path) : new BrokenHook(error));
            }
        }
    }

    /// <summary>The number of capabilities that were pipelined so far. Must be called under the call's lock.</summary>
    private protected int PipelinedCount => _pipelined.Count;

    /// <summary>Clears the object for its next use.</summary>
    private protected void Reset()
    {
        Invariant.Check(_waitsFor is null);
        Generation++;
        ReleaseParams();
        ResultsMessage?.Release();
        ResultsMessage = null;
        _tail = null;
        // Do not reuse the token source of a canceled call: another thread may still be about to cancel it.
        if (_canceled || _isTokenKept || _cancellation?.TryReset() != true)
        {
            _cancellation = null;
        }

        _isRetired = IsKept;
        _canceled &= _isRetired;
        _isTokenKept = false;
        AnswerCanWait = false;
        Trace = null;
        Span = null;
        Source = default;
        _run?.Reset();
        List<Capability>? pipelined = null;
        if (_pipelined.Count > 0)
        {
            // A thread that forwards pipelined calls can still visit this one as a tail call, without owning it.
            lock (_gate)
            {
                _pipelined.TakeAll(ref pipelined);
            }
        }

        if (pipelined is not null)
        {
            foreach (var capability in pipelined)
            {
                capability.Dispose();
            }
        }
    }

    private Capability Pipeline(PipelinePath path)
    {
        if (_pipelined.Find(path) is { } known)
        {
            return known;
        }

        if (_pipelined.Count >= Limits.PipelinedPathsMax)
        {
            return Capability.Broken(new RpcException(RpcErrorType.Overloaded, "too many capabilities of one answer are called early"));
        }

        // A promise has two references: one for the handle, and one for the call that resolves it.
        var hook = SettledAt(path) ?? new PromiseHook().AddReference();
        var made = new Capability(hook);
        _pipelined.Add(path, hook, made);
        return made;
    }
}
