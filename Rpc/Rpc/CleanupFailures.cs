using Wetware.Core.Threading;

namespace Wetware.Rpc;

/// <summary>
/// Exceptions that no caller can receive: from the disposal of an object that served calls, from callbacks of a cancellation, and from
/// background work of the library that belongs to no connection or node. They end neither a connection nor the process. While nothing
/// watches them, they go to standard error and to <see cref="TaskScheduler.UnobservedTaskException"/>.
/// </summary>
public static class CleanupFailures
{
    /// <summary>Reports the failures of this process until the token is canceled.</summary>
    /// <param name="report">Called on any thread. It must not throw.</param>
    /// <param name="cancellationToken">Ends the task without an error.</param>
    public static async Task WatchAsync(Action<Exception> report, CancellationToken cancellationToken)
    {
        Guard.Reported += report;
        await Task.Delay(Timeout.Infinite, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Guard.Reported -= report;
    }

    internal static void Cancel(CancellationTokenSource? source)
    {
        try
        {
            source?.Cancel();
        }
        catch (AggregateException failure)
        {
            Guard.Report(failure);
        }
    }
}
