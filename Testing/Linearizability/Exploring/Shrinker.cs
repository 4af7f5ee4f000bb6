using Wetware.Core;
using Wetware.Linearizability.Engine;
using Wetware.Linearizability.Fuzzing;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Exploring;

/// <summary>
/// Shrinks a failure: first its calls, then its thread switches. Each simpler program is tried with the failing schedule first, and
/// then with random schedules.
/// </summary>
internal sealed class Shrinker<TInput, TOutput>(
    Exploration<TInput, TOutput> exploration,
    Failure<TInput> first,
    ulong seed,
    int budget,
    int clientsMax
)
{
    /// <summary>
    /// A program with at most this many calls is not mutated (changed at random; see <c>Mutations</c>): it is small enough.
    /// </summary>
    private const int FewCalls = 4;

    /// <summary>A program with more calls than this is not mutated: it probably needs them to fill the object.</summary>
    private const int ManyCalls = 16;

    /// <summary>How many mutations are tried before giving up, for each call beyond <c>FewCalls</c>.</summary>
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
            Descend(FewerAndSimpler, schedules: 0);
            Descend(Simpler, QuickSchedules);
            ShrinkSwitches();
        }

        // Search for other failing schedules of the same program: one of them may shrink to fewer switches.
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

        // If deposits of 11 in all precede Withdraw(11), none can go unless the withdrawal shrinks in the same step.
        IEnumerable<ConcurrentProgram<PlannedCall<TInput>>> FewerAndSimpler(ConcurrentProgram<PlannedCall<TInput>> program) =>
            program.Count is > FewCalls and <= ManyCalls ? program.Shrink(static _ => []).SelectMany(Simpler) : [];
    }

    private void Descend(
        Func<ConcurrentProgram<PlannedCall<TInput>>, IEnumerable<ConcurrentProgram<PlannedCall<TInput>>>> candidates,
        int schedules
    )
    {
        while (
            candidates(_least.Program)
                .TakeWhile(_ => HasBudget)
                .Where(program => exploration.Allows(program.Select(static (call, _) => call.Input)))
                .Select(Try)
                .FirstOrDefault(static failure => failure is not null)
                is { } smaller
        )
        {
            _least = smaller;
        }

        Failure<TInput>? Try(ConcurrentProgram<PlannedCall<TInput>> program) =>
            exploration.Try(program, new ReplayStrategy(_least.Switches), _least.Seed) ?? exploration.Search(program, schedules);
    }

    /// <summary>
    /// Random smaller programs, to escape a local minimum. Each drops one or two calls, and may move or replace others. For
    /// example, a push may be removable only together with its pop.
    /// </summary>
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

    /// <summary>
    /// Smaller programs in which one setup call moves to a new concurrent client, and one other call is removed. The extra
    /// concurrency may trigger the same bug with fewer calls.
    /// </summary>
    private IEnumerable<ConcurrentProgram<PlannedCall<TInput>>> MoreConcurrent(ConcurrentProgram<PlannedCall<TInput>> program) =>
        from moved in program.Before
        where program.Count is > FewCalls and <= ManyCalls && program.Clients.Length < clientsMax
        from removed in program.Clients.SelectMany(static calls => calls).Concat(program.After)
        let rest = Array.ConvertAll(program.Parts, calls => Array.FindAll(calls, call => call.Id != moved.Id && call.Id != removed.Id))
        let thread = program.Clients.Select(static calls => calls[0].Thread).DefaultIfEmpty().Max() + 1
        select ConcurrentProgram<PlannedCall<TInput>>.Of([.. rest[..^1], [moved with { Thread = thread }], rest[^1]]);

    /// <summary>
    /// Removes thread switches from the failing schedule. This phase has a budget of its own, so that a long search for fewer calls
    /// still ends with a short schedule.
    /// </summary>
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
