using System.Globalization;
using System.Reflection.Emit;
using System.Text.Json;
using Wetware.Linearizability.Tests.Races;
using static Wetware.Linearizability.Tests.Scenarios;

namespace Wetware.Linearizability.Tests;

public sealed class DataRaceTests
{
    private static object? s_instance;

    [ThreadStatic]
    private static int s_visits;

    public static TheoryData<string> Unsafe() => [.. SharedObjects.Unsafe().Keys];

    public static TheoryData<string> Safe() => [.. SharedObjects.Safe().Keys];

    [Theory]
    [MemberData(nameof(Unsafe))]
    [Long]
    public void An_unlocked_use_is_a_race_with_both_lines_and_a_locked_one_is_none(string name)
    {
        var report = Fails(UnlockedAsync);
        Assert.Matches(@"^data race: .*(\n  task \d: .* at SharedObjects\.cs:\d+){2}\n", report);
        Assert.Equal(report, Fails(UnlockedAsync));
        Assert.Equal(120, Passes(() => UseAsync(name, isLocked: true)).Runs);

        Task UnlockedAsync() => UseAsync(name, isLocked: false);
    }

    [Theory]
    [MemberData(nameof(Safe))]
    [Long]
    public void Safe_sharing_raises_no_alarm(string name) =>
        Assert.Equal(
            120,
            Passes(() =>
            {
                var (first, second) = SharedObjects.Safe()[name]();
                return InParallelAsync(first, second);
            }).Runs
        );

    [Fact]
    public void Accesses_that_are_far_apart_are_brought_together_by_the_next_run()
    {
        var report = Fails(
            () =>
            {
                var list = new List<int>();
                return InParallelAsync(() => Amid(() => list.Add(1)), () => Amid(() => _ = list.Sum()));
            },
            Small with
            {
                Programs = 1,
                Schedules = 2,
            }
        );
        Assert.StartsWith("data race: two threads use one List", report, StringComparison.Ordinal);

        static void Amid(Action access)
        {
            var own = new int[1];
            for (var step = 0; step < 400; step++)
            {
                own[0]++;
                (step == 200 ? access : null)?.Invoke();
            }
        }
    }

    [Theory]
    [InlineData("field")]
    [InlineData("element")]
    [InlineData("reference")]
    [InlineData("default")]
    public void A_wide_struct_tears_unless_the_reader_checks_a_version(string place)
    {
        Assert.Contains("next part of the struct", Fails(() => TearAsync(place, checksVersion: false)), StringComparison.Ordinal);
        Passes(() => TearAsync(place, checksVersion: true));
    }

    [Theory]
    [InlineData("span")]
    [InlineData("array")]
    [InlineData("bytes")]
    public void A_copy_tears_unless_the_reader_checks_a_version(string way)
    {
        Assert.StartsWith("the scenario threw TrueException", Fails(() => CopyAsync(way, checksVersion: false)), StringComparison.Ordinal);
        Passes(() => CopyAsync(way, checksVersion: true));
    }

    [Fact]
    public void A_nullable_struct_tears_when_it_is_cleared() =>
        Assert.Contains(
            "next part of the struct",
            Fails(static () =>
            {
                long? deadline = 5;
                return InParallelAsync(() => deadline = null, () => Check(deadline));

                static void Check(long? seen) => Assert.True(seen is null or 5);
            }),
            StringComparison.Ordinal
        );

    [Fact]
    public void Threads_switch_after_a_setting_of_a_safe_type_has_changed()
    {
        Assert.StartsWith("the scenario threw EqualException", Fails(() => FormatAsync(isShared: true)), StringComparison.Ordinal);
        Passes(() => FormatAsync(isShared: false));

        static Task FormatAsync(bool isShared)
        {
            var one = new NumberFormatInfo();
            var other = isShared ? one : new();
            return InParallelAsync(() => Format(one, "$"), () => Format(other, "E"));
        }

        static void Format(NumberFormatInfo format, string symbol)
        {
            format.CurrencySymbol = symbol;
            Assert.Equal($"{symbol}1.00", 1m.ToString("C", format));
        }
    }

    [Fact]
    public void Threads_switch_before_a_struct_uses_an_object_that_it_has_taken_out_of_a_lock()
    {
        Assert.Contains(nameof(ObjectDisposedException), Fails(() => ReloadAsync(isCloned: false)), StringComparison.Ordinal);
        Passes(() => ReloadAsync(isCloned: true));

        static Task ReloadAsync(bool isCloned)
        {
            var (document, gate) = (JsonDocument.Parse("1"), new object());
            return InParallelAsync(Reload, () => Assert.True(Read().GetInt32() > 0));

            void Reload()
            {
                lock (gate)
                {
                    document.Dispose();
                    document = JsonDocument.Parse("2");
                }
            }

            JsonElement Read()
            {
                lock (gate)
                {
                    return isCloned ? document.RootElement.Clone() : document.RootElement;
                }
            }
        }
    }

    [Fact]
    public void Static_fields_that_cannot_be_restored_are_listed_or_fail()
    {
        var summary = Passes(static () => Task.Run(static () => Log.Stream.WriteByte(1)));
        Assert.Contains(new Gap(GapKinds.StaticFields, "Log (with a MemoryStream)"), summary.Unchecked);
        Passes(static () => Task.Run(static () => Assert.NotEmpty(Huge.Items)));
        Assert.Contains(
            "Accepts = GapKinds.StaticFields",
            Fails(static () => Task.Run(static () => Huge.Cache ??= new()), Strict),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void A_static_signal_that_a_run_sets_fails_unless_that_is_accepted()
    {
        Passes(static () => Task.Run(static () => Assert.False(Signals.Stop.IsCancellationRequested)));
        Assert.Matches(
            @"Signals \(with a CancellationTokenSource\).*Accepts = GapKinds\.StaticFields",
            Fails(static () => Task.Run(Signals.Stop.Cancel), Strict)
        );
        Assert.Contains(
            "Signals (with a TaskCompletionSource)",
            Fails(static () => Task.Run(static () => Signals.Ready.TrySetResult(1)), Strict),
            StringComparison.Ordinal
        );
        Passes(static () => Task.Run(Signals.Stop.Cancel), Strict with { Accepts = GapKinds.StaticFields });
    }

    [Fact]
    public void Each_run_can_define_a_type_in_a_static_module_once()
    {
        Passes(static () => Task.Run(static () => Proxies.Module.DefineType("Proxy").CreateType()));
        Assert.Contains(nameof(ArgumentException), Fails(static () => InParallelAsync(Define, Define)), StringComparison.Ordinal);

        static void Define() => Proxies.Module.DefineType("Proxy").CreateType();
    }

    [Fact]
    public void A_lazy_static_field_races_in_any_run() =>
        Assert.Contains(
            "is preempted before: write s_instance",
            Fails(static async () =>
            {
                var both = await Task.WhenAll(Task.Run(static () => s_instance ??= new()), Task.Run(static () => s_instance ??= new()));
                Assert.Same(both[0], both[1]);
            }),
            StringComparison.Ordinal
        );

    [Fact]
    public void Static_fields_and_their_objects_start_anew_unless_the_test_accepts_that_they_stay()
    {
        Assert.DoesNotContain(Passes(VisitAsync).Unchecked, gap => gap.Name == nameof(Visits));
        Fails(VisitAsync, Small with { Accepts = GapKinds.StaticFields });

        static Task VisitAsync() =>
            Task.Run(static () =>
            {
                Assert.Equal((0, 1, false), (s_visits++, Visits.Seen.Count, Visits.Lazy.IsValueCreated));
                Visits.Seen.Add(Visits.Lazy.Value, 1);
            });
    }

    [Fact]
    public void What_a_static_constructor_does_to_another_type_stays()
    {
        var summary = Passes(static () =>
            Task.Run(static () =>
            {
                var first = Id<int>.Value;
                Assert.NotEqual(first, Random.Shared.Next(20) == 0 ? Id<long>.Value : 0);
            })
        );
        Assert.DoesNotContain(summary.Unchecked, gap => gap.Kind == GapKinds.StaticFields);
    }

    private static Task UseAsync(string name, bool isLocked)
    {
        var (first, second) = SharedObjects.Unsafe()[name]();
        var gate = new object();
        return InParallelAsync(() => Locked(gate, first), () => Locked(isLocked ? gate : new(), second));
    }

    private static Task TearAsync(string place, bool checksVersion)
    {
        var pair = ("a", 1L);
        (string, long)[] pairs = [pair];
        var version = 0;
        return InParallelAsync(Write, Read);

        void Write()
        {
            Interlocked.Increment(ref version);
            var next = ("b", 2L);
            switch (place)
            {
                case "field":
                    pair = next;
                    break;
                case "element":
                    pairs[0] = next;
                    break;
                case "reference":
                    Assign(ref pair, next);
                    break;
                default:
                    pair = default;
                    break;
            }

            Interlocked.Increment(ref version);
        }

        void Read()
        {
            var before = Volatile.Read(ref version);
            var seen = place == "element" ? pairs[0] : pair;
            var isStale = checksVersion && (before % 2 == 1 || Volatile.Read(ref version) != before);
            Assert.True(isStale || seen is ("a", 1) or ("b", 2) or (null, 0));
        }

        static void Assign<T>(ref T target, T value) => target = value;
    }

    private static Task CopyAsync(string way, bool checksVersion)
    {
        var (shared, version) = (new int[2], 0);
        return InParallelAsync(Write, Read);

        void Write()
        {
            Interlocked.Increment(ref version);
            Copy([1, 1], shared);
            Interlocked.Increment(ref version);
        }

        void Read()
        {
            var (before, seen) = (Volatile.Read(ref version), new int[2]);
            Copy(shared, seen);
            Assert.True((checksVersion && (before % 2 == 1 || Volatile.Read(ref version) != before)) || seen[0] == seen[1]);
        }

        void Copy(int[] from, int[] to)
        {
            switch (way)
            {
                case "span":
                    from.AsSpan().CopyTo(to);
                    break;
                case "array":
                    Array.Copy(from, to, 2);
                    break;
                default:
                    Buffer.BlockCopy(from, 0, to, 0, 8);
                    break;
            }
        }
    }

    private static class Log
    {
        public static readonly MemoryStream Stream = new();
    }

    private static class Signals
    {
        public static readonly CancellationTokenSource Stop = new();
        public static readonly TaskCompletionSource<int> Ready = new();
    }

    private static class Proxies
    {
        public static readonly ModuleBuilder Module = AssemblyBuilder
            .DefineDynamicAssembly(new("Proxies"), AssemblyBuilderAccess.RunAndCollect)
            .DefineDynamicModule("Proxies");
    }

    private static class Huge
    {
        public static readonly object[] Items = [.. Enumerable.Range(0, 110_000).Select(static _ => new object())];

        public static object? Cache { get; set; }
    }

    private static class Visits
    {
        public static readonly Dictionary<string, int> Seen = new() { ["first"] = 1 };
        public static readonly Lazy<string> Lazy = new(static () => "second");
    }

    private static class Registry
    {
        public static int Last { get; set; }
    }

    private static class Id<T>
    {
        static Id() => Value = ++Registry.Last;

        public static int Value { get; }
    }
}
