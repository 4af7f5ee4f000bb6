using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Rpc.Tracing;

namespace Wetware.Rpc.Hooks;

/// <summary>
/// A call from a peer: an entry of the answer table. Pooled. Two references keep it from being recycled: the table holds one until the peer
/// has sent Finish for the call, and the other lasts until the call has been handled. Some members are guarded by the connection's lock;
/// their comments say so. A question is a call as its sender tracks it.
/// </summary>
internal sealed class IncomingCall : CallContext
{
    private static readonly ObjectPool<IncomingCall> s_pool = new(Limits.PooledObjectsMax);

    private ILink? _link;
    private RpcException? _error;
    private Taker? _taker;
    private int _owners;
    private bool _settled;

    /// <summary>The connection that the call came from.</summary>
    public ILink Link => _link!;

    /// <summary>The peer's question id.</summary>
    public uint AnswerId { get; private set; }

    /// <summary>The memory that the call takes from the budget of calls in progress, in bytes.</summary>
    public long Bytes { get; private set; }

    /// <summary>The bytes that the call keeps between its Return and the peer's Finish. Guarded by the connection's lock.</summary>
    public long HeldBytes { get; set; }

    /// <summary>
    /// Whether the peer asked this side to keep the results instead of sending them, because they will answer a question of this side (a
    /// tail call).
    /// </summary>
    public bool KeepsResults { get; private set; }

    /// <summary>Whether the peer only makes pipelined calls on the results and wants no Return. Guarded by the connection's lock.</summary>
    public bool IsOnlyPipelined { get; set; }

    /// <summary>Whether a question of this side will receive the results. Guarded by the connection's lock.</summary>
    public bool IsTaken { get; set; }

    /// <summary>Whether the call has been removed from the answer table. Guarded by the connection's lock.</summary>
    public bool IsForgotten { get; set; }

    /// <summary>
    /// Whether the call was forwarded back to the peer as a tail call, so that the peer takes the results from that call. Guarded by the
    /// connection's lock.
    /// </summary>
    public bool IsTailed { get; set; }

    /// <summary>
    /// The export ids of this side's capabilities in the results, one entry per reference. Guarded by the connection's lock.
    /// </summary>
    public List<uint> ResultExports { get; } = [];

    /// <summary>The later calls that need the results; null if there were none. Guarded by the connection's lock.</summary>
    public Dependents? Dependents { get; set; }

    /// <summary>Where this call counts as a dependent of earlier ones; null if nowhere. Guarded by the connection's lock.</summary>
    public List<Dependents>? Needs { get; set; }

    /// <summary>Whether Return was sent. Guarded by the connection's lock.</summary>
    public bool IsReturned { get; set; }

    /// <summary>Takes an entry from the pool, and initializes it for a received call.</summary>
    public static IncomingCall Rent(
        ILink link,
        uint answerId,
        ulong interfaceId,
        ushort methodId,
        RpcMessage? parameters,
        bool keepsResults
    )
    {
        var call = s_pool.TryRent() ?? new IncomingCall();
        Invariant.Check(call._owners == 0);
        call._owners = 2;
        call._link = link;
        call.AnswerId = answerId;
        call.InterfaceId = interfaceId;
        call.MethodId = methodId;
        call.Params = parameters;
        // Only the bootstrap question has no parameters. It is answered at once, so it is not charged.
        call.Bytes = parameters is null ? 0 : HeapCosts.Call + parameters.HeapBytes;
        call.KeepsResults = keepsResults;
        call.IsOnlyPipelined = false;
        call.IsForgotten = false;
        call.HeldBytes = 0;
        call.IsTailed = false;
        call.IsTaken = false;
        call.ResultExports.Clear();
        call.IsReturned = false;
        call.Dependents = null;
        return call;
    }

    /// <summary>Sets the trace context that the call carries. It counts towards the budget, like the parameters.</summary>
    public void Carries(TraceContext trace)
    {
        Invariant.Check(Trace is null && Span is null);
        Trace = trace;
        Bytes += trace.HeapBytes;
    }

    /// <summary>Counts the capabilities in the parameters towards the memory budget of the peer's calls.</summary>
    public void Carries(int capabilities) => Bytes += (long)capabilities * HeapCosts.Capability;

    /// <summary>Starts the server-side tracing span of the call. Call this only if telemetry has a listener.</summary>
    public void BeginSpan()
    {
        Span = CallSpan.OfServer(Trace is null ? _link!.Origin : null, Trace);
        Span.Begin(MethodNames.Find(InterfaceId, MethodId), InterfaceId, MethodId, _link!.Peer);
    }

    /// <summary>Adds an owner, so that the object is not recycled while it is in use.</summary>
    public void AddOwner()
    {
        var now = Interlocked.Increment(ref _owners);
        Invariant.Check(now > 1);
    }

    /// <summary>Removes an owner.</summary>
    public void DropOwner()
    {
        var left = Interlocked.Decrement(ref _owners);
        Invariant.Check(left >= 0);
        if (left == 0)
        {
            Recycle();
        }
    }

    /// <summary>
    /// Uses this call's results to answer a call of this side (a tail call), now or when they are ready. Must not be called under a lock.
    /// </summary>
    public void GiveTo(Taker taker)
    {
        lock (Gate)
        {
            if (!_settled)
            {
                _taker = taker;
                return;
            }
        }

        Hand(taker);
    }

    internal override void Complete()
    {
        var results = ResultsMessage ?? RpcMessage.NewReturn();
        ResultsMessage = null;
        CompleteWith(results);
    }

    internal override void CompleteWith(RpcMessage results)
    {
        // Results that were received from a connection cannot be sent as they are. Copy them into a new Return message.
        if (!results.IsBuilder)
        {
            var copy = results.CopyResults();
            results.Release();
            results = copy;
        }

        Settle(results, null);
    }

    internal override void Fail(RpcException error)
    {
        // Discard any results that the handler built before it failed.
        var unsent = ResultsMessage;
        ResultsMessage = null;
        unsent?.Release();
        Settle(null, error);
    }

    private protected override RpcMessage NewResults() => RpcMessage.NewReturn(_link!.Building);

    private protected override ClientHook? SettledAt(PipelinePath path) =>
        !_settled ? null
        : _error is null ? ResultsMessage!.GetHook(path)
        : new BrokenHook(_error);

    private void Settle(RpcMessage? results, RpcException? error)
    {
        ReleaseParams();
        results?.LeaveBudget();
        if (results is not null && _link!.RefusalToReturn(results) is { } refusal)
        {
            results.Release();
            (results, error) = (null, refusal);
        }

        // A streaming call that the peer has canceled leaves the stream intact: the peer knows that the call may be lost.
        if (error is not null && !(IsCanceled && IsReturned))
        {
            Source.Fail(this, error);
        }

        if (Source.ToReport(this) is { } earlier)
        {
            results?.Release();
            (results, error) = (null, earlier.Error.Copy());
        }

        var kept = error?.WithoutCause();
        Pipelined.Entry[] waiting = [];
        Taker? taker;
        lock (Gate)
        {
            Invariant.Check(!_settled);
            ResultsMessage = results;
            _error = kept;
            _settled = true;
            taker = _taker;
            if (PipelinedCount > 0)
            {
                waiting = PipelinedSoFar();
            }
        }

        // Forward the pipelined calls before sending Return, so that calls which the peer makes after it has the results cannot overtake
        // them. If this call was forwarded back to the peer as a tail call, the peer handles the pipelined calls, and they are only dropped
        // here.
        Span?.End(IsTailed ? null : error?.TypeName, error?.Message, IsCanceled);
        Span = null;
        Trace = null;
        SettleAll(waiting, results, kept);
        _link!.Return(this, results, error);
        if (taker is not null)
        {
            Hand(taker);
        }

        _link.Handled(this);
        DropOwner();
    }

    private void Hand(Taker taker) => _link!.CompleteFromElsewhere(taker, _error is null ? ResultsMessage!.Share() : null, _error);

    private void Recycle()
    {
        lock (Gate)
        {
            Version++;
        }

        _link = null;
        _error = null;
        _taker = null;
        _settled = false;
        Reset();
        if (!IsKept)
        {
            s_pool.Return(this);
        }
    }
}
