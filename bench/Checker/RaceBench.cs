using System.Diagnostics;
using CsCheck;
using FsCheck.Fluent;
using Wetware.Linearizability;
using Gen = CsCheck.Gen;

namespace Wetware.Bench.Checker;

/// <summary>Which races Explore and CsCheck's SampleParallel find without a model, and how soon. Neither time includes shrinking.</summary>
internal static class RaceBench
{
    private static readonly TimeSpan s_searchMax = TimeSpan.FromSeconds(5);

    /// <summary>Returns a row for each race. Throws if a tool reports a race in a correct twin.</summary>
    public static IEnumerable<(string Race, SearchTime Own, SearchTime Rival)> Measure(ulong seed, bool isSmoke)
    {
        foreach (var (name, create) in RacyObjects.All.Take(isSmoke ? 1 : int.MaxValue))
        {
            // The twin also warms both tools up.
            Explore(() => RacyObjects.Locked(create()), new() { Seed = seed, Programs = isSmoke ? 1 : 20 });
            Sample(() => RacyObjects.Locked(create()), TimeSpan.FromSeconds(isSmoke ? 0 : 1));
            var own = Time(() => Explore(create, new() { Seed = seed }));
            var rival = Time(() => Sample(create, isSmoke ? TimeSpan.Zero : s_searchMax));
            yield return (name, own, rival);
        }
    }

    private static SearchTime Time(Action search)
    {
        var clock = Stopwatch.StartNew();
        try
        {
            search();
            return new(IsMissed: true, clock.Elapsed);
        }
        catch (Exception failure) when (failure is LinearizabilityException or CsCheckException)
        {
            return new(IsMissed: false, clock.Elapsed);
        }
    }

    private static void Explore(Func<Func<int, int>> create, ExploreOptions options) =>
        Linearizable
            .Of(create)
            .Operation(FsCheck.Fluent.Gen.Choose(0, 3).ToArbitrary(), static (one, call) => one(call))
            .Explore(options with { ShrinkSchedules = 0, ReportFolder = null });

    /// <summary>
    /// CsCheck compares final states, and no results. So the state includes the result of each call, and of a last read. Its search runs in
    /// small batches, because it spends the rest of a batch on shrinking.
    /// </summary>
    private static void Sample(Func<Func<int, int>> create, TimeSpan limit)
    {
        var clock = Stopwatch.StartNew();
        do
        {
            Gen.Const(() => new Recorded(create()))
                .SampleParallel(
                    Gen.Int[0, 3].Select(static call => Tuple.Create(call)).Operation<Recorded>(static (one, call) => one.Make(call)),
                    equal: static (one, other) => one.HasResultsOf(other),
                    iter: 10
                );
        } while (clock.Elapsed < limit);
    }

    /// <summary>A search that has missed the race sorts after all that have found it.</summary>
    internal sealed record SearchTime(bool IsMissed, TimeSpan Elapsed) : IComparable
    {
        public int CompareTo(object? obj) => obj is SearchTime other ? (IsMissed, Elapsed).CompareTo((other.IsMissed, other.Elapsed)) : 1;

        public override string ToString() => IsMissed ? $"not in {Elapsed.TotalSeconds:0} s" : $"{Elapsed.TotalMilliseconds:0} ms";
    }

    private sealed class Recorded(Func<int, int> system)
    {
        private readonly System.Collections.Concurrent.ConcurrentDictionary<object, int> _results = new(ReferenceEqualityComparer.Instance);
        private readonly Lazy<int> _last = new(() => system(0));

        public void Make(Tuple<int> call) => _results[call] = system(call.Item1);

        public bool HasResultsOf(Recorded other) =>
            _last.Value == other._last.Value && _results.All(one => other._results[one.Key] == one.Value);
    }
}
