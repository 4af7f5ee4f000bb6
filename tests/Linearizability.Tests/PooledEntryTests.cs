using System.Collections.Concurrent;

namespace Wetware.Linearizability.Tests;

/// <summary>An ABA problem lets two threads into a critical section, and only a further preemption there shows it.</summary>
[Long]
public sealed class PooledEntryTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_lock_that_was_reused_for_another_key_is_found_by_default(ulong seed)
    {
        var options = new ExploreOptions { Seed = seed, ReportFolder = null };
        Assert.StartsWith("not linearizable", Classes.Fails(Test(checksKey: false), options), StringComparison.Ordinal);
        Classes.Passes(Test(checksKey: true));
    }

    private static Linearizable<Counters> Test(bool checksKey) =>
        Linearizable.Of(() => new Counters(checksKey)).Operation(static (Counters one, bool isOdd) => one.Bump(isOdd ? 1 : 0));

    private sealed class Counters(bool checksKey)
    {
        private readonly ConcurrentDictionary<int, Entry> _entries = new();
        private readonly ConcurrentQueue<Entry> _pool = new();
        private readonly int[] _counts = new int[2];

        public int Bump(int key)
        {
            var entry = Acquire(key);
            entry.Gate.Wait();
            var count = ++_counts[key];
            lock (entry)
            {
                entry.Gate.Release();
                if (--entry.Users > 0)
                {
                    return count;
                }

                _entries.TryRemove(entry.Key, out _);
            }

            _pool.Enqueue(entry);
            return count;
        }

        private Entry Acquire(int key)
        {
            while (true)
            {
                var isKnown = _entries.TryGetValue(key, out var entry);
                entry ??= _pool.TryDequeue(out var pooled) ? pooled : new();
                lock (entry)
                {
                    if (isKnown ? entry.Users > 0 && (!checksKey || entry.Key == key) : _entries.TryAdd(entry.Key = key, entry))
                    {
                        entry.Users++;
                        return entry;
                    }
                }
            }
        }
    }

    private sealed class Entry
    {
        public int Key { get; set; }

        public int Users { get; set; }

        public SemaphoreSlim Gate { get; } = new(1, 1);
    }
}
