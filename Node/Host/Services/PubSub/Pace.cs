using Wetware.Core;

namespace Wetware.Host.Services.PubSub;

/// <summary>
/// Limits a rate: on average, the given number of operations per second, with bursts of one second's worth. A caller that exceeds it waits.
/// Safe for concurrent use.
/// </summary>
internal sealed class Pace(int perSecondMax)
{
    private readonly Lock _lock = new();
    private readonly long _began = TimeProvider.System.GetTimestamp();
    private TokenBucket _bucket = new(perSecondMax, perSecondMax, TimeSpan.Zero);

    /// <summary>Returns when it is the caller's turn.</summary>
    public Task WaitAsync(CancellationToken cancellationToken)
    {
        TimeSpan wait;
        lock (_lock)
        {
            wait = _bucket.Take(1, TimeProvider.System.GetElapsedTime(_began));
        }

        return wait == TimeSpan.Zero ? Task.CompletedTask : Task.Delay(wait + TimeSpan.FromMilliseconds(1), cancellationToken);
    }
}
