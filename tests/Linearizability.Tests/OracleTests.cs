using System.Collections.Immutable;
using FsCheck;
using FsCheck.Fluent;
using Wetware.Linearizability.Engine;
using Property = Wetware.Testing.Property;

namespace Wetware.Linearizability.Tests;

/// <summary>
/// Compares the checker's verdict for each model with that of trying every order of the calls. This covers the model's monitor (a faster
/// check for that model alone), its pruning and its partitions.
/// </summary>
public sealed class OracleTests
{
    private static readonly Gen<Draw> Draws =
        from kind in Gen.Choose(0, 59)
        from value in Gen.Choose(0, 5)
        from other in Gen.Choose(0, 5)
        from gap in Gen.Elements(0, 0, 1, 3)
        from early in Gen.Elements(0, 0, 1, 4)
        from late in Gen.Elements(0, 0, 1, 4)
        from fate in Gen.Choose(0, 15)
        select new Draw(kind, value, other, gap, early, late, fate);

    [Fact]
    public void Registers()
    {
        Compare(Model.Register(-1), (one, at) => new((Verb)(one.Kind % 2), at));
        Compare(Model.Register(0), (one, _) => new((Verb)(one.Kind % 2), one.Value % 3));
        Compare(Model.CasRegister(0), (one, _) => new((Verb)(one.Kind % 3), one.Value, one.Other % 3));
        Compare(Model.MultiRegister<int, int>(), (one, at) =>
            [new((Verb)(one.Kind % 2), one.Value % 2, at), new((Verb)(one.Kind % 3 % 2), one.Other % 2, at)]
        );
    }

    [Fact]
    public void Maps()
    {
        Verb[] verbs = [Verb.Read, Verb.Write, Verb.Append, Verb.Read, Verb.CompareAndSwap, Verb.Remove];
        Compare(Model.Map<int, int>(), (one, at) => new(verbs[one.Kind % 2], one.Value % 3, at));
        Compare(Model.Map<int, string>(""), (one, at) => new(verbs[one.Kind % 4], 0, $"{at}"));
        Compare(Model.Map<int, string>(), (one, _) => new(verbs[one.Kind % 6], one.Kind / 45, $"{one.Value}", $"{one.Other % 2}"));
    }

    [Fact]
    public void Sets()
    {
        Verb[] verbs = [Verb.Read, Verb.Add, Verb.Remove, Verb.Contains];
        Compare(Model.Set<int>(), (one, _) => new(verbs[1 + (one.Kind % 3)], one.Value / 5));
        Compare(Model.Set<int>(readsAll: true), (one, at) => new(verbs[one.Kind % 2], at));
        Compare(Model.Set<int>(readsAll: true), (one, _) => new(verbs[one.Kind % 4], one.Value % 3));
    }

    [Fact]
    public void Queues()
    {
        foreach (var model in new[] { Model.Queue<int>(), Model.UnorderedQueue<int>() })
        {
            Compare(model, (one, at) => one.Kind % 2 == 0 ? new(Verb.Enqueue, at) : new(Verb.Dequeue));
            Compare(model, (one, _) => one.Kind % 2 == 0 ? new(Verb.Enqueue, one.Value % 2) : new(Verb.Dequeue));
        }
    }

    [Fact]
    public void Counters_locks_and_models_of_users()
    {
        Compare(Model.Counter(), (one, _) => CounterCall.Add((one.Value % 3) - 1));
        Compare(Model.Lock(), (one, _) => new(Verb.Acquire + (one.Kind % 2), one.Value % 2));
        Compare(
            Model.Nondeterministic(0, (int state, int call) =>
                call == 0 ? [(state, state)] : new[] { (call, 0), (state + 1, call % 2) }
            ) with
            {
                IsReadOnly = call => call == 0,
            },
            (one, _) => one.Value % 3
        );

        // This model returns the oldest element. So two of its states can be equal as sets, and still behave differently.
        Compare(
            Model.Create([], (HashSet<int> state, int call) =>
                (new HashSet<int>(state.Where(one => one != call).Append(call)), state.FirstOrDefault())
            ),
            (one, _) => one.Value % 3
        );
    }

    private static void Compare<TState, TInput, TOutput>(Model<TState, TInput, TOutput> model, Func<Draw, int, TInput> call)
    {
        var verdicts = new HashSet<Verdict>();
        Property.Check(
            Draws,
            draws =>
            {
                var history = Record(model, draws, call);
                foreach (var keepsClientOrder in new[] { false, true })
                {
                    var checker = new PartitionChecker<TState, TInput, TOutput>(model, keepsClientOrder);
                    var expected = Fits(model, history, keepsClientOrder, [], [.. Enumerable.Range(0, history.Length)])
                        ? Verdict.Linearizable
                        : Verdict.NotLinearizable;
                    var result = Checker.Check(checker, history, default, Histories.Patient, Budget.Unlimited);
                    Assert.Equal(result.Counts.Known == 0 ? Verdict.Undecided : expected, result.Verdict);
                    Assert.True(
                        expected == Verdict.Linearizable || !Fits(model, history, keepsClientOrder, [], [.. result.Counterexample]),
                        "the counterexample fails"
                    );
                    var parts = Partition
                        .Split(history, at => (null, model.PartitionKey?.Invoke(history[at].Input)), Budget.Unlimited)
                        .Select(part => part.Of(history));
                    foreach (var part in checker.Monitor is null ? [] : parts)
                    {
                        // Test the monitor and the search separately. In a full check, either one can hide a bug of the other.
                        var order = new List<int>();
                        Assert.True(
                            checker.Monitor!.Check(part, order, Budget.Unlimited) != Verdict.Linearizable
                                || (
                                    Witness.IsInTime(part, order)
                                    && Witness.Replays(model, part, order, model.StateComparer, Budget.Unlimited)
                                    && checker.Monitor.Replays(part, order) != false
                                )
                        );
                        Assert.Equal(checker.Check(part, Budget.Unlimited), checker.Search(part, Budget.Unlimited));
                    }

                    verdicts.Add(expected);
                }
            },
            cases: 400,
            steps: 9
        );
        Assert.Equal(2, verdicts.Count);
    }

    /// <summary>Runs the calls on a system that sometimes forgets one, and has a coarse clock.</summary>
    private static Operation<TInput, TOutput>[] Record<TState, TInput, TOutput>(
        Model<TState, TInput, TOutput> model,
        Draw[] draws,
        Func<Draw, int, TInput> call
    )
    {
        var (history, states, time) = (new List<Operation<TInput, TOutput>>(), new Dictionary<object, TState>(), 0);
        foreach (var (at, draw) in draws.Index())
        {
            var input = call(draw, at);
            var key = model.PartitionKey?.Invoke(input) ?? 0;
            var outcomes = model.OutcomesOf(states.GetValueOrDefault(key, model.Initial), input).ToArray();
            var (next, output) = outcomes[draw.Other % outcomes.Length];
            if (draw.Fate % 4 != 1)
            {
                states[key] = next;
            }

            time += draw.Fate == 15 ? -2 : draw.Gap;
            var client = Enumerable
                .Range(draw.Other % 2, 20)
                .First(id =>
                    !history.Exists(one => one.Client == id && (one.Returned > time - draw.Early || one.Outcome == CallOutcome.Unknown))
                );
            var outcome = draw.Fate switch
            {
                0 => CallOutcome.Failed,
                < 5 => CallOutcome.Unknown,
                _ => CallOutcome.Known,
            };
            history.Add(new(client, input, output, time - draw.Early, time + draw.Late, outcome));
        }

        return [.. history];
    }

    private static bool Fits<TState, TInput, TOutput>(
        Model<TState, TInput, TOutput> model,
        Operation<TInput, TOutput>[] all,
        bool keepsClientOrder,
        ImmutableDictionary<object, TState> states,
        ImmutableList<int> rest
    ) =>
        !rest.Exists(at => all[at].IsKnown)
        || rest.Exists(at =>
            all[at] is { Outcome: not CallOutcome.Failed } one
            && !rest.Exists(other =>
                all[other].IsKnown
                && (all[other].Returned < one.Invoked || (keepsClientOrder && other < at && all[other].Client == one.Client))
            )
            && (model.PartitionKey?.Invoke(one.Input) ?? 0) is var key
            && model
                .OutcomesOf(states.TryGetValue(key, out var state) ? state : model.Initial, one.Input)
                .Any(next =>
                    (!one.IsKnown || model.Matches(one.Input, next.Output, one.Output!))
                    && Fits(model, all, keepsClientOrder, states.SetItem(key, next.State), rest.Remove(at))
                )
        );

    private sealed record Draw(int Kind, int Value, int Other, int Gap, int Early, int Late, int Fate);
}
