namespace Wetware.Rpc.Hooks;

/// <summary>A wait for a stream that a token can end.</summary>
internal static class StreamWait
{
    /// <summary>Waits for the task. If it fails after the token has ended the wait, that is no unobserved exception.</summary>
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
