namespace Wetware.Rpc.Hooks;

/// <summary>Waits for a stream in a way that a cancellation token can interrupt.</summary>
internal static class StreamWait
{
    /// <summary>Waits for the task. If the task fails after the wait was canceled, its exception is observed and ignored.</summary>
    public static async Task UntilAsync(Task task, CancellationToken cancellationToken)
    {
        try
        {
            await task.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            _ = task.ContinueWith(static ended => ended.Exception, TaskScheduler.Default);
            throw;
        }
    }
}
