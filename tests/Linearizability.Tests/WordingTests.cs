using static Wetware.Linearizability.Tests.Scenarios;

namespace Wetware.Linearizability.Tests;

/// <summary>A report says what helps, and leaves out what does not.</summary>
public sealed class WordingTests
{
    private static readonly Func<Task> s_hang = static async () => await new TaskCompletionSource().Task;

    [Fact]
    public void A_scenario_that_hangs_is_named_plainly()
    {
        var report = Fails(s_hang);
        Assert.Matches(@"client 0 in the scenario waits.*\s+await in WordingTests\.\.cctor", report);
        Assert.Contains("with 0 switches", report, StringComparison.Ordinal);
        Assert.DoesNotContain("\"scenario\"", report, StringComparison.Ordinal);
    }

    [Fact]
    public void A_long_run_of_one_call_is_folded()
    {
        var report = Classes.Fails(Linearizable.Of(static () => new Tickets()).Operation(static one => one.Next()));
        Assert.Matches(
            @"(?s)\| \(\d+ more of Next\(\)\).*first: Next\(\); Next\(\); \(\d+ more.*interleaving:.*\(\d+ more of Next",
            report
        );
    }

    [Fact]
    public void The_class_that_only_declares_the_factory_is_not_under_test()
    {
        var summary = Passes(static () => InParallelAsync(() => Factories.Create().Next(), static () => { }));
        Assert.Contains(summary.Unreached, static line => line.Contains("(Factories.Unused)", StringComparison.Ordinal));

        var create = Factories.Lambda();
        summary = Passes(() => InParallelAsync(() => create().Next(), static () => { }));
        Assert.DoesNotContain(nameof(Factories), summary.ToString(), StringComparison.Ordinal);
        Assert.Contains(summary.Unreached, static line => line.Contains("(Tickets.Next)", StringComparison.Ordinal));
    }

    [Fact]
    public void A_data_race_comes_with_its_fix()
    {
        Assert.Contains("hold one lock at each use", Fails(static () => UseAsync(isLocked: false)), StringComparison.Ordinal);
        Passes(static () => UseAsync(isLocked: true));

        static Task UseAsync(bool isLocked)
        {
            var names = new Dictionary<int, int>();
            return InParallelAsync(() => Locked(names, () => names[1] = 1), () => Locked(isLocked ? names : new object(), names.Clear));
        }
    }

    [Fact]
    public void Volatile_fields_are_not_advised_to_become_volatile()
    {
        var options = Strict with { Programs = 10 };
        var report = Fails(static () => EnterAsync(static () => { }), options);
        Assert.Contains("put Interlocked.MemoryBarrier() between them", report, StringComparison.Ordinal);
        Assert.DoesNotContain("make that volatile", report, StringComparison.Ordinal);
        Passes(static () => EnterAsync(static () => Interlocked.MemoryBarrier()), options);

        static async Task EnterAsync(Action fence)
        {
            var (wants, isAlone) = (new int[2], new bool[2]);
            await InParallelAsync(() => Enter(0), () => Enter(1));
            Assert.False(isAlone[0] && isAlone[1]);

            void Enter(int own)
            {
                Volatile.Write(ref wants[own], 1);
                fence();
                isAlone[own] = Volatile.Read(ref wants[1 - own]) == 0;
            }
        }
    }

    private static class Factories
    {
        public static Tickets Create() => new();

        public static Func<Tickets> Lambda() => static () => new();

        public static Tickets Unused() => new();
    }

    /// <summary>Races only at its thirteenth ticket.</summary>
    private sealed class Tickets
    {
        private int _last;

        public int Next()
        {
            if (Volatile.Read(ref _last) == 12)
            {
                return ++_last;
            }

            return Interlocked.Increment(ref _last);
        }
    }
}
