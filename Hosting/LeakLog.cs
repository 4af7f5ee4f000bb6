using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Wetware.Rpc;

namespace Wetware.Hosting;

/// <summary>Logs lost references: the first, second, fourth and so on, so that a leak in a loop does not flood the log.</summary>
internal sealed class LeakLog(ILogger<LeakLog> logger) : BackgroundService
{
    private long _count;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        LeakDetector.Found += Report;
        await Task.Delay(Timeout.Infinite, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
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
