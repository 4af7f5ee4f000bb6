using Wetware.Core;
using Wetware.Linearizability.Engine;
using Wetware.Linearizability.Fuzzing;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Exploring;

/// <summary>Shrinks the calls of a failure, and then its switches. A simpler program gets the failing schedule first, and then random ones.</summary>
internal sealed class Shrinker<TState, TInput, TOutput>(
    Exploration<TState, TInput, TOutput> exploration,
    Failure<TInput> first,
    ulong seed,
    int budget,
    int clientsMax
)
{
    /// <summary>A program of this size is not worth mutating.</summary>
    private const int FewCalls = 4;

    /// <summary>Nor is a larger one than this, which needs its calls to fill the object.</summary>
    private const int ManyCalls = 16;

    /// <summary>Mutations in a row that may pass, for each call beyond the few.</summary>
    private const int MutationsPerCall = 100;

    private const int QuickSchedules = 20;
    private const int ThoroughSchedules = 200;

    private readonly long _end = exploration.Effort + budget;
    private Failure<TInput> _least = first;
    private Prng _random = new(seed);

    private bool HasBudget => exploration.Effort < _end;

    public Failure<TInput> Shrink(Func<TInput, IEnumerable<TInput>>? simpler)
    {
        ShrinkSwitches();
        if (simpler is not null)
        {
            Descend(Simpler, schedules: 0);
            Descend(Simpler, QuickSchedules);
            Descend(static program => program.Shrink(static _ => []), ThoroughSchedules);
            Descend(Mutations, QuickSchedules);
            Descend(MoreConcurrent, 2 * ThoroughSchedules);
            Descend(Simpler, QuickSchedules);
            ShrinkSwitches();
        }

        // Another way into the failure may need fewer switches.
        for (var round = 0; round < 8 && _least.Switches.Length > 1 && HasBudget; round++)
        {
            var before = _least;
            _least = exploration.Search(before.Program, ThoroughSchedules) ?? before;
            ShrinkSwitches();
            _least = _least.Switches.Length < before.Switches.Length ? _least : before;
        }

        return _least;

        IEnumerable<ConcurrentProgram<PlannedCall<TInput>>> Simpler(ConcurrentProgram<PlannedCall<TInput>> program) =>
            program.Shrink(call => simpler(call.Input).Select(input => call with { Input = input }));
    }

    private void Descend(
        Func<ConcurrentProgram<PlannedCall<TInput>>, IEnumerable<ConcurrentProgram<PlannedCall<TInput>>>> candidates,
        int schedules
    )
    {
        while (
            candidates(_least.Program).TakeWhile(_ => HasBudget).Select(Try).FirstOrDefault(static failure => failure is not null)
                is { } smaller
        )
        {
            _least = smaller;
        }

        Failure<TInput>? Try(ConcurrentProgram<PlannedCall<TInput>> program) =>
            exploration.Try(program, new ReplayStrategy(_least.Switches), _least.Seed) ?? exploration.Search(program, schedules);
    }

    /// <summary>Ways out of a local minimum: a push may only go together with its pop, or if another call changes its place or its kind.</summary>
    private IEnumerable<ConcurrentProgram<PlannedCall<TInput>>> Mutations(ConcurrentProgram<PlannedCall<TInput>> program)
    {
        for (var left = program.Count > ManyCalls ? 0 : MutationsPerCall * (program.Count - FewCalls); left > 0; left--)
        {
            var calls = program.Parts.SelectMany(static (part, number) => part.Select(call => (Part: number, Call: call))).ToList();
            var inputs = calls.ConvertAll(static one => one.Call.Input);
            for (var removed = _random.Between(1, 2); removed > 0; removed--)
            {
                calls.RemoveAt(_random.Between(0, calls.Count - 1));
            }

            for (var changed = _random.Between(0, 2); changed > 0; changed--)
            {
                var at = _random.Between(0, calls.Count - 1);
                calls[at] = _random.Chance(0.5)
                    ? (_random.Between(0, program.Clients.Length + 1), calls[at].Call)
                    : (calls[at].Part, calls[at].Call with { Input = inputs[_random.Between(0, inputs.Count - 1)] });
            }

            yield return ConcurrentProgram<PlannedCall<TInput>>.Of([
                .. program.Parts.Select(
                    (part, number) =>
                        calls
                            .Where(one => one.Part == number)
                            .Select(one => one.Call with { Thread = part.FirstOrDefault().Thread })
                            .ToArray()
                ),
            ]);
        }
    }

    /// <summary>A call that prepares the object may do more harm as a client of its own, so that another call can go.</summary>
    private IEnumerable<ConcurrentProgram<PlannedCall<TInput>>> MoreConcurrent(ConcurrentProgram<PlannedCall<TInput>> program) =>
        from moved in program.Before
        where program.Count is > FewCalls and <= ManyCalls && program.Clients.Length < clientsMax
        from removed in program.Clients.SelectMany(static calls => calls).Concat(program.After)
        let rest = Array.ConvertAll(program.Parts, calls => Array.FindAll(calls, call => call.Id != moved.Id && call.Id != removed.Id))
        let thread = program.Clients.Select(static calls => calls[0].Thread).DefaultIfEmpty().Max() + 1
        select ConcurrentProgram<PlannedCall<TInput>>.Of([.. rest[..^1], [moved with { Thread = thread }], rest[^1]]);

    /// <summary>This has a share of its own, so that a long search for fewer calls still ends with a short schedule.</summary>
    private void ShrinkSwitches()
    {
        var end = exploration.Effort + (budget / 8);
        _ = DeltaDebugging.Minimize(_least.Switches, StillFails, Budget.Unlimited);

        bool StillFails(Switch[] fewer)
        {
            var failure = exploration.Effort < end ? exploration.Try(_least.Program, new ReplayStrategy(fewer), _least.Seed) : null;
            _least = failure ?? _least;
            return failure is not null;
        }
    }
}
