using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Wetware.Rpc;

namespace Wetware.Hosting;

/// <summary>
/// Logs failed cleanups and leaked references. Only the 1st, 2nd, 4th, 8th and so on of the leaks are logged, because leaks often occur in
/// loops.
/// </summary>
internal sealed class LeakLog(ILogger<LeakLog> logger) : BackgroundService
{
    private long _count;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        LeakDetector.Found += Report;
        await CleanupFailures.WatchAsync(failure => Log.CleanupFailed(logger, failure), stoppingToken).ConfigureAwait(false);
        LeakDetector.Found -= Report;
    }

    private void Report(string origin)
    {
        var count = Interlocked.Increment(ref _count);
        if (long.IsPow2(count))
        {
            Log.Leaked(logger, count, origin);
        }
    }
}
