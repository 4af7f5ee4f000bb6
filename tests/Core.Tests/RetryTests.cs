using Microsoft.Extensions.Time.Testing;
using Wetware.Core.Threading;

namespace Wetware.Core.Tests;

public sealed class RetryTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private readonly FakeTimeProvider _time = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(0, new[] { 1, 1, 1, 1, 1 })]
    [InlineData(5, new[] { 1, 2, 4, 5, 5 })]
    public void Delays_double_up_to_their_limit(int limit, int[] expected)
    {
        var retry = new Retry(Second, _time) { DelayMax = limit * Second, HasJitter = false };
        Assert.Equal(expected, expected.Select(_ => (int)retry.NextDelay().TotalSeconds).ToArray());
    }

    [Fact]
    public void Jitter_varies_a_delay_by_at_most_half()
    {
        var retry = new Retry(Second, _time);
        var delays = Enumerable.Range(0, 1_000).Select(_ => retry.NextDelay()).ToArray();
        Assert.InRange(delays.Min(), 0.5 * Second, 0.75 * Second);
        Assert.InRange(delays.Max(), 1.25 * Second, 1.5 * Second);
    }

    [Fact]
    public async Task Attempts_wait_on_the_clock_and_end_after_the_deadline()
    {
        var retry = new Retry(Second, _time) { Timeout = 2.5 * Second, HasJitter = false };
        for (var i = 0; i < 3; i++)
        {
            var again = retry.TryAgainAsync(Stop);
            _time.Advance(Second / 2);
            Assert.False(again.IsCompleted);
            _time.Advance(Second / 2);
            Assert.True(await again);
        }

        Assert.False(await retry.TryAgainAsync(Stop));
    }

    [Fact]
    public void The_deadline_counts_from_the_first_attempt_and_progress_restarts_it()
    {
        var started = _time.GetTimestamp();
        _time.Advance(3 * Second);
        var retry = new Retry(Second, _time)
        {
            Started = started,
            Timeout = 2 * Second,
            DelayMax = 8 * Second,
            HasJitter = false,
        };
        Assert.Equal((true, Second), (retry.HasExpired, retry.NextDelay()));
        retry.Reset();
        Assert.Equal((false, Second), (retry.HasExpired, retry.NextDelay()));
    }

    [Fact]
    public async Task Cancellation_ends_a_delay()
    {
        using var stop = new CancellationTokenSource();
        var again = new Retry(Second, _time).TryAgainAsync(stop.Token);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => again);
    }
}
