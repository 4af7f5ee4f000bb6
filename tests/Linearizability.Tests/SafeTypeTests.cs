using System.Collections.Concurrent;
using System.Text;
using Wetware.Linearizability.Races;
using Wetware.Linearizability.Tests.Races;
using static Wetware.Linearizability.Tests.Scenarios;

namespace Wetware.Linearizability.Tests;

/// <summary>The race detector trusts only the types that are shown to be safe.</summary>
public sealed class SafeTypeTests
{
    [Fact]
    [Long]
    public void Each_trusted_type_gives_right_results_on_real_threads()
    {
        var used = SafeObjects.Create().SelectMany(static one => NamesOf(one.Shared.GetType()));
        Assert.Empty(KnownTypes.Immutable.Concat(KnownTypes.Synchronized).Except(used, StringComparer.Ordinal));
        Assert.Empty(Enumerable.Range(0, 200).SelectMany(static _ => FindWrong(SafeObjects.Create())).Distinct(StringComparer.Ordinal));

        static IEnumerable<string> NamesOf(Type? type) => type is null ? [] : NamesOf(type.BaseType).Append($"{type}".Split('[')[0]);
    }

    [Fact]
    [Long]
    public void The_same_threads_break_a_type_that_is_not_safe()
    {
        var text = new StringBuilder();
        (object, Func<int, bool>) use = (text, number => text.Clear().Insert(0, "a", 100 * number).Length == 100 * number);
        Assert.NotEmpty(Enumerable.Range(0, 5_000).SelectMany(_ => FindWrong([use])).Take(1));
    }

    [Fact]
    public void A_conflict_on_an_unverified_type_is_listed_and_fails_a_strict_test()
    {
        Assert.Contains(Passes(RenameAsync).Unchecked, static gap => gap.Kind == GapKinds.SharedObject);
        Assert.Contains("ProcessStartInfo", Fails(RenameAsync, Strict), StringComparison.Ordinal);

        static Task RenameAsync()
        {
            var start = new System.Diagnostics.ProcessStartInfo();
            return InParallelAsync(() => start.FileName = "a", () => start.FileName = "b");
        }
    }

    [Fact]
    public void A_name_or_a_safe_base_class_does_not_make_added_state_safe()
    {
        using var response = new HttpResponseMessage();
        Type[] types = [typeof(SettableClock), typeof(SyncState), typeof(System.Reflection.Emit.TypeBuilder), response.Content.GetType()];
        Assert.All(types, static type => Assert.Equal(Safety.Unverified, ThreadSafety.Of(type)));
        Assert.Equal(Safety.Immutable, ThreadSafety.Of(typeof(PlainClock)));
    }

    [Fact]
    [Long]
    public void Only_a_writable_encoding_is_listed_as_keeping_its_state()
    {
        Assert.Contains(Use((Encoding)Encoding.ASCII.Clone()).Unchecked, static gap => gap.Kind == GapKinds.CapturedObject);
        Assert.DoesNotContain(Use(Encoding.ASCII).Unchecked, static gap => gap.Kind == GapKinds.CapturedObject);

        static FuzzSummary Use(Encoding encoding) => Passes(() => Task.Run(() => encoding.GetBytes("a")));
    }

    [Fact]
    [Long]
    public void Threads_switch_between_setting_a_fallback_and_using_it()
    {
        Assert.StartsWith("the scenario threw EqualException", Fails(() => EncodeAsync(isShared: true)), StringComparison.Ordinal);
        Passes(() => EncodeAsync(isShared: false));

        static Task EncodeAsync(bool isShared)
        {
            var one = (Encoding)Encoding.ASCII.Clone();
            var other = isShared ? one : (Encoding)one.Clone();
            return InParallelAsync(() => Encode(one, "a"), () => Encode(other, "b"));
        }

        static void Encode(Encoding encoding, string fallback)
        {
            encoding.EncoderFallback = new EncoderReplacementFallback(fallback);
            Assert.Equal(fallback, encoding.GetString(encoding.GetBytes("é")));
        }
    }

    /// <summary>Two threads begin to use each object at once, one with even numbers and one with odd.</summary>
    private static ConcurrentQueue<string> FindWrong((object Shared, Func<int, bool> Use)[] objects)
    {
        var wrong = new ConcurrentQueue<string>();
        using var start = new Barrier(2);
        var other = new Thread(() => Use(1));
        other.Start();
        Use(0);
        other.Join();
        return wrong;

        void Use(int first)
        {
            foreach (var (shared, use) in objects)
            {
                start.SignalAndWait(CancellationToken.None);
                if (Record.Exception(() => Assert.True(Enumerable.Range(0, 32).All(number => use(first + (2 * number))))) is { } thrown)
                {
                    wrong.Enqueue($"{shared.GetType().Name}: {thrown.Message}");
                }
            }
        }
    }

    private sealed class PlainClock : TimeProvider;

    private sealed class SettableClock : TimeProvider
    {
        public DateTimeOffset Now { get; set; }
    }

    private sealed record SyncState(List<int> Items);
}
