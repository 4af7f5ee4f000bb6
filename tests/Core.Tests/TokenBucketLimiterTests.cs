using Microsoft.Extensions.Time.Testing;
using Wetware.Core.Threading;

namespace Wetware.Core.Tests;

public sealed class TokenBucketLimiterTests
{
    private readonly FakeTimeProvider _clock = new();
    private readonly TokenBucketLimiter _limiter;

    public TokenBucketLimiterTests() => _limiter = new(tokensPerSecond: 40, burst: 10, _clock);

    [Fact]
    public void A_burst_passes_at_once_and_the_rest_evenly()
    {
        Task[] waits = [.. Enumerable.Range(0, 30).Select(_ => _limiter.WaitAsync(1, default))];
        for (var passed = 10; passed <= waits.Length; passed++)
        {
            Assert.Equal(passed, waits.Count(static wait => wait.IsCompletedSuccessfully));
            _clock.Advance(TimeSpan.FromMilliseconds(25));
        }
    }

    [Fact]
    public async Task A_wait_for_more_than_the_burst_can_be_canceled()
    {
        using var stop = new CancellationTokenSource();
        var waiting = _limiter.WaitAsync(1_000, stop.Token);
        Assert.True(_limiter.WaitAsync(0, stop.Token).IsCompletedSuccessfully);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
    }

    [Fact]
    public void Debt_beyond_the_longest_wait_is_forgiven()
    {
        var waitMax = TimeSpan.FromSeconds(0.5);
        Assert.Equal(waitMax, _limiter.Reserve(1_000_000, waitMax));
        _clock.Advance(waitMax);
        Assert.False(_limiter.TryAcquire(1));
        _clock.Advance(TimeSpan.FromMilliseconds(25));
        Assert.True(_limiter.TryAcquire(1));
    }

    [Fact]
    public void A_wait_is_rounded_up_to_a_millisecond() =>
        Assert.Equal(TimeSpan.FromMilliseconds(1), new TokenBucketLimiter(1_000_000, burst: 1, _clock).Reserve(2, TimeSpan.MaxValue));
}
