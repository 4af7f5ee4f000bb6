using Wetware.Core.Threading;

namespace Wetware.Rpc.Hooks;

/// <summary>
/// The task of a streaming call whose caller must wait for the window, or whose stream has failed. Pooled. The caller has seen a failure
/// only when it takes this task's result, so a task that nobody awaits does not let the end of the stream succeed.
/// </summary>
internal sealed class StreamWaiter : Completion<bool>
{
    private static readonly ObjectPool<StreamWaiter> s_pool = new(Limits.PooledObjectsMax);
    private static readonly GuardedCancellation<StreamWaiter> s_cancel = new(Guard.Unowned, static (waiter, token) => waiter.Cancel(token));

    private CancellationTokenRegistration _cancellation;
    private StreamGate? _window;
    private StreamFailure? _failure;

    private StreamWaiter() => Place = new(this);

    /// <summary>The node in the queue of its window. Guarded by the window's lock.</summary>
    public LinkedListNode<StreamWaiter> Place { get; }

    public static StreamWaiter Rent(StreamGate? window)
    {
        var waiter = s_pool.TryRent() ?? new StreamWaiter();
        waiter._window = window;
        return waiter;
    }

    /// <summary>A task that has failed with the error of a stream.</summary>
    public static ValueTask Failed(RpcException error, StreamFailure? failure)
    {
        var waiter = Rent(null);
        waiter.Complete(error, failure, continuesElsewhere: false);
        return waiter.Done;
    }

    /// <summary>The task. Call it once, and not under the window's lock.</summary>
    public ValueTask WaitAsync(CancellationToken cancellationToken)
    {
        _cancellation = s_cancel.Register(this, cancellationToken);
        return Done;
    }

    /// <summary>Ends the wait. Only the code that has taken the waiter out of the queue calls this.</summary>
    public void Complete(RpcException? error, StreamFailure? failure, bool continuesElsewhere)
    {
        if (error is not null)
        {
            _failure = failure;
            SetException(error.Copy());
        }

        if (continuesElsewhere)
        {
            ResumeOnPool();
        }
        else
        {
            Resume();
        }
    }

    protected override void Consumed()
    {
        CallSource.SeeHere(_failure);

        // This waits for a callback that has started, which would otherwise cancel the next use of this object.
        _cancellation.Dispose();
        (_cancellation, _window, _failure) = (default, null, null);
        s_pool.Return(this);
    }

    private void Cancel(CancellationToken token)
    {
        if (_window!.TryDismiss(this))
        {
            SetException(new TaskCanceledException(null, null, token));
            ResumeOnPool();
        }
    }
}
