using System.Diagnostics;
using Wetware.Core;
using Wetware.Rpc.Flow;

namespace Wetware.Rpc.Hooks;

/// <summary>
/// The flow-control window of the streaming calls to one object, and the callers that wait for it. A call is always passed on at once.
/// The caller then waits for permission to make the next one, so a message larger than the window is still sent.
/// </summary>
internal sealed class StreamGate(IFlowController flow)
{
    private readonly Lock _gate = new();
    private readonly LinkedList<StreamWaiter> _waiting = new();

    /// <summary>Completes with true when all calls are answered, and with false if the last reference is released first.</summary>
    private TaskCompletionSource<bool>? _idle;
    private long _inFlight;
    private int _unanswered;

    /// <summary>The unanswered calls that had to wait for room on their connection.</summary>
    private int _heldBack;
    private bool _wasFull;

    /// <summary>The hooks that have this window, and have not been released.</summary>
    private int _hooks = 1;
    private RpcException? _error;

    /// <summary>The failure that a caller has seen once <see cref="_error"/> is thrown to it; null if the stream tolerates loss.</summary>
    private StreamFailure? _failure;

    /// <summary>The first error of the stream; null if there is none.</summary>
    public RpcException? Error => Volatile.Read(ref _error);

    private bool IsReleased => _hooks == 0;

    private bool HasRoom => _heldBack == 0 && _inFlight < flow.WindowBytes;

    /// <summary>Sends a streaming call.</summary>
    /// <param name="call">Filled in; ownership passes to this method.</param>
    /// <param name="bytes">The size of its message.</param>
    /// <param name="cancellationToken">Stops the waiting, but not the call.</param>
    /// <returns>Completes when the next call may be made. Fails once any call of the stream has failed.</returns>
    public ValueTask SendAsync(OutgoingCall call, long bytes, CancellationToken cancellationToken)
    {
        Invariant.Check(bytes > 0);
        FlowStamp stamp;
        lock (_gate)
        {
            stamp = flow.Sent(bytes, Now(), _wasFull);
            _inFlight += bytes;
            _unanswered++;
            _wasFull = false;
        }

        call.SendStreaming(this, in stamp);
        StreamWaiter waiter;
        lock (_gate)
        {
            if (_error is { } error)
            {
                return StreamWaiter.Failed(error, _failure);
            }

            if (IsReleased || HasRoom)
            {
                return default;
            }

            _wasFull = true;
            waiter = StreamWaiter.Rent(this);
            _waiting.AddLast(waiter.Place);
        }

        return waiter.WaitAsync(cancellationToken);
    }

    /// <summary>Makes the outcome of a call that is not sent, because the stream has failed. False if it has not.</summary>
    public bool TryRefuse(out ValueTask refusal)
    {
        lock (_gate)
        {
            refusal = _error is { } error ? StreamWaiter.Failed(error, _failure) : default;
            return _error is not null;
        }
    }

    /// <summary>Takes a canceled waiter out of the queue. False if its wait has ended.</summary>
    public bool TryDismiss(StreamWaiter waiter)
    {
        lock (_gate)
        {
            if (waiter.Place.List is null)
            {
                return false;
            }

            _waiting.Remove(waiter.Place);
            return true;
        }
    }

    /// <summary>Completes when all calls made so far have been answered. Fails if any call of the stream failed.</summary>
    public async Task WhenIdleAsync(CancellationToken cancellationToken)
    {
        var idle = Task.FromResult(true);
        lock (_gate)
        {
            if (_unanswered > 0)
            {
                idle = IsReleased ? Task.FromResult(false) : (_idle ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
            }
        }

        if (!await idle.WaitAsync(cancellationToken).ConfigureAwait(false))
        {
            throw new ObjectDisposedException(null, "the client was disposed before its stream was answered");
        }

        if (TryRefuse(out var refusal))
        {
            await refusal.ConfigureAwait(false);
        }
    }

    /// <summary>Closes the window until a call that waits for room on its connection has been answered.</summary>
    public void HoldBack()
    {
        lock (_gate)
        {
            _heldBack++;
        }
    }

    /// <summary>Reports that a call of the stream was answered.</summary>
    public void Returned(in FlowStamp stamp, bool wasHeldBack, RpcException? error, StreamFailure? failure, bool continuesElsewhere)
    {
        TaskCompletionSource<bool>? idle = null;
        lock (_gate)
        {
            _inFlight -= stamp.Bytes;
            _unanswered--;
            _heldBack -= wasHeldBack ? 1 : 0;
            Invariant.Check(_inFlight >= 0 && _unanswered >= 0);
            flow.Returned(in stamp, Now());
            _failure ??= failure;
            Volatile.Write(ref _error, _error ?? error);
            if (_unanswered == 0)
            {
                (idle, _idle) = (_idle, null);
            }
        }

        while (NextWaiter() is { } waiter)
        {
            waiter.Complete(_error, _failure, continuesElsewhere);
        }

        idle?.SetResult(true);
    }

    /// <summary>Forgets the stream's error, so that further calls are sent.</summary>
    public void Resume()
    {
        lock (_gate)
        {
            Volatile.Write(ref _error, null);
        }
    }

    /// <summary>Shares the window with another hook, which must release it too.</summary>
    public void AddHook()
    {
        lock (_gate)
        {
            Invariant.Check(!IsReleased);
            _hooks++;
        }
    }

    /// <summary>Releases the window for a hook. The last one ends all waits, because no next call can be made.</summary>
    public void Release()
    {
        lock (_gate)
        {
            Invariant.Check(!IsReleased);
            if (--_hooks > 0)
            {
                return;
            }

            _idle?.SetResult(false);
            _idle = null;
        }

        while (NextWaiter() is { } waiter)
        {
            waiter.Complete(Error, _failure, continuesElsewhere: true);
        }
    }

    private StreamWaiter? NextWaiter()
    {
        lock (_gate)
        {
            var open = _error is not null || IsReleased || HasRoom;
            if (!open || _waiting.First is not { } first)
            {
                return null;
            }

            _waiting.RemoveFirst();
            return first.Value;
        }
    }

    private static long Now() => (long)(Stopwatch.GetTimestamp() * (1e9 / Stopwatch.Frequency));
}
