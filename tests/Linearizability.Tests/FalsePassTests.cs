using System.Collections;
using System.Collections.Immutable;
using System.Collections.Specialized;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Xml;
using System.Xml.Linq;

namespace Wetware.Linearizability.Tests;

/// <summary>Unusual values and mistakes in a model must not make a broken system pass.</summary>
public sealed class FalsePassTests
{
    [Fact]
    public void Values_are_equal_exactly_if_their_content_is()
    {
        Func<int, object>[] kinds =
        [
            i => new XmlDocument { InnerXml = $"<a>{i}</a>" },
            i => new XElement("a", i),
            i => JsonNode.Parse($"{{\"a\":[{i}]}}")!,
            i => JsonSerializer.SerializeToElement(new[] { i }),
            i => new NameValueCollection { ["a"] = $"{i}" },
            i => new Page(i),
            i => new Rows(i),
            i => new Sealed(i),
            i => new Tagged(i),
            i => i == 1 ? default : ImmutableArray<int>.Empty,
            i => i == 2 ? default(ImmutableArray<int>) : Array.Empty<int>(),
            i => Pair<int>.Of(i),
            i => (0, Pair<string>.Of($"{i}")),
            i => "ab".GroupBy(_ => i).First(),
            i => new int[i, 2 / i],
            i => new { Items = new[] { i } },
            i => new ReadOnlyMemory<int>([i]),
            i => new OrderedDictionary<int, int> { [i] = 0, [3 - i] = 0 },
            i => new OrderedDictionary<int, int> { [i] = 0, [3 - i] = 0 }.AsReadOnly<int, int>(),
            i => new SortedSet<int>([1, 2], Comparer<int>.Create((a, b) => i == 1 ? a - b : b - a)),
            i => new HashSet<int[]> { new[] { 1 }, new[] { 2 }, new[] { i } },
        ];
        Assert.All(kinds, value =>
            Assert.Equal((Verdict.NotLinearizable, Verdict.Linearizable), (Read(value, 1).Verdict, Read(value, 2).Verdict))
        );
    }

    [Fact]
    public void A_sorted_set_has_an_order_and_a_hash_set_has_none()
    {
        Assert.Equal(Verdict.NotLinearizable, Read(i => i == 2 ? ImmutableSortedSet.Create(1, 2) : new[] { 2, 1 }, 3).Verdict);
        Assert.Equal(Verdict.Linearizable, Read(i => i == 2 ? new HashSet<int> { 1, 2 } : new[] { 2, 1 }, 3).Verdict);
    }

    [Fact]
    public void A_type_that_cannot_be_compared_gets_its_remedy()
    {
        var keys = Assert.Throws<NotSupportedException>(() =>
            Model.Map<Account, int>().InTurn((new(Verb.Write, new(), 1), null), (new(Verb.Read, new()), null))
        );
        var circle = new List<object>();
        circle.Add(circle);
        var endless = Assert.Throws<NotSupportedException>(() => Read(_ => circle, 2));
        var hidden = Assert.Throws<NotSupportedException>(() => Read(i => new Cursor(i), 1));
        Assert.All([keys.Message, hidden.Message, endless.Message, Read(_ => new Account(), 2).Explanation], text =>
            Assert.Contains("Equals and GetHashCode", text, StringComparison.Ordinal)
        );
    }

    [Fact]
    public void The_layout_of_a_collection_does_not_count() => Assert.Equal(Verdict.Linearizable, Read(i => new Padded(i), 3).Verdict);

    [Fact]
    public void Inline_arrays_work_as_states_calls_and_outputs()
    {
        var swap = Model.Create(Pair<int>.Of(0), (Pair<int> state, Pair<int> call) => (call, state));
        Assert.Equal(Verdict.Linearizable, Swap(1).Verdict);
        Assert.Contains("Pair(0, 7)", Swap(7).Explanation, StringComparison.Ordinal);
        Assert.Equal(Verdict.NotLinearizable, Swap(7).Verdict);

        CheckResult Swap(int seen) => swap.InTurn((Pair<int>.Of(1), Pair<int>.Of(0)), (Pair<int>.Of(2), Pair<int>.Of(seen)));
    }

    [Fact]
    public void A_change_in_place_is_noticed_at_any_step_and_depth()
    {
        Refused(new Account(), account => account.Balance -= 7);
        Refused(new PriorityQueue<int, int>(), queue => queue.Enqueue(1, 1));
        Refused(Pair<Account>.Of(new()), pair => pair[1].Balance++);
        Refused(new StringBuilder(), text => text.Append('a'));
        Refused(new List<int> { 1 }, list => list.Clear());
        Refused(ImmutableList.Create(new Dictionary<int, Account[]> { [0] = [new()] }), deep => deep[0][0][0].Balance++);

        static void Refused<T>(T initial, Action<T> change)
        {
            var model = Model.Create(initial, (T state, int call) =>
            {
                (call == 100 ? change : null)?.Invoke(state);
                return (state, 0);
            });
            var failure = Assert.Throws<InvalidOperationException>(() =>
                model.InTurn([.. Enumerable.Range(0, 101).Select(call => (call, 0))])
            );
            Assert.Contains("'100' changes the state", failure.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void A_pass_is_replayed_without_caches()
    {
        var sloppy = Model.Counter() with { StateComparer = EqualityComparer<long>.Create((_, _) => true, _ => 0) };
        Assert.Equal(Verdict.NotLinearizable, sloppy.InTurn((CounterCall.Add(1), 1), (CounterCall.Add(1), 1)).Verdict);
        var hidden = 0;
        Assert.Equal(Verdict.NotLinearizable, Model.Create(0, (int state, int _) => (state, ++hidden)).InTurn((0, 1), (0, 1)).Verdict);
    }

    [Fact]
    public void Shortcuts_do_not_override_a_users_comparison()
    {
        var strict = Model.Queue<int>() with { OutputMatches = (_, expected, recorded) => Equals(expected, recorded) };
        Assert.Equal(Verdict.NotLinearizable, strict.InTurn((new(Verb.Enqueue, 1), "full")).Verdict);
    }

    [Fact]
    public void Without_a_known_outcome_nothing_is_decided()
    {
        var add = new Operation<CounterCall, long?>(0, CounterCall.Add(1), null, 0, 1);
        var result = Model.Counter().Check([add with { Outcome = CallOutcome.Failed }, add with { Outcome = CallOutcome.Unknown }]);
        Assert.Equal((Verdict.Undecided, new CallCounts(0, 1, 1, 0)), (result.Verdict, result.Counts));
        Assert.Equal(new(3, 0, 0, 2), Model.Counter().Check([add, add, add with { Invoked = 2, Returned = 3 }]).Counts);
    }

    [Fact]
    public void A_buffer_that_is_reused_for_outputs_is_refused()
    {
        var recorder = new Recorder<string, (int, byte[])>();
        byte[] buffer = [9];
        recorder.Record(0, "read", () => (1, buffer));
        Assert.Single(recorder.ToHistory());
        buffer[0] = 1;
        Assert.Contains("record a copy", Assert.Throws<InvalidOperationException>(recorder.ToHistory).Message, StringComparison.Ordinal);
    }

    private static CheckResult Read(Func<int, object> value, int read) =>
        Model
            .Register<object>()
            .InTurn((new(Verb.Write, value(1)), null), (new(Verb.Write, value(2)), null), (new(Verb.Read), value(read)));

    private sealed class Account
    {
        public int Balance { get; set; } = 10;
    }

    private sealed record Page(int Version) : IEnumerable
    {
        public IEnumerator GetEnumerator() => "rows".GetEnumerator();
    }

    private sealed class Rows(int version) : List<int>
    {
        public int Version => version;
    }

    private sealed class Sealed(int secret) : List<int>
    {
        public override bool Equals(object? obj) => obj is Sealed other && other.GetHashCode() == secret;

        public override int GetHashCode() => secret;
    }

    private sealed class Tagged(int tag) : List<int>
    {
        private readonly Lock _gate = new();

        public bool Has(int wanted)
        {
            lock (_gate)
            {
                return tag == wanted;
            }
        }
    }

    private sealed class Cursor(int position) : IEnumerable
    {
        public bool IsAt(int wanted) => position == wanted;

        public IEnumerator GetEnumerator() => "rows".GetEnumerator();
    }

    private sealed class Padded(int start) : IEnumerable
    {
        public IEnumerator GetEnumerator() => (new string(' ', start) + "rows")[start..].GetEnumerator();
    }

    [InlineArray(2)]
    private struct Pair<T>
    {
        private T _first;

        public static Pair<T> Of(T second)
        {
            var pair = default(Pair<T>);
            pair[1] = second;
            return pair;
        }
    }
}
