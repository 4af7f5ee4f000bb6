using System.Reactive.Subjects;
using System.Threading.RateLimiting;
using ConcurrentCollections;
using FsCheck;
using FsCheck.Fluent;
using LazyCache;
using Microsoft.Extensions.Caching.Memory;
using Wetware.Linearizability;
using Map = NonBlocking.ConcurrentDictionary<int, int>;

/// <summary>One class of each package, with the operations that it allows at once.</summary>
public static class Structures
{
    private static Arbitrary<int> Keys => Gen.Choose(1, 4).ToArbitrary();

    private static Arbitrary<(int Key, int Value)> Entries => Gen.Zip(Gen.Choose(1, 3), Gen.Choose(1, 9)).ToArbitrary();

    public static FuzzSummary AsyncKeyedLock() =>
        Linearizable
            .Of(() => (Locks: new AsyncKeyedLock.AsyncKeyedLocker<int>(), Counts: new int[5]))
            .Operation(
                Keys,
                async (both, key) =>
                {
                    using var held = await both.Locks.LockAsync(key);
                    var count = both.Counts[key];
                    await Task.Yield();
                    return both.Counts[key] = count + 1;
                },
                "Count"
            )
            .Invariant(both => !Enumerable.Range(1, 4).Any(both.Locks.IsInUse))
            .Explore();

    public static FuzzSummary BitFaster() =>
        Linearizable
            .Of(() => new BitFaster.Caching.Lru.ConcurrentLru<int, int>(30))
            .Operation(Entries, (cache, entry) => cache.AddOrUpdate(entry.Key, entry.Value))
            .Operation(Entries, (cache, entry) => cache.GetOrAdd(entry.Key, _ => entry.Value))
            .Operation(Keys, (cache, key) => cache.TryGet(key, out var value) ? value : 0)
            .Operation(Keys, (cache, key) => cache.TryRemove(key, out var value) ? value : 0)
            .Explore();

    public static FuzzSummary ConcurrentHashSet() =>
        Linearizable
            .Of(() => new ConcurrentHashSet<int>())
            .Operation((ConcurrentHashSet<int> set, int item) => set.Add(item))
            .Operation((ConcurrentHashSet<int> set, int item) => set.TryRemove(item))
            .Operation((ConcurrentHashSet<int> set, int item) => set.Contains(item))
            .Operation(set => set.Count)
            .Operation(set => set.Clear())
            .Explore();

    public static FuzzSummary DotNext() =>
        Linearizable
            .Of(() => new DotNext.Threading.AsyncReaderWriterLock())
            .Operation(gate => gate.TryEnterReadLock())
            .Operation(gate => gate.TryEnterWriteLock())
            .Operation(gate => gate.Release())
            .Operation(gate => gate.CurrentReadCount)
            .Explore();

    public static FuzzSummary LazyCache() =>
        Linearizable
            .Of(() => new CachingService(new LazyCache.Providers.MemoryCacheProvider(new MemoryCache(new MemoryCacheOptions()))))
            .Operation(Entries, (cache, entry) => cache.GetOrAdd($"{entry.Key}", () => entry.Value))
            .Operation(Keys, (cache, key) => cache.Get<int>($"{key}"))
            .Operation(Keys, (cache, key) => cache.Remove($"{key}"))
            .Explore();

    public static FuzzSummary MemoryCache() =>
        Linearizable
            .Of(() => new MemoryCache(new MemoryCacheOptions { SizeLimit = 100, TrackStatistics = true }))
            .Operation(Entries, (cache, entry) => cache.Set(entry.Key, entry.Value, new MemoryCacheEntryOptions { Size = 1 }))
            .Operation(Keys, (cache, key) => cache.Get(key))
            .Operation(Keys, (cache, key) => cache.Remove(key))
            .Invariant(cache => cache.GetCurrentStatistics()!.CurrentEstimatedSize == cache.Count)
            .Explore();

    public static FuzzSummary NitoAsyncEx() =>
        Linearizable
            .Of(() => new Nito.AsyncEx.AsyncProducerConsumerQueue<int>())
            .Operation(Keys, (queue, item) => queue.EnqueueAsync(item))
            .Operation(queue => queue.DequeueAsync())
            .Operation(queue => queue.OutputAvailableAsync())
            .Operation(queue => queue.CompleteAdding())
            .Once()
            .Explore();

    public static FuzzSummary NonBlocking() =>
        Linearizable
            .Of(() => new Map())
            .Operation((Map map, int key, int value) => map.TryAdd(key, value))
            .Operation((Map map, int key) => map.TryRemove(key, out var value) ? value : -1)
            .Operation((Map map, int key) => map.TryGetValue(key, out var value) ? value : -1)
            .Operation((Map map, int key) => map.AddOrUpdate(key, 1, (_, old) => old + 1))
            .Explore();

    public static FuzzSummary Prometheus() =>
        Linearizable
            .Of(() =>
                global::Prometheus.Metrics.WithCustomRegistry(global::Prometheus.Metrics.NewCustomRegistry()).CreateGauge("g", "", "label")
            )
            .Operation(Keys, (gauge, amount) => gauge.WithLabels("a").Inc(amount))
            .Operation(Keys, (gauge, value) => gauge.WithLabels("a").IncTo(value))
            .Operation(Keys, (gauge, value) => gauge.WithLabels("a").Set(value))
            .Operation(gauge => gauge.WithLabels("a").Value)
            .Explore();

    public static FuzzSummary RateLimiting() =>
        Linearizable
            .Of(() => new ConcurrencyLimiter(new() { PermitLimit = 3 }))
            .Operation(limiter => limiter.AttemptAcquire())
            .Operation(limiter => limiter.GetStatistics())
            .Explore();

    public static FuzzSummary Reactive() =>
        Linearizable
            .Of(() => new BehaviorSubject<int>(0))
            .Operation(Keys, (subject, value) => subject.OnNext(value))
            .SingleCaller("source")
            .Operation(subject => subject.OnCompleted())
            .SingleCaller("source")
            .Once()
            .Operation(subject => subject.Value)
            .Operation(
                subject =>
                {
                    var first = -1;
                    subject.Subscribe(value => Interlocked.CompareExchange(ref first, value, -1)).Dispose();
                    return Volatile.Read(ref first);
                },
                "Subscribe"
            )
            .Explore();

    public static FuzzSummary VisualStudioThreading() =>
        Linearizable
            .Of(() => new Microsoft.VisualStudio.Threading.AsyncQueue<int>())
            .Operation(Keys, (queue, item) => queue.TryEnqueue(item))
            .Operation(queue => queue.TryDequeue(out var item) ? item : 0)
            .Operation(queue => queue.IsCompleted)
            .Operation(queue => queue.Complete())
            .Once()
            .Explore();
}
