using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using static Scenario;

/// <summary>Small programs with the mechanism that a bug report describes. tests/Published/README.md has their sources.</summary>
public static class RecreatedBugs
{
    private static readonly Dictionary<Type, string> s_helpers = [];

    /// <summary>A writer hands its item to a reader whose cancellation has begun, but does not show yet.</summary>
    public static async Task HandOverToCanceledReader()
    {
        var (reader, isClaimed, isQueued) = (new TaskCompletionSource<int>(), 0, false);
        await InParallelAsync(Cancel, Write);
        Check(reader.Task.IsCompletedSuccessfully || isQueued, "the item is lost");

        bool Claim() => Interlocked.Exchange(ref isClaimed, 1) == 0;

        void Cancel() => _ = Claim() && reader.TrySetCanceled();

        void Write()
        {
            if (IsFixed)
            {
                isQueued = !(Claim() && reader.TrySetResult(1));
            }
            else if (!(isQueued = reader.Task.IsCompleted) && Claim())
            {
                reader.SetResult(1);
            }
        }
    }

    /// <summary>A writer waits under its lock for a cancellation whose synchronous continuation needs that lock.</summary>
    public static Task SynchronousContinuationUnderLock()
    {
        var (gate, stop) = (new object(), new CancellationTokenSource());
        var reader = new TaskCompletionSource(IsFixed ? TaskCreationOptions.RunContinuationsAsynchronously : default);
        var registration = stop.Token.Register(() => reader.TrySetCanceled());
        reader.Task.ContinueWith(_ => Locked(gate, () => { }), TaskContinuationOptions.ExecuteSynchronously);
        return InParallelAsync(stop.Cancel, () => Locked(gate, () => registration.Dispose()));
    }

    /// <summary>A release disposes a waiter's registration under the lock that its callback takes.</summary>
    public static Task RegistrationDisposedUnderLock()
    {
        var (gate, stop, queued) = (new object(), new CancellationTokenSource(), 1);
        var registration = stop.Token.Register(() => Locked(gate, () => queued = 0));
        return InParallelAsync(stop.Cancel, Release);

        void Release()
        {
            Locked(gate, () => (IsFixed || queued == 0 ? default : registration).Dispose());
            registration.Dispose();
        }
    }

    /// <summary>A removal of one value also removes the value of an update that succeeds meanwhile.</summary>
    public static async Task RemoveOfUpdatedValue()
    {
        var item = new StrongBox<int>(1);
        var (cache, isUpdated) = (new ConcurrentDictionary<int, StrongBox<int>> { [0] = item }, false);
        await InParallelAsync(
            () => LockedIfFixed(item, () => _ = item.Value == 1 && cache.TryRemove(0, out var _)),
            () => Locked(item, () => item.Value = (isUpdated = cache.ContainsKey(0)) ? 2 : 1)
        );
        Check(!isUpdated || cache.ContainsKey(0), "the new value was removed");
    }

    /// <summary>A cache updates a value in place that is wider than a word. The fix is a seqlock.</summary>
    public static Task TornValue()
    {
        var (value, version, next) = (Guid.Empty, 0, Guid.AllBitsSet);
        return InParallelAsync(Update, Read);

        void Update()
        {
            Interlocked.Increment(ref version);
            value = next;
            Interlocked.Increment(ref version);
        }

        void Read()
        {
            int before;
            Guid seen;
            do
            {
                before = Volatile.Read(ref version);
                seen = value;

                // A volatile read can pass an earlier plain one.
                Interlocked.MemoryBarrier();
            } while (IsFixed && (before % 2 == 1 || Volatile.Read(ref version) != before));

            Check(seen == Guid.Empty || seen == next, "the value is torn");
        }
    }

    /// <summary>A reference count reaches zero between the check and the increment of a new lifetime.</summary>
    public static Task LifetimeOfDisposedValue()
    {
        var (references, isDisposed) = (1, false);
        return InParallelAsync(
            () => isDisposed = Interlocked.Decrement(ref references) == 0,
            () => Check(!TryAddReference() || !isDisposed, "a disposed value is in use")
        );

        bool TryAddReference()
        {
            var seen = Volatile.Read(ref references);
            return seen > 0
                && (
                    IsFixed
                        ? Interlocked.CompareExchange(ref references, seen + 1, seen) == seen
                        : Interlocked.Increment(ref references) > 0
                );
        }
    }

    /// <summary>A cache that promises one call of the factory calls it before it adds the entry.</summary>
    public static async Task FactoryCalledTwice()
    {
        var (cache, calls) = (new ConcurrentDictionary<int, Lazy<int>>(), 0);
        await InParallelAsync(Get, Get);
        Check(calls == 1, "the factory was called twice");

        int Create() => Interlocked.Increment(ref calls);

        void Get() => _ = cache.GetOrAdd(0, _ => IsFixed ? new(Create) : new(Create())).Value;
    }

    /// <summary>An eviction and a removal both count the same entry.</summary>
    public static async Task SizeDecrementedTwice()
    {
        var (cache, gate, size, isRemoved) = (new ConcurrentDictionary<int, int> { [0] = 0 }, new object(), 1, false);
        await InParallelAsync(Evict, Remove);
        Check(size == 0, "the size has drifted");

        void Evict() => Locked(gate, () =>
            {
                if (!isRemoved)
                {
                    cache.TryRemove(0, out _);
                    MarkRemoved();
                }
            });

        void Remove()
        {
            if (cache.TryRemove(0, out _))
            {
                Locked(gate, MarkRemoved);
            }
        }

        void MarkRemoved()
        {
            size -= IsFixed && isRemoved ? 0 : 1;
            isRemoved = true;
        }
    }

    /// <summary>A serializer caches the properties of each type in a plain dictionary.</summary>
    public static Task CachedProperties()
    {
        IDictionary<Type, int> cache = IsFixed ? new ConcurrentDictionary<Type, int>() : new Dictionary<Type, int>();
        return InParallelAsync(Inspect, Inspect);

        void Inspect() => cache[typeof(int)] = cache.TryGetValue(typeof(int), out var count) ? count : 1;
    }

    /// <summary>Deserializers on several threads share a static cache that fills on first use.</summary>
    public static Task StaticCache()
    {
        return InParallelAsync(Deserialize, Deserialize);

        static void Deserialize()
        {
            var cache = IsFixed ? [] : s_helpers;
            if (!cache.ContainsKey(typeof(int)))
            {
                cache[typeof(int)] = "helper";
            }
        }
    }

    private static void Locked(object gate, Action work)
    {
        lock (gate)
        {
            work();
        }
    }
}
