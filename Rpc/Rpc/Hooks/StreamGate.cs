using System.Diagnostics;
using System.Threading.Tasks.Sources;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Rpc.Flow;

namespace Wetware.Rpc.Hooks;

/// <summary>
/// The flow-control window of the streaming calls to one object, and the callers that wait for it. A call is always sent at once. The
/// caller then waits for permission to make the next one, so a message larger than the window is still sent.
/// </summary>
internal sealed class StreamGate(IFlowController flow)
{
    private readonly Lock _gate = new();
    private readonly Queue<Waiter> _waiting = new();
    private TaskCompletionSource? _idle;
    private long _inFlight;
    private int _unanswered;
    private bool _wasFull;
    private bool _isReleased;
    private RpcException? _error;

    /// <summary>The first error of the stream; null if there is none.</summary>
    public RpcException? Error => Volatile.Read(ref _error);

    /// <summary>Sends a streaming call.</summary>
    /// <param name="call">Filled in; ownership passes to this method.</param>
    /// <param name="bytes">The size of its message.</param>
    /// <returns>Completes when the next call may be made. Fails once any call of the stream has failed.</returns>
    public ValueTask SendAsync(OutgoingCall call, long bytes)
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
        lock (_gate)
        {
            if (_error is { } error)
            {
                return ValueTask.FromException(error.Copy());
            }

            if (_isReleased || _inFlight < flow.WindowBytes)
            {
                return default;
            }

            _wasFull = true;
            var waiter = Waiter.Rent();
            _waiting.Enqueue(waiter);
            return waiter.Task;
        }
    }

    /// <summary>Completes when all calls made so far have been answered. Fails if any call of the stream failed.</summary>
    public Task WhenIdleAsync()
    {
        lock (_gate)
        {
            if (_unanswered > 0 && _isReleased)
            {
                return Task.FromException(Disposed());
            }

            if (_unanswered > 0)
            {
                _idle ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                return _idle.Task;
            }

            return _error is { } error ? Task.FromException(error.Copy()) : Task.CompletedTask;
        }
    }

    /// <summary>Reports that a call of the stream was answered.</summary>
    public void Returned(in FlowStamp stamp, RpcException? error, bool continuesElsewhere)
    {
        TaskCompletionSource? idle = null;
        lock (_gate)
        {
            _inFlight -= stamp.Bytes;
            _unanswered--;
            Invariant.Check(_inFlight >= 0 && _unanswered >= 0);
            flow.Returned(in stamp, Now());
            Volatile.Write(ref _error, _error ?? error);
            if (_unanswered == 0)
            {
                (idle, _idle) = (_idle, null);
            }
        }

        while (NextWaiter() is { } waiter)
        {
            waiter.Complete(_error, continuesElsewhere);
        }

        if (_error is { } failure)
        {
            idle?.SetException(failure.Copy());
        }
        else
        {
            idle?.SetResult();
        }
    }

    /// <summary>Forgets the stream's error, so that further calls are sent.</summary>
    public void Resume()
    {
        lock (_gate)
        {
            Volatile.Write(ref _error, null);
        }
    }

    /// <summary>Ends all waits, because no reference is left through which a next call could be made.</summary>
    public void Release()
    {
        lock (_gate)
        {
            Invariant.Check(!_isReleased);
            _isReleased = true;
            _idle?.SetException(Disposed());
            _idle = null;
        }

        while (NextWaiter() is { } waiter)
        {
            waiter.Complete(Error, continuesElsewhere: true);
        }
    }

    private Waiter? NextWaiter()
    {
        lock (_gate)
        {
            var open = _error is not null || _isReleased || _inFlight < flow.WindowBytes;
            return open && _waiting.Count > 0 ? _waiting.Dequeue() : null;
        }
    }

    private static ObjectDisposedException Disposed() => new(null, "the client was disposed before its stream was answered");

    private static long Now() => (long)(Stopwatch.GetTimestamp() * (1e9 / Stopwatch.Frequency));

    /// <summary>A caller that waits for the window.</summary>
    private sealed class Waiter : IValueTaskSource
    {
        private static readonly ObjectPool<Waiter> s_pool = new(Limits.PooledObjectsMax);
        private ManualResetValueTaskSourceCore<bool> _core;

        public ValueTask Task => new(this, _core.Version);

        public static Waiter Rent() => s_pool.TryRent() ?? new Waiter();

        public void Complete(RpcException? error, bool continuesElsewhere)
        {
            _core.RunContinuationsAsynchronously = continuesElsewhere;
            if (error is null)
            {
                _core.SetResult(true);
            }
            else
            {
                _core.SetException(error.Copy());
            }
        }

        public void GetResult(short token)
        {
            try
            {
                _core.GetResult(token);
            }
            finally
            {
                _core.Reset();
                s_pool.Return(this);
            }
        }

        public ValueTaskSourceStatus GetStatus(short token) => _core.GetStatus(token);

        public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
            _core.OnCompleted(continuation, state, token, flags);
    }
}
