using System.Diagnostics;
using Wetware.Capnp;
using Wetware.Core.Threading;
using Wetware.Rpc.Flow;
using Wetware.Rpc.Tracing;

namespace Wetware.Rpc.Hooks;

/// <summary>
/// A connection, as calls and hooks (the targets of capability references) see it. A question is a call that this side has sent to the
/// peer. The methods take the connection's lock or run application code. They must not be called under a lock.
/// </summary>
internal interface ILink
{
    /// <summary>Runs the connection's background work, and ends the connection if that work throws.</summary>
    Guard Guard { get; }

    /// <summary>The memory budget for the results that local handlers are building for the peer's calls.</summary>
    BuildBudget Building { get; }

    /// <summary>The peer's streams that have failed.</summary>
    FailedStreams FailedStreams { get; }

    /// <summary>Whether code that awaits an answer continues on the thread pool.</summary>
    bool ContinuesElsewhere { get; }

    /// <summary>Whether the connection has ended. Takes no lock.</summary>
    bool HasEnded { get; }

    /// <summary>The peer's address, for tracing spans; null if it is unknown.</summary>
    PeerAddress? Peer { get; }

    /// <summary>The parent tracing activity for calls of the peer that carry no trace context; null if there is none.</summary>
    Activity? Origin { get; }

    /// <summary>Sends a call to a remote capability.</summary>
    void Deliver(RemoteHook hook, CallContext call);

    /// <summary>Abandons a question whose sender no longer wants the answer.</summary>
    /// <returns>Whether the question was still open. If so, the code that called this method must complete the call.</returns>
    bool Abandon(OutgoingCall call, uint version);

    /// <summary>The error to report if the peer may not receive these results; null if it may.</summary>
    RpcException? RefusalToReturn(RpcMessage results);

    /// <summary>Answers a call of the peer. The results are borrowed: the call releases them.</summary>
    void Return(IncomingCall call, RpcMessage? results, RpcException? error);

    /// <summary>
    /// Reports that a call of the peer has been handled. That frees memory, so calls that wait for the peer's memory budget can start.
    /// </summary>
    void Handled(IncomingCall call);

    /// <summary>Completes a call of this side with the results of a tail call that the peer made back to this side.</summary>
    void CompleteFromElsewhere(Taker taker, RpcMessage? results, RpcException? error);

    /// <summary>Returns a promise for a capability in the future results of a call that was sent to the peer.</summary>
    /// <returns>The caller owns one reference. Null if the question has ended.</returns>
    PipelineHook? Pipeline(OutgoingCall call, uint version, PipelinePath path);

    /// <summary>Sends an ordering marker behind the earlier calls to a remote capability.</summary>
    void Pass(RemoteHook hook, IOrderMark mark);

    /// <summary>Adds a listener to a promise of the peer.</summary>
    /// <returns>False if the promise has been resolved.</returns>
    bool AddListener(RemoteHook hook, ISettleListener listener);

    /// <summary>Called when the last reference to a remote capability has been released.</summary>
    void LetGo(RemoteHook hook);

    /// <summary>Creates the flow controller for a stream to the peer.</summary>
    IFlowController NewFlowController();
}
