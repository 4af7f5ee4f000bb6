using System.Reactive.Subjects;
using System.Threading.RateLimiting;
using Autofac;
using CommunityToolkit.Mvvm.Messaging;
using ConcurrentCollections;
using DynamicData;
using FsCheck;
using FsCheck.Fluent;
using LazyCache;
using Microsoft.Extensions.Caching.Memory;
using Polly;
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

    public static FuzzSummary Autofac() =>
        Linearizable
            .Of(() =>
            {
                var builder = new ContainerBuilder();
                builder.Register(_ => new int[1]).SingleInstance();
                return builder.Build();
            })
            .Operation(container => Interlocked.Increment(ref container.Resolve<int[]>()[0]))
            .Operation(container => container.BeginLifetimeScope().Dispose())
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

    public static FuzzSummary DynamicData() =>
        Linearizable
            .Of(() => new SourceCache<(int Key, int Value), int>(entry => entry.Key))
            .Operation(Entries, (cache, entry) => cache.AddOrUpdate(entry))
            .Operation(Keys, (cache, key) => cache.RemoveKey(key))
            .Operation(Keys, (cache, key) => cache.Lookup(key).HasValue)
            .Operation(cache => cache.Items)
            .Explore();

    public static FuzzSummary FakeTimeProvider() =>
        Linearizable
            .Of(() => new Microsoft.Extensions.Time.Testing.FakeTimeProvider())
            .Operation(Keys, (clock, seconds) => clock.Advance(TimeSpan.FromSeconds(seconds)))
            .Operation(clock => clock.GetUtcNow())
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

    public static FuzzSummary Messenger() =>
        Linearizable
            .Of(() => (Messenger: new StrongReferenceMessenger(), Recipient: new object()))
            .Operation(Keys, (both, token) => both.Messenger.Register<object, string, int>(both.Recipient, token, (_, _) => { }))
            .Operation(Keys, (both, token) => both.Messenger.Unregister<string, int>(both.Recipient, token))
            .Operation(Keys, (both, token) => both.Messenger.IsRegistered<string, int>(both.Recipient, token))
            .Explore();

    public static FuzzSummary NewtonsoftJson() =>
        Linearizable
            .Of(() => new Newtonsoft.Json.Serialization.DefaultContractResolver())
            .Operation(resolver => resolver.ResolveContract(typeof(int)).UnderlyingType.Name)
            .Operation(resolver => resolver.ResolveContract(typeof(string)) == resolver.ResolveContract(typeof(string)))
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

    public static FuzzSummary NodaTime() =>
        Linearizable
            .Of(() => new NodaTime.Testing.FakeClock(default, global::NodaTime.Duration.FromSeconds(1)))
            .Operation(Keys, (clock, days) => clock.AdvanceDays(days))
            .Operation(clock => clock.GetCurrentInstant())
            .Explore();

    public static FuzzSummary NonBlocking() =>
        Linearizable
            .Of(() => new Map())
            .Operation((Map map, int key, int value) => map.TryAdd(key, value))
            .Operation((Map map, int key) => map.TryRemove(key, out var value) ? value : -1)
            .Operation((Map map, int key) => map.TryGetValue(key, out var value) ? value : -1)
            .Operation((Map map, int key) => map.AddOrUpdate(key, 1, (_, old) => old + 1))
            .Explore();

    public static FuzzSummary ObjectPool() =>
        Linearizable
            .Of(() => Microsoft.Extensions.ObjectPool.ObjectPool.Create<System.Text.StringBuilder>())
            .Operation(
                Keys,
                (pool, digit) =>
                {
                    var builder = pool.Get();
                    var text = builder.Append(digit).ToString();
                    pool.Return(builder.Clear());
                    return text;
                },
                "Format"
            )
            .Explore();

    public static FuzzSummary Polly() =>
        Linearizable
            .Of(() => new Polly.Registry.ResiliencePipelineRegistry<int>())
            .Operation(Keys, (registry, key) => registry.TryAddBuilder(key, (builder, _) => builder.AddRetry(new())))
            .Operation(Keys, (registry, key) => registry.TryGetPipeline(key, out var pipeline) ? pipeline.Execute(() => key) : 0)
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

    public static FuzzSummary RecyclableMemoryStream() =>
        Linearizable
            .Of(() => new Microsoft.IO.RecyclableMemoryStreamManager(new() { BlockSize = 2 }))
            .Operation(
                (Microsoft.IO.RecyclableMemoryStreamManager manager, int number) =>
                {
                    using var stream = manager.GetStream();
                    stream.Write(BitConverter.GetBytes(number));
                    return stream.ToArray();
                },
                "Copy"
            )
            .Invariant(manager => manager.SmallPoolInUseSize == 0)
            .Explore();

    public static FuzzSummary Serilog() =>
        Linearizable
            .Of(() => new Serilog.Core.LoggingLevelSwitch())
            .Operation(Keys, (levels, level) => levels.MinimumLevel = (Serilog.Events.LogEventLevel)level)
            .Operation(levels => levels.MinimumLevel)
            .Explore();

    public static FuzzSummary StringPool() =>
        Linearizable
            .Of(() => new CommunityToolkit.HighPerformance.Buffers.StringPool(32))
            .Operation(Keys, (pool, key) => pool.GetOrAdd($"{key}".AsSpan()))
            .Operation(Keys, (pool, key) => pool.TryGet($"{key}", out _))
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
