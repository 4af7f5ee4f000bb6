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
internal sealed class LocalRun
{
    private readonly CallContext _call;
    private readonly GuardedContinuation _onHandled;
    private ConfiguredValueTaskAwaitable.ConfiguredValueTaskAwaiter _handler;
    private LocalHook? _target;
    private CallQueue? _held;
    private RpcMessage? _tailResults;
    private RpcException? _tailError;
    private bool _isTailSettled;
    private bool _isHandling;
    private bool _holdsLaterCalls;

    public LocalRun(CallContext call)
    {
        _call = call;
        _onHandled = new(Guard.Unowned, () => Owner.Run(static run => run.Handled(), this));
    }

    /// <summary>
    /// Handles unexpected exceptions. For a remote call, the guard ends the connection; otherwise the caller would wait forever for the
    /// lost answer.
    /// </summary>
    private Guard Owner => (_call as IncomingCall)?.Link?.Guard ?? Guard.Unowned;

    /// <summary>Starts the handler.</summary>
    public void Start(LocalHook target)
    {
        Invariant.Check(_target is null && !_isHandling);
        _target = target;
        _isHandling = true;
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
            if (!_isHandling)
            {
                return false;
            }

            _tailResults = results;
            _tailError = error;
            _isTailSettled = true;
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
        Invariant.Check(_target is null && _held is null);
        _tailError = null;
        _isTailSettled = false;
        _holdsLaterCalls = false;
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

    private void Handle(ValueTask handling)
    {
        _handler = handling.ConfigureAwait(false).GetAwaiter();
        var isCompleted = _handler.IsCompleted;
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
            error = new RpcException(RpcErrorType.Failed, own.Message, null, own);
        }
        catch (Exception thrown)
        {
            error = RpcException.From(thrown);
        }

        var target = _target;
        _target = null;
        bool hasTail;
        bool isTailSettled;
        lock (_call.Gate)
        {
            _isHandling = false;
            hasTail = _call.HasTail;
            isTailSettled = _isTailSettled;
        }

        if (!hasTail)
        {
            End(null, error);
        }
        else if (isTailSettled)
        {
            End(_tailResults, _tailError);
        }

        target?.EndUse();
    }
}
