namespace Wetware.Host.Platform.Loops;

/// <summary>
/// A background job that runs a round when it is woken, and then at an interval until a round reports that no work is left. So a node that
/// does not use a service pays nothing for it. A failed round is repeated. Safe for concurrent use.
/// </summary>
/// <param name="name">The job's name, for the log.</param>
/// <param name="interval">The longest pause between rounds. The shortest is a tenth of it.</param>
/// <param name="round">Does the work of one round, and returns whether another round is needed.</param>
/// <param name="jobs">Receives the failures of rounds.</param>
internal sealed class BackgroundJob(string name, TimeSpan interval, Func<CancellationToken, Task<bool>> round, JobSupervisor jobs)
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

            _running ??= jobs.WatchAsync(name, Task.Run(RunAsync, CancellationToken.None), _stop.Token);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        jobs.Clear(name);
    }

    private async Task RunAsync()
    {
        // The rounds do not belong to the trace of the call that caused the first one.
        System.Diagnostics.Activity.Current = null;
        using var timer = jobs.Guard.CreateTimer(jobs.Time, Wake);
        var failures = 0L;
        while (true)
        {
            await _wakes.WaitAsync(_stop.Token).ConfigureAwait(false);
            await Task.Delay(interval / 10, jobs.Time, _stop.Token).ConfigureAwait(false);
            try
            {
                timer.Change(
                    await round(_stop.Token).ConfigureAwait(false) ? interval : Timeout.InfiniteTimeSpan,
                    Timeout.InfiniteTimeSpan
                );
                failures = 0;
                jobs.Clear(name);
            }
            catch (Exception failure) when (!_stop.IsCancellationRequested)
            {
                jobs.ReportRound(name, failure, ++failures);
                timer.Change(interval, Timeout.InfiniteTimeSpan);
            }
        }
    }
}
