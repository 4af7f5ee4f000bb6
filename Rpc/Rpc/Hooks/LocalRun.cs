using System.Diagnostics;
using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Rpc.Tracing;

namespace Wetware.Rpc.Hooks;

/// <summary>
/// The execution of a call on a local object: the handler, the later calls that wait for it, and the outcome of its tail call (another call
/// to which the handler has delegated its results). That outcome completes the call only after the handler has returned too. Belongs to one
/// call and is reused with it.
/// </summary>
/// <remarks>
/// The handler's return and the outcome of its tail call can come in either order, on two threads. The second of them ends the call.
/// Suppose the handler of call 1 makes tail call 2, and then awaits something else.
/// - Call 2 is answered first. <see cref="KeepsOutcome"/> stores the outcome, and <see cref="Handled"/> ends call 1 with it. If call 1
///   ended at once, its pooled context could serve call 3 while the handler of call 1 still reads parameters from it.
/// - The handler returns first. <see cref="Handled"/> leaves call 1 open. Then <see cref="KeepsOutcome"/> returns false, and its caller
///   ends call 1.
/// Both decide under the call's lock, so exactly one of them ends the call. No other field needs that lock: the handler's thread uses
/// them until the handler has returned, and then the thread that ends the call does.
/// </remarks>
internal sealed class LocalRun
{
    private readonly CallContext _call;
    private readonly GuardedContinuation _onHandled;

    /// <summary>Guarded by the call's lock. <see cref="Start"/> needs no lock, because no tail call exists yet.</summary>
    private Stage _stage;

    /// <summary>The awaiter of the handler's task, until <see cref="Handled"/> takes its result.</summary>
    private ConfiguredValueTaskAwaitable.ConfiguredValueTaskAwaiter _handler;

    /// <summary>The object whose handler is running, and which this call keeps alive. Invariant: null in <c>NoHandler</c>.</summary>
    private LocalHook? _target;

    /// <summary>Whether the call has a handler that does more than forward it.</summary>
    private bool _hasOwnHandler;

    /// <summary>Whether the handler wants later calls to wait. <see cref="Handle"/> reads it once.</summary>
    private bool _holdsLaterCalls;

    /// <summary>The queue in which later calls wait until <see cref="End"/>; null if this call does not hold them.</summary>
    private CallQueue? _held;

    // The outcome of the tail call. Written under the call's lock, together with the step to OutcomeKept.
    private RpcMessage? _tailResults;
    private RpcException? _tailError;

    public LocalRun(CallContext call)
    {
        _call = call;
        _onHandled = new(Guard.Unowned, () => Owner.Run(static run => run.Handled(), this));
    }

    private enum Stage : byte
    {
        /// <summary>
        /// The handler has not started or has returned, or the call is forwarded and has none. The outcome of a tail call ends the call at
        /// once.
        /// </summary>
        NoHandler,

        /// <summary>The handler is running. It has made no tail call, or that call has no outcome yet.</summary>
        Handling,

        /// <summary>The handler is running, and the outcome of its tail call waits for it to return.</summary>
        OutcomeKept,
    }

    /// <summary>
    /// Handles unexpected exceptions. For a remote call, the guard ends the connection; otherwise the caller would wait forever for the
    /// lost answer.
    /// </summary>
    private Guard Owner => (_call as IncomingCall)?.Link?.Guard ?? Guard.Unowned;

    /// <summary>Starts the handler.</summary>
    public void Start(LocalHook target)
    {
        Invariant.Check(_target is null && _stage == Stage.NoHandler);
        _target = target;
        _stage = Stage.Handling;
        _hasOwnHandler = target.Server is not IForwarder;
        target.AddUse();
        Handle(AwaitContext.Exists ? BeginOutsideContext(target) : Begin(target));
    }

    /// <summary>If the call is running, makes later calls to the object wait until it has ended.</summary>
    public void HoldLaterCalls() => _holdsLaterCalls = _target is not null;

    /// <summary>Undoes <see cref="HoldLaterCalls"/>.</summary>
    public void LetLaterCallsStart() => _holdsLaterCalls = false;

    /// <summary>Keeps the outcome of the tail call while the handler has not returned.</summary>
    /// <param name="results">The results. Ownership passes if they are kept.</param>
    /// <param name="error">The error; null if the call succeeded.</param>
    /// <returns>False if the handler has returned, so the code that called this method must complete the call now.</returns>
    public bool KeepsOutcome(RpcMessage? results, RpcException? error)
    {
        lock (_call.Gate)
        {
            if (_stage == Stage.NoHandler)
            {
                return false;
            }

            Invariant.Check(_stage == Stage.Handling && _call.HasTail);
            _tailResults = results;
            _tailError = error;
            _stage = Stage.OutcomeKept;
            return true;
        }
    }

    /// <summary>Ends the call with the outcome of its tail call, or with its own if it has none.</summary>
    public void End(RpcMessage? tailResults, RpcException? error)
    {
        // Waiting calls may start only after the outcome has been sent. By then, this LocalRun may serve another call, so copy the field
        // first.
        var held = _held;
        _held = null;
        _tailResults = null;
        if (error is { Type: RpcErrorType.Disconnected, Private: null } lost && _hasOwnHandler)
        {
            // The handler, or its tail call, has lost a connection that is none of the caller's business.
            error = lost.Copy();
            error.Private = new(lost);
        }

        if (error is not null)
        {
            _call.Fail(error);
        }
        else if (tailResults is not null)
        {
            _call.CompleteWith(tailResults);
        }
        else
        {
            _call.Complete();
        }

        held?.LetGo();
    }

    /// <summary>Clears the object for its next use.</summary>
    public void Reset()
    {
        Invariant.Check(_stage == Stage.NoHandler && _target is null && _held is null);
        _tailError = null;
        _holdsLaterCalls = false;
        _hasOwnHandler = false;
    }

    private ValueTask Begin(LocalHook target) => _call.Span is { } span ? DispatchIn(span, target) : Dispatch(target);

    // A handler starts on whichever thread delivers the call, such as a UI thread, which may then block until the answer arrives. If the
    // handler's awaits captured that thread's synchronization context, they would deadlock.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private ValueTask BeginOutsideContext(LocalHook target) => AwaitContext.RunOutside(() => Begin(target));

    private ValueTask Dispatch(LocalHook target)
    {
        // An async method restores the ExecutionContext when it returns. A handler that is not async does not, and would leak its
        // AsyncLocal values to later calls.
        var context = ExecutionContext.Capture();
        try
        {
            return target.Server.DispatchAsync(_call.InterfaceId, _call.MethodId, _call);
        }
        catch (Exception error)
        {
            return ValueTask.FromException(error);
        }
        finally
        {
            if (context is not null)
            {
                ExecutionContext.Restore(context);
            }
        }
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private ValueTask DispatchIn(CallSpan span, LocalHook target)
    {
        var current = Activity.Current;
        Activity.Current = span.Ambient;
        try
        {
            return Dispatch(target);
        }
        finally
        {
            Activity.Current = current is { IsStopped: false } ? current : null;
        }
    }

    /// <summary>Continues when the handler has returned its task, which is at its first await that suspends, or at its end.</summary>
    private void Handle(ValueTask handling)
    {
        _handler = handling.ConfigureAwait(false).GetAwaiter();
        var isCompleted = _handler.IsCompleted;

        // A handler that has completed without a tail call ends its call on this stack, so later calls need no queue.
        if (_holdsLaterCalls && (!isCompleted || _call.HasTail))
        {
            _held = _target!.HoldCalls();
        }

        if (isCompleted)
        {
            Handled();
        }
        else
        {
            _onHandled.RunAfter(_handler);
        }
    }

    /// <summary>
    /// Runs when the handler's task has completed. If the handler has made a tail call, the outcome of that call counts, even if the
    /// handler has thrown afterwards. That exception goes to <see cref="CleanupFailures"/>.
    /// </summary>
    private void Handled()
    {
        var handler = _handler;
        _handler = default;
        RpcException? error = null;
        try
        {
            handler.GetResult();
        }
        catch (OperationCanceledException own) when (!_call.IsCanceled)
        {
            // The caller did not cancel, so something inside the handler did, such as a request that timed out. Report it as a failure with
            // its own message.
            error = RpcException.OfPrivate(RpcErrorType.Failed, own);
        }
        catch (Exception thrown)
        {
            error = RpcException.From(thrown);
        }

        var isCanceled = _call.IsCanceled;
        if (error is not null || isCanceled)
        {
            _call.LeavePools();
        }

        // Copy the fields first. Once the lock is released, the tail call's thread may end the call, and this object may serve another.
        var target = _target;
        _target = null;
        bool hasTail;
        Stage before;
        lock (_call.Gate)
        {
            before = _stage;
            _stage = Stage.NoHandler;
            hasTail = _call.HasTail;
        }

        Invariant.Check(before != Stage.NoHandler);
        if (hasTail && error is not null && !isCanceled)
        {
            Guard.Report(error.InnerException ?? error);
        }

        if (!hasTail)
        {
            End(null, error);
        }
        else if (before == Stage.OutcomeKept)
        {
            End(_tailResults, _tailError);
        }

        target?.EndUse();
    }
}
