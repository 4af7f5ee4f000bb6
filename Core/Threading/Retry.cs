namespace Wetware.Core.Threading;

/// <summary>
/// The retry policy of one operation: exponential backoff with jitter, until a deadline. The caller decides which failures to retry. Not
/// safe for concurrent use.
/// </summary>
/// <param name="delay">The delay after the first failure.</param>
/// <param name="time">The clock; null for that of the system.</param>
internal sealed class Retry(TimeSpan delay, TimeProvider? time = null)
{
    private readonly TimeProvider _time = time ?? TimeProvider.System;
    private TimeSpan? _next;

    /// <summary>Each failure doubles the delay, up to this limit. By default, the delay is constant.</summary>
    public TimeSpan DelayMax { get; set; }

    /// <summary>Whether each delay varies at random by up to half, so that callers that failed together do not retry together.</summary>
    public bool HasJitter { get; init; } = true;

    /// <summary>The time from <see cref="Started"/> to the deadline. By default, there is no deadline.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.MaxValue;

    /// <summary>
    /// The timestamp of the first attempt. A hot path can set it, and so delay creating this object until an attempt has failed.
    /// </summary>
    public long Started { get; set; } = (time ?? TimeProvider.System).GetTimestamp();

    public TimeSpan Elapsed => _time.GetElapsedTime(Started);

    public bool HasExpired => Elapsed > Timeout;

    /// <summary>Waits for the next attempt. Returns false at once if the deadline has passed.</summary>
    public async Task<bool> TryAgainAsync(CancellationToken cancellationToken)
    {
        if (HasExpired)
        {
            return false;
        }

        await DelayAsync(cancellationToken).ConfigureAwait(false);
        return true;
    }

    /// <summary>Waits for the next attempt, whatever the deadline.</summary>
    public Task DelayAsync(CancellationToken cancellationToken) => Task.Delay(NextDelay(), _time, cancellationToken);

    /// <summary>
    /// Returns the delay before the next attempt, and advances the backoff. It is for a caller that does the waiting itself.
    /// </summary>
    public TimeSpan NextDelay()
    {
        var current = _next ?? delay;
        _next = TimeSpan.FromTicks(Math.Max(delay.Ticks, Math.Min(2 * current.Ticks, DelayMax.Ticks)));
        return HasJitter ? current * (0.5 + Random.Shared.NextDouble()) : current;
    }

    /// <summary>Restarts the backoff and the timeout, after progress.</summary>
    public void Reset() => (_next, Started) = (null, _time.GetTimestamp());
}
