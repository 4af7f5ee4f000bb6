namespace Wetware.Core;

/// <summary>
/// Limits a rate. The bucket fills with tokens at a constant rate, up to its capacity, and each unit (a frame, a byte) takes one. Over any
/// interval, at most rate x interval + capacity tokens are granted; the interval includes its first and last tick of 100 ns. A caller that
/// never pauses gets the full rate if the capacity is at least the tokens that are added in one tick. The caller passes in the current
/// time. If the time goes back, the bucket does not fill. Not safe for concurrent use. Invariant: the level is never above the capacity.
/// </summary>
internal struct TokenBucket
{
    /// <summary>
    /// The largest capacity. The constructor rejects larger ones, because 64 bits could not count them exactly.
    /// </summary>
    public const long TokensMax = 1L << 38;

    private readonly long _tokensPerSecond;
    private readonly long _levelMax;

    // The tokens in the bucket, times the ticks in a second. It is negative while callers of Take have borrowed tokens.
    private long _level;
    private TimeSpan _at;

    /// <summary>A full bucket.</summary>
    /// <param name="tokensPerSecond">The rate; at least 1.</param>
    /// <param name="tokensMax">The capacity: the tokens available after a long pause. From 1 to <see cref="TokensMax"/>.</param>
    /// <param name="now">The current time.</param>
    public TokenBucket(long tokensPerSecond, long tokensMax, TimeSpan now)
    {
        Invariant.Check(tokensPerSecond > 0 && tokensMax is > 0 and <= TokensMax);
        _tokensPerSecond = tokensPerSecond;
        _level = _levelMax = tokensMax * TimeSpan.TicksPerSecond;
        _at = now;
    }

    /// <summary>Whether the bucket is full.</summary>
    public readonly bool IsFull(TimeSpan now) => LevelAt(now) == _levelMax;

    /// <summary>Takes tokens if there are enough.</summary>
    /// <param name="tokens">The number of tokens, from 1 to the capacity.</param>
    /// <param name="now">The current time.</param>
    /// <returns>Whether there were enough. If not, none were taken.</returns>
    public bool TryTake(long tokens, TimeSpan now)
    {
        Fill(now);
        var cost = WithinCapacity(tokens) * TimeSpan.TicksPerSecond;
        if (_level < cost)
        {
            return false;
        }

        _level -= cost;
        return true;
    }

    /// <summary>Takes tokens, and borrows those that the bucket lacks. Later callers then wait longer.</summary>
    /// <param name="tokens">The number of tokens, from 1 to the capacity.</param>
    /// <param name="now">The current time.</param>
    /// <returns>How long the caller must wait before it continues.</returns>
    public TimeSpan Take(long tokens, TimeSpan now) => Reserve(WithinCapacity(tokens), now, TimeSpan.MaxValue);

    /// <summary>
    /// Takes any number of tokens in advance, and returns how long the caller must wait. The debt is capped, so that the wait is at most
    /// <c>waitMax</c>.
    /// </summary>
    internal TimeSpan Reserve(long tokens, TimeSpan now, TimeSpan waitMax)
    {
        Fill(now);
        _level = checked((long)Int128.Max(_level - (tokens * TimeSpan.TicksPerSecond), -(Int128)waitMax.Ticks * _tokensPerSecond));
        return _level >= 0 ? TimeSpan.Zero : TimeSpan.FromTicks(DivideUp(-_level, _tokensPerSecond));
    }

    private void Fill(TimeSpan now)
    {
        _level = LevelAt(now);
        Invariant.Check(_level <= _levelMax);
        _at = now > _at ? now : _at;
    }

    private readonly long LevelAt(TimeSpan now)
    {
        var passed = now > _at ? (now - _at).Ticks : 0;
        return passed >= DivideUp(_levelMax - _level, _tokensPerSecond) ? _levelMax : _level + (passed * _tokensPerSecond);
    }

    private readonly long WithinCapacity(long tokens)
    {
        Invariant.Check(tokens > 0 && tokens <= _levelMax / TimeSpan.TicksPerSecond);
        return tokens;
    }

    private static long DivideUp(long dividend, long divisor) => (dividend / divisor) + (dividend % divisor == 0 ? 0 : 1);
}
