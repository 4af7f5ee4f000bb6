namespace Wetware.Rpc;

/// <summary>
/// Exceptions that no caller can receive: from the disposal of a server, and from callbacks of a call's cancellation. They do not end a
/// connection. While nothing watches them, they go to <see cref="TaskScheduler.UnobservedTaskException"/>.
/// </summary>
public static class CleanupFailures
{
    private static event Action<Exception>? Failed;

    /// <summary>Reports the failures of this process until it is canceled.</summary>
    /// <param name="report">Called on any thread. It must not throw.</param>
    /// <param name="cancellationToken">Ends the task without an error.</param>
    public static async Task WatchAsync(Action<Exception> report, CancellationToken cancellationToken)
    {
        Failed += report;
        await Task.Delay(Timeout.Infinite, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Failed -= report;
    }

    internal static void Report(Exception failure) => (Failed ?? (static lost => _ = Task.FromException(lost)))(failure);

    internal static void Cancel(CancellationTokenSource? source)
    {
        try
        {
            source?.Cancel();
        }
        catch (AggregateException failure)
        {
            Report(failure);
        }
    }
}
