using System.Diagnostics;
using System.Threading.RateLimiting;
using Microsoft.Extensions.Caching.Memory;

/// <summary>Shows each finding in the unmodified package, without the checker. Each method returns its evidence, or null.</summary>
public static class RealThreads
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);

    /// <summary>If the scan for expired entries meets an entry that is being replaced, both subtract its size.</summary>
    public static string? MemoryCache()
    {
        using var cache = new MemoryCache(
            new MemoryCacheOptions
            {
                SizeLimit = 100,
                TrackStatistics = true,
                ExpirationScanFrequency = TimeSpan.FromTicks(1),
            }
        );
        var clock = Stopwatch.StartNew();
        for (var sets = 1L; clock.Elapsed < s_patience; sets++)
        {
            cache.Set(1, sets, new MemoryCacheEntryOptions { Size = 1 });
            if (IsWrong() && !SpinWait.SpinUntil(() => !IsWrong(), TimeSpan.FromSeconds(2)))
            {
                return $"after {sets} sets of one key, the size stays {cache.GetCurrentStatistics()!.CurrentEstimatedSize} for {cache.Count} entries";
            }
        }

        return null;

        bool IsWrong() => cache.GetCurrentStatistics()!.CurrentEstimatedSize != cache.Count;
    }

    /// <summary>An item wakes one waiter. If that one only asks whether output is available, a waiting consumer sleeps on.</summary>
    public static string? NitoAsyncEx()
    {
        var queue = new Nito.AsyncEx.AsyncProducerConsumerQueue<int>();
        var (available, item) = (queue.OutputAvailableAsync(), queue.DequeueAsync());
        Task.Run(() => queue.Enqueue(1)).Wait();
        return available.Result && !item.Wait(TimeSpan.FromSeconds(2)) && queue.OutputAvailable()
            ? "a dequeue still waits after 2 s, although the queue has an item"
            : null;
    }

    /// <summary>The statistics are read one by one, without the limiter's lock.</summary>
    public static string? RateLimiting()
    {
        using var limiter = new ConcurrencyLimiter(new() { PermitLimit = int.MaxValue });
        using var stop = new CancellationTokenSource(s_patience);
        var taker = Task.Run(() =>
        {
            while (!stop.IsCancellationRequested)
            {
                _ = limiter.AttemptAcquire();
            }
        });
        string? evidence = null;
        while (evidence is null && !stop.IsCancellationRequested)
        {
            var statistics = limiter.GetStatistics()!;
            var (taken, leases) = (int.MaxValue - statistics.CurrentAvailablePermits, statistics.TotalSuccessfulLeases);
            evidence = taken == leases ? null : $"one snapshot has {taken} permits taken by {leases} leases";
        }

        stop.Cancel();
        taker.Wait();
        return evidence;
    }
}
