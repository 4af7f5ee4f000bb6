using System.Collections.Immutable;
using Wetware.Core;
using Wetware.Testing;
using Register = Wetware.Linearizability.RegisterCall<int>;

namespace Wetware.Linearizability.Tests;

public sealed class CheckerTests
{
    [Fact]
    [Long]
    public void Agrees_with_trying_every_order_and_its_counterexamples_fail()
    {
        var (random, model, verdicts) = (new Prng(Property.Seed()), Model.CasRegister<int>(), new int[3]);
        var twin = Model.Nondeterministic(0, (int state, Register call) => new[] { model.Step!(state, call) }) with
        {
            OutputMatches = model.OutputMatches,
            IsReadOnly = model.IsReadOnly,
        };
        for (var round = 0; round < 4000; round++)
        {
            var history = new Operation<Register, object?>[random.Between(1, 7)];
            for (var i = 0; i < history.Length; i++)
            {
                var (call, invoked) = (
                    new Register((Verb)random.Below(3), random.Between(0, 2), random.Between(0, 2)),
                    random.Between(0, 9)
                );
                object output = call.Verb == Verb.Read ? random.Between(0, 2) : random.Chance(0.5);
                history[i] = new(i, call, output, invoked, invoked + random.Between(0, 4), (CallOutcome)Math.Max(0, random.Between(-6, 2)));
            }

            var result = model.Check(history, Histories.Patient);
            if (result.Counts.Known == 0)
            {
                continue;
            }

            Assert.Equal(SomeOrderFits(0, [.. history]) ? Verdict.Linearizable : Verdict.NotLinearizable, result.Verdict);
            Assert.Equal(result.Verdict, twin.Check(history).Verdict);
            Assert.Equal(result.Verdict == Verdict.Linearizable, SomeOrderFits(0, [.. result.Counterexample.Select(at => history[at])]));
            result.WriteHtml(TextWriter.Null);
            verdicts[(int)result.Verdict]++;
        }

        Assert.True(verdicts[1] > 400 && verdicts[2] > 400, "both verdicts occur");

        bool SomeOrderFits(int state, ImmutableList<Operation<Register, object?>> rest) =>
            !rest.Exists(one => one.IsKnown)
            || rest.Exists(one =>
                one.Outcome != CallOutcome.Failed
                && !rest.Exists(other => other.IsKnown && other.Returned < one.Invoked)
                && model.Step!(state, one.Input) is var (next, output)
                && (!one.IsKnown || model.Matches(one.Input, output, one.Output))
                && SomeOrderFits(next, rest.Remove(one))
            );
    }

    [Fact]
    public void A_stale_read_is_reduced_to_both_writes_and_the_read()
    {
        var noise = Enumerable
            .Range(10, 200)
            .SelectMany(i => new (Register, object?)[] { (Register.Write(i), null), (Register.Read(), i) });
        var result = Model
            .Register<int>()
            .InTurn([.. noise, (Register.Write(1), "ok"), (Register.Write(2), "ok"), (Register.Read(), 1), .. noise]);
        Assert.Equal([400, 401, 402], result.Counterexample);
        Assert.Equal(
            """
            not linearizable: no valid order exists for 3 of 803 operations
            calls: 803 known, 0 failed, 0 unknown, 0 overlapping
              #400, client 1, time 800..801: write 1 -> "ok"
              #401, client 2, time 802..803: write 2 -> "ok"
              #402, client 0, time 804..805: read -> 1
            the closest order, from state 0:
              1. write 1 -> "ok": state 1
              2. write 2 -> "ok": state 2
              3. read -> 1: the model returns 2 here
            """.ReplaceLineEndings("\n"),
            Assert.Throws<LinearizabilityException>(result.EnsureLinearizable).Message
        );
    }

    [Fact]
    public void A_reordered_queue_is_reduced_to_two_values()
    {
        var enqueues = Enumerable.Range(0, 500).Select(i => (QueueCall<int>.Enqueue(i), (object?)null));
        var dequeues = Enumerable.Range(0, 500).Select(i => (QueueCall<int>.Dequeue(), (object?)(i is 70 or 71 ? 141 - i : i)));
        var result = Model.Queue<int>().InTurn([.. enqueues, .. dequeues]);
        Assert.Equal([70, 71, 570, 571], result.Counterexample);
        Assert.EndsWith("dequeue -> 71: the model returns 70 here", result.Explanation, StringComparison.Ordinal);
    }

    [Fact]
    public void States_and_outputs_are_compared_by_content()
    {
        var model = Model.Create([], (ImmutableDictionary<string, int> state, string key) =>
            (state.SetItem(key, 1), new Page([.. state.Keys.Order(StringComparer.Ordinal)]))
        );
        Assert.Equal(Verdict.Linearizable, model.InTurn(("a", new([])), ("b", new(["a"]))).Verdict);
        Assert.Contains("returns Page([\"a\"])", model.InTurn(("a", new([])), ("b", new(["b"]))).Explanation, StringComparison.Ordinal);
        Assert.True(model.StateComparer.Equals(model.Initial.Add("a", 1).Add("b", 2), model.Initial.Add("b", 2).Add("a", 1)));
    }

    [Fact]
    public void A_read_decides_between_several_outcomes()
    {
        // A toss does not show its side, and a look does.
        var coin = Model.Nondeterministic(0, (int side, string call) => call == "toss" ? [(0, -1), (1, -1)] : new[] { (side, side) });
        Assert.Equal(Verdict.Linearizable, coin.InTurn(("toss", -1), ("look", 1), ("look", 1)).Verdict);
        Assert.Equal(Verdict.NotLinearizable, coin.InTurn(("toss", -1), ("look", 1), ("look", 0)).Verdict);
    }

    [Fact]
    public void Mistakes_in_a_model_or_a_history_are_named()
    {
        var mutating = Model.Create([], (List<int> state, int value) =>
        {
            state.Add(value);
            return (state, state.Count);
        });
        Assert.Contains(
            "changed copy",
            Assert.Throws<InvalidOperationException>(() => mutating.InTurn((1, 1))).Message,
            StringComparison.Ordinal
        );
        var counter = Model.Counter() with { IsReadOnly = _ => true };
        Assert.Throws<InvalidOperationException>(() => counter.InTurn((CounterCall.Add(1), 1)));
        Assert.Throws<ArgumentException>(() => Model.Counter().Check([new(0, CounterCall.Read(), 0, Invoked: 2, Returned: 1)]));
    }

    [Fact]
    public void A_hard_partition_is_undecided_within_each_budget_and_hides_no_failure()
    {
        var model = Model.Create("", (string state, (int Key, char Letter) call) => (state + call.Letter, state.Length < 40)) with
        {
            PartitionKey = call => call.Key,
        };
        var hard = Enumerable.Range(0, 40).Select(i => new Operation<(int, char), bool>(i, (0, (char)('A' + i)), i > 0, 0, 1)).ToArray();
        var little = new CheckOptions { MemoryBytesMax = 100_000 };
        Assert.Contains(
            "its time budget",
            model.Check(hard, new() { Timeout = TimeSpan.FromTicks(1) }).Explanation,
            StringComparison.Ordinal
        );
        Assert.Contains("its memory budget", model.Check(hard, little).Explanation, StringComparison.Ordinal);
        Assert.Throws<OperationCanceledException>(() => model.Check(hard, null, new(canceled: true)));
        var wrong = Enumerable.Range(0, 50).Select(i => new Operation<(int, char), bool>(0, (1, 'x'), false, 2 * i, 2 * i));
        Assert.Equal([40], model.Check([.. hard, .. wrong], little with { MinimizeTimeout = TimeSpan.FromMinutes(1) }).Counterexample);
    }

    [Fact]
    public async Task The_recorder_takes_concurrent_calls_with_each_outcome()
    {
        var (recorder, count) = (new Recorder<CounterCall, long?>(), 0L);
        await Task.WhenAll(
            Enumerable
                .Range(0, 4)
                .Select(client =>
                    Task.Run(() =>
                    {
                        for (var i = 0; i < 500; i++)
                        {
                            recorder.Record(client, CounterCall.Add(1), () => Interlocked.Increment(ref count));
                        }
                    })
                )
        );
        var failed = recorder.Begin(0, CounterCall.Add(100));
        failed.Fail();
        Assert.Throws<InvalidOperationException>(() => failed.Complete(1));
        await Assert.ThrowsAsync<TimeoutException>(() => recorder.RecordAsync(1, CounterCall.Add(7), () => throw new TimeoutException()));
        recorder.Record(2, CounterCall.Read(), () => 2000);
        recorder.Record(2, CounterCall.Read(), () => 2007);
        Model.Counter().Check(recorder.ToHistory()).EnsureLinearizable();
        recorder.Record(2, CounterCall.Read(), () => 2107);
        Assert.Equal(Verdict.NotLinearizable, Model.Counter().Check(recorder.ToHistory()).Verdict);
    }

    [Theory]
    [InlineData(2, 2, 5, null)]
    [InlineData(2, 2, 0, "should have returned 5")]
    [InlineData(2, 1, 0, "returned before")]
    public void A_certificate_holds_only_for_a_valid_order(ulong written, ulong read, int value, string? fault)
    {
        Certified<Register, object?>[] replies =
        [
            new(new(0, Register.Read(), value, 2, 3), read),
            new(new(0, Register.Write(5), null, 0, 1), written),
        ];
        var found = Certificate.FindFault(Model.Register<int>(), replies);
        Assert.True(fault is null ? found is null : found!.Contains(fault, StringComparison.Ordinal), found);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(997)]
    public void A_certificate_does_not_depend_on_the_order_of_its_replies(int stride)
    {
        const int Count = 3000;
        var replies = new Certified<Register, object?>[Count];
        for (var i = 0; i < Count; i++)
        {
            // Each write is followed by two reads at its index.
            var (call, output) = i % 3 == 0 ? (Register.Write(i / 3), null) : (Register.Read(), (object?)(i / 3));
            replies[i * stride % Count] = new(new(0, call, output, 2 * i, (2 * i) + 1), (ulong)(i / 3));
        }

        Assert.Null(Certificate.FindFault(Model.Register<int>(), replies));
        replies[3 * stride % Count] = replies[3 * stride % Count] with { Index = 0 };
        Assert.Equal("two operations claim log entry 0", Certificate.FindFault(Model.Register<int>(), replies));
    }

    private sealed record Page(string[] Keys);
}
