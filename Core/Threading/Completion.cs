using System.Threading.Tasks.Sources;

namespace Wetware.Core.Threading;

/// <summary>
/// A reusable source of a <see cref="ValueTask{T}"/>. Its owner first sets the result, and then calls Resume or ResumeOnPool to choose the
/// thread on which the waiter continues. Each use has one waiter, which can also block for the result.
/// </summary>
internal class Completion<T> : IValueTaskSource<T>, IValueTaskSource, IWorkItem
{
    private ManualResetValueTaskSourceCore<T> _core;
    private T _result = default!;
    private Exception? _failure;
    private volatile bool _isAwaited;

    /// <summary>The task for the current use. Get it before the result can be set, and await it only once.</summary>
    public ValueTask<T> Task => new(this, _core.Version);

    /// <summary>Like <see cref="Task"/>, for a waiter that needs no value.</summary>
    public ValueTask Done => new(this, _core.Version);

    /// <summary>Whether the waiter has registered a continuation. If not, completing the task needs no switch of threads.</summary>
    public bool IsAwaited => _isAwaited;

    /// <summary>Keeps the result for <see cref="Resume"/>.</summary>
    public void SetResult(T result) => _result = result;

    /// <summary>Keeps a failure for <see cref="Resume"/>.</summary>
    public void SetException(Exception failure) => _failure = failure;

    /// <summary>Continues the waiter on this thread. Do not touch the object afterwards: it may already be reused.</summary>
    public void Resume() => Signal(isInline: true);

    /// <summary>Continues the waiter on the thread pool. Do not touch the object afterwards: it may already be reused.</summary>
    public void ResumeOnPool()
    {
        if (_isAwaited)
        {
            Guard.Queue(this);
        }
        else
        {
            Signal(isInline: false);
        }
    }

    public T GetResult(short token)
    {
        if (GetStatus(token) == ValueTaskSourceStatus.Pending)
        {
            // The caller is blocking on an unfinished task. That works with any async method, so it must work with these pooled ones too.
            return new ValueTask<T>(this, token).AsTask().GetAwaiter().GetResult();
        }

        try
        {
            return _core.GetResult(token);
        }
        finally
        {
            _core.Reset();
            (_result, _failure, _isAwaited) = (default!, null, false);
            Consumed();
        }
    }

    public ValueTaskSourceStatus GetStatus(short token) =>
        token == _core.Version
            ? _core.GetStatus(token)
            : throw new InvalidOperationException("a ValueTask can be awaited only once; call AsTask() to use its result several times");

    public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags)
    {
        _isAwaited = true;
        _core.OnCompleted(continuation, state, token, flags);
    }

    void IValueTaskSource.GetResult(short token) => GetResult(token);

    void IWorkItem.Run() => Resume();

    /// <summary>Called when the waiter has taken the result, so that the object can be used again.</summary>
    protected virtual void Consumed() { }

    private void Signal(bool isInline)
    {
        _core.RunContinuationsAsynchronously = !isInline;
        if (_failure is { } failure)
        {
            _core.SetException(failure);
        }
        else
        {
            _core.SetResult(_result);
        }
    }
}
