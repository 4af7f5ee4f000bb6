namespace Wetware.Core.Threading;

/// <summary>A <see cref="TokenBucket"/> with a clock. It starts full. Safe for concurrent use.</summary>
/// <param name="tokensPerSecond">The rate.</param>
/// <param name="burst">The capacity of the bucket: the tokens that are available at once after a long pause.</param>
/// <param name="clock">Refills the bucket and times the waits.</param>
internal sealed class TokenBucketLimiter(long tokensPerSecond, long burst, TimeProvider clock)
{
    private readonly Lock _lock = new();
    private readonly long _start = clock.GetTimestamp();
    private TokenBucket _bucket = new(tokensPerSecond, burst, TimeSpan.Zero);

    /// <summary>
    /// Takes tokens if enough are available, and returns whether it did. <c>tokens</c> must be between 1 and the burst size.
    /// </summary>
    public bool TryAcquire(long tokens)
    {
        lock (_lock)
        {
            return _bucket.TryTake(tokens, clock.GetElapsedTime(_start));
        }
    }

    /// <inheritdoc cref="TokenBucket.Reserve"/>
    /// <returns>How long the caller must wait, rounded up to whole milliseconds, which is the resolution of timers.</returns>
    public TimeSpan Reserve(long tokens, TimeSpan waitMax)
    {
        lock (_lock)
        {
            var wait = _bucket.Reserve(tokens, clock.GetElapsedTime(_start), waitMax);
            return TimeSpan.FromMilliseconds(Math.Ceiling(wait.TotalMilliseconds));
        }
    }

    /// <summary>Takes tokens, and waits until the rate allows them. A canceled wait does not give them back.</summary>
    public Task WaitAsync(long tokens, CancellationToken cancellationToken) =>
        tokens > 0 && Reserve(tokens, TimeSpan.MaxValue) is { Ticks: > 0 } wait
            ? Task.Delay(wait, clock, cancellationToken)
            : Task.CompletedTask;
}
