using Microsoft.Extensions.Logging;
using Wetware.Core;

namespace Wetware.Host.Loops;

/// <summary>
/// Upkeep that runs when it is woken, and then at an interval until it has nothing more to look after. So a node that does not use a
/// service pays nothing for it. A failed round is repeated. Safe for concurrent use.
/// </summary>
/// <param name="name">What it looks after, for the log.</param>
/// <param name="interval">The longest pause between rounds. The shortest is a tenth of it.</param>
/// <param name="round">Returns whether another round is needed.</param>
/// <param name="logger">Learns the first of a series of failures.</param>
internal sealed class BackgroundJob(string name, TimeSpan interval, Func<CancellationToken, Task<bool>> round, ILogger logger)
    : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private readonly SemaphoreSlim _wakes = new(0, 1);
    private readonly CancellationTokenSource _stop = new();
    private Task? _running;

    public void Wake()
    {
        lock (_lock)
        {
            if (_wakes.CurrentCount == 0)
            {
                _wakes.Release();
            }

            _running ??= Task.Run(RunAsync, CancellationToken.None);
        }
    }

    public async ValueTask DisposeAsync() => await _stop.CancelAsync().ConfigureAwait(false);

    private async Task RunAsync()
    {
        // The rounds do not belong to the trace of the call that caused the first one.
        System.Diagnostics.Activity.Current = null;
        using var timer = new Timer(_ => Wake());
        var hasFailed = false;
        while (true)
        {
            await _wakes.WaitAsync(_stop.Token).ConfigureAwait(false);
            await Task.Delay(interval / 10, _stop.Token).ConfigureAwait(false);
            try
            {
                timer.Change(
                    await round(_stop.Token).ConfigureAwait(false) ? interval : Timeout.InfiniteTimeSpan,
                    Timeout.InfiniteTimeSpan
                );
                hasFailed = false;
            }
            catch (Exception failure) when (!_stop.IsCancellationRequested)
            {
                if (!hasFailed)
                {
                    Log.ChoreFailed(logger, name, failure.Message, failure is WetwareException ? null : failure);
                }

                hasFailed = true;
                timer.Change(interval, Timeout.InfiniteTimeSpan);
            }
        }
    }
}
