using System.Threading.Tasks.Sources;

namespace Wetware.Client;

/// <summary>
/// An auto-reset event that resumes its waiter on the thread pool, without allocating. Any thread can set it; one caller at a time can
/// wait.
/// </summary>
internal sealed class AsyncAutoResetEvent : IValueTaskSource
{
    private const int Clear = 0;
    private const int IsSet = 1;
    private const int Awaited = 2;

    private ManualResetValueTaskSourceCore<bool> _core;
    private int _state;

    /// <summary>Completes once the event has been set since the last wait.</summary>
    public ValueTask WaitAsync()
    {
        _core.Reset();
        if (Interlocked.CompareExchange(ref _state, Awaited, Clear) == Clear)
        {
            return new(this, _core.Version);
        }

        Interlocked.Exchange(ref _state, Clear);
        return default;
    }

    public void Set() => Set(isInline: false);

    /// <param name="isInline">Whether the waiter resumes on this thread.</param>
    public void Set(bool isInline)
    {
        while (Interlocked.CompareExchange(ref _state, IsSet, Clear) == Awaited)
        {
            if (Interlocked.CompareExchange(ref _state, Clear, Awaited) == Awaited)
            {
                _core.RunContinuationsAsynchronously = !isInline;
                _core.SetResult(true);
                return;
            }
        }
    }

    void IValueTaskSource.GetResult(short token) => _core.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource.GetStatus(short token) => _core.GetStatus(token);

    void IValueTaskSource.OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _core.OnCompleted(continuation, state, token, flags);
}
