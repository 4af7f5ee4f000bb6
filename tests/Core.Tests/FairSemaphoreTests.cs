using Wetware.Core.Threading;

namespace Wetware.Core.Tests;

public sealed class FairSemaphoreTests
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(60);

    [Theory]
    [InlineData(1)]
    [InlineData(int.MaxValue)]
    public async Task Keys_are_served_round_robin_and_a_canceled_waiter_takes_nothing(int holdersPerKey)
    {
        var semaphore = new FairSemaphore<string>(capacity: 1, holdersPerKey);
        await semaphore.AcquireAsync("greedy", 1, default);
        var second = semaphore.AcquireAsync("greedy", 1, default);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => semaphore.AcquireAsync("modest", 1, new CancellationToken(true)));
        var other = semaphore.AcquireAsync("modest", 1, default);
        semaphore.Release("greedy");
        await other.WaitAsync(s_timeout);
        Assert.False(second.IsCompleted);
        semaphore.Release("modest");
        await second.WaitAsync(s_timeout);
    }

    [Fact]
    public async Task A_key_at_its_limit_holds_up_no_other()
    {
        var semaphore = new FairSemaphore<string>(capacity: 2, holdersPerKey: 1);
        Assert.True(semaphore.TryAcquire("a"));
        var second = semaphore.AcquireAsync("a", 1, default);
        Assert.True(semaphore.TryAcquire("b"));
        var third = semaphore.AcquireAsync("c", 1, default);
        semaphore.Release("b");
        await third.WaitAsync(s_timeout);
        Assert.False(second.IsCompleted);
    }

    [Fact]
    public async Task One_heavy_holder_may_exceed_the_capacity_and_its_release_serves_several_in_turn()
    {
        var semaphore = new FairSemaphore<char>(capacity: 10, holdersPerKey: int.MaxValue);
        Assert.True(semaphore.TryAcquire('x', 100));
        Task[] waiters = [.. "aaabb".Select(key => semaphore.AcquireAsync(key, 4, default))];
        semaphore.Release('x', 100);
        await Task.WhenAll(waiters[0], waiters[3], waiters[1]).WaitAsync(s_timeout);
        Assert.False(waiters[2].IsCompleted || waiters[4].IsCompleted || semaphore.TryAcquire('c'));
    }

    [Fact]
    public async Task Cancellations_that_race_with_releases_lose_no_capacity()
    {
        var (semaphore, holders) = (new FairSemaphore<int>(capacity: 2, holdersPerKey: 1), 0);
        await Parallel.ForAsync(0, 2_000, new ParallelOptions { MaxDegreeOfParallelism = 8 }, UseAsync).WaitAsync(s_timeout);
        Assert.Equal([true, true, false], Enumerable.Range(0, 3).Select(key => semaphore.TryAcquire(key)));

        async ValueTask UseAsync(int number, CancellationToken unused)
        {
            using var stop = new CancellationTokenSource();
            var job = semaphore.RunAsync(number % 5, HoldAsync, stop.Token);
            await (number % 2 == 0 ? stop.CancelAsync() : Task.CompletedTask);
            Assert.True(await Record.ExceptionAsync(() => job) is null or OperationCanceledException);
        }

        async Task<int> HoldAsync()
        {
            Assert.InRange(Interlocked.Increment(ref holders), 1, 2);
            await Task.Yield();
            return Interlocked.Decrement(ref holders);
        }
    }
}
