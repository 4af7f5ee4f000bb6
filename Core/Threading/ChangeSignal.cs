namespace Wetware.Core.Threading;

/// <summary>Tells any number of waiters about the next change. Costs nothing without waiters. Safe for concurrent use.</summary>
internal sealed class ChangeSignal
{
    private TaskCompletionSource? _next;

    /// <summary>Completes with the next change. To miss none, take this task before you read what may change.</summary>
    public Task Next
    {
        get
        {
            var waiting = Volatile.Read(ref _next);
            if (waiting is null)
            {
                var fresh = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                waiting = Interlocked.CompareExchange(ref _next, fresh, null) ?? fresh;
            }

            return waiting.Task;
        }
    }

    /// <summary>Wakes the waiters.</summary>
    public void Raise() => Interlocked.Exchange(ref _next, null)?.TrySetResult();
}
