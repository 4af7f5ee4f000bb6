using Wetware.Core;
using Wetware.Core.Threading;

namespace Wetware.Client;

/// <summary>Lets a watch wait through outages of any length, and reports each of them once. Not safe for concurrent use.</summary>
/// <param name="watch">The name of the watch in the report.</param>
/// <param name="owner">The node or client, which logs the report. The wait ends when that node or client ends.</param>
internal sealed class OutageWait(string watch, SessionOwner? owner)
{
    // The backoff of the current outage; null while the cluster answers.
    private Retry? _retry;

    /// <summary>
    /// Calls <paramref name="read"/> once if <paramref name="wait"/> is null. Otherwise, repeats it through outages until it succeeds.
    /// </summary>
    public static Task<T> ReadAsync<T>(OutageWait? wait, Func<Task<T>> read, CancellationToken stop) =>
        wait is null ? read() : wait.RepeatAsync(read, stop);

    /// <summary>Whether the failure is an outage that can be waited out.</summary>
    public bool Covers(WetwareException failure) =>
        Outages.IsOutage(failure)
        && !IncarnationException.HasCaused(failure)
        && owner is null or { EndReason: null, OutagesEndWatches: false };

    /// <summary>Waits until the next attempt is due.</summary>
    public async Task PauseAsync(WetwareException failure, CancellationToken stop)
    {
        if (_retry is null)
        {
            ConsumerErrors.Report(callback: null, owner, new(failure.Reason, $"{watch} waits for the cluster: {failure.Message}", failure));
            _retry = Outages.NewRetry();
        }

        using var pause = CancellationTokenSource.CreateLinkedTokenSource(stop, owner?.Ended ?? default);
        await _retry.DelayAsync(pause.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        stop.ThrowIfCancellationRequested();
    }

    /// <summary>Records that the cluster has answered, so that the next outage is reported again.</summary>
    public void End() => _retry = null;

    private async Task<T> RepeatAsync<T>(Func<Task<T>> read, CancellationToken stop)
    {
        while (true)
        {
            try
            {
                var result = await read().ConfigureAwait(false);
                End();
                return result;
            }
            catch (WetwareException failure) when (Covers(failure))
            {
                await PauseAsync(failure, stop).ConfigureAwait(false);
            }
        }
    }
}
