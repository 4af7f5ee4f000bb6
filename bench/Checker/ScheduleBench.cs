using System.Collections.Concurrent;
using System.Diagnostics;
using FsCheck.Fluent;
using Wetware.Linearizability;

namespace Wetware.Bench.Checker;

/// <summary>
/// What one schedule (one interleaving of threads) costs in the controlled scheduler, <c>Explore</c>, for correct counters of three kinds.
/// </summary>
internal static class ScheduleBench
{
    public static string[] Kinds => ["a locked dictionary with a query", "a concurrent dictionary", "an async semaphore with a timeout"];

    /// <summary>
    /// The mean time of a schedule, without the time that <c>Explore</c> first needs to instrument the code. Throws if <c>Explore</c>
    /// reports a failure, because the counters are correct.
    /// </summary>
    public static TimeSpan Measure(string kind, int programs)
    {
        Explore(kind, programs: 2);
        var clock = Stopwatch.StartNew();
        var runs = Explore(kind, programs);
        return clock.Elapsed / runs;
    }

    private static long Explore(string kind, int programs)
    {
        var way = Array.IndexOf(Kinds, kind);
        return Model
            .Counter()
            .Explore(
                Gen.Constant(CounterCall.Add(1)).ToArbitrary(),
                static () => new Counter(),
                (counter, _) => counter.Next(way),
                new() { Seed = 1, Programs = programs }
            )
            .Runs;
    }

    private sealed class Counter : IDisposable
    {
        private readonly Lock _gate = new();
        private readonly Dictionary<int, long> _parts = [];
        private readonly ConcurrentDictionary<int, long> _shared = [];
        private readonly SemaphoreSlim _turn = new(1);
        private long _count;

        public long Next(int way) =>
            way switch
            {
                0 => NextLocked(),
                1 => _shared.AddOrUpdate(0, 1, static (_, old) => old + 1),
                _ => NextAsync().GetAwaiter().GetResult(),
            };

        public void Dispose() => _turn.Dispose();

        private long NextLocked()
        {
            lock (_gate)
            {
                var part = (int)(_count++ % 4);
                _parts[part] = _parts.GetValueOrDefault(part) + 1;
                return _parts.Values.Sum();
            }
        }

        private async Task<long> NextAsync()
        {
            while (!await _turn.WaitAsync(TimeSpan.FromSeconds(1)))
            {
                await Task.Yield();
            }

            var next = ++_count;
            await Task.Yield();
            _turn.Release();
            return next;
        }
    }
}
