using FsCheck;
using FsCheck.Fluent;
using Wetware.Core;
using Wetware.Linearizability.Values;

namespace Wetware.Linearizability.Fuzzing;

/// <summary>
/// Generates random test programs. It applies calls to the model, to learn which would block and which make the object larger or smaller.
/// </summary>
internal sealed class ProgramSource<TState, TInput, TOutput>(
    Model<TState, TInput, TOutput> model,
    Gen<TInput> calls,
    int clientsMax,
    int callsMax
)
{
    /// <summary>The number of random calls from which one is chosen at each step of filling the object.</summary>
    private const int FillChoices = 6;

    /// <summary>The number of initial programs that are kept small, so that a simple bug needs little shrinking.</summary>
    private const int SmallPrograms = 40;

    private readonly Dictionary<ValueTuple<object?>, TState> _states = [with(new ValueComparer<ValueTuple<object?>>())];
    private readonly Fingerprints _prints = new();

    /// <param name="random">The source of all random choices.</param>
    /// <param name="progress">The progress of the test, from 0 to 1. The generated values grow with it.</param>
    public ConcurrentProgram<TInput> Draw(Prng random, double progress) =>
        Unblocked(ConcurrentProgram<TInput>.Draw(calls, random, clientsMax, callsMax, progress));

    /// <summary>
    /// Draws a program whose shape depends on its sequence number and on chance: small or large, on a fresh or a filled object, and
    /// sometimes with only a few distinct calls, which conflict more often.
    /// </summary>
    public ConcurrentProgram<TInput> DrawVaried(Prng random, int number, int fillCallsMax)
    {
        var isSmall = number < SmallPrograms;
        var (isFilled, size) = (!isSmall && number % 4 == 0, Math.Pow(random.NextDouble(), 3));
        var some = number % 4 == 1 ? Gen.Elements(calls.Sample(random.Between(2, 5), new Rnd(random.Next()), 10)) : calls;
        var program = ConcurrentProgram<TInput>.Draw(
            some,
            random.Fork(),
            clientsMax,
            isSmall ? Math.Min(2, callsMax) : callsMax,
            isFilled ? 1 : size
        );
        if (!isFilled)
        {
            return Unblocked(random.Chance(0.15) ? program with { Before = [] } : program);
        }

        // Often fill the object to a power of two or just below, because that is where collections tend to resize.
        var exponent = random.NextDouble() * Math.Log2(fillCallsMax + 1);
        var count = random.Chance(0.5) ? (int)Math.Pow(2, exponent) : (1 << (int)Math.Ceiling(exponent - 0.1)) - random.Between(0, 2);
        var first = Fill(calls, Math.Min(count, fillCallsMax), ref random);

        // An item lost in a resize shows only when it is read, so half of the programs end with calls that empty the object.
        var (clients, last) = (program.Clients.SelectMany(static client => client).ToArray(), new List<TInput>(program.After));
        Array.ForEach(clients, call => Apply(call));
        for (var left = random.Chance(0.5) ? first.Count + clients.Length : 0; left > 0; left--)
        {
            var call = calls.Sample(FillChoices, new Rnd(random.Next()), ConcurrentProgram<TInput>.SizeMax).MinBy(Growth)!;
            last.AddRange(Apply(call) ? [call] : []);
        }

        return new([.. first], program.Clients, [.. last, .. model.PartitionKey is null ? [] : clients.SelectMany(ReadOf)]);

        IEnumerable<TInput> ReadOf(TInput call) =>
            calls
                .Sample(200, new Rnd(random.Next()), ConcurrentProgram<TInput>.SizeMax)
                .Where(other => model.IsReadOnly?.Invoke(other) != false && _states.Comparer.Equals(KeyOf(other), KeyOf(call)))
                .Take(1);
    }

    /// <summary>Like <see cref="DrawVaried"/>, but each eighth program overlaps the calls at a boundary of the object's behaviour.</summary>
    public ConcurrentProgram<TInput> DrawGuided(Prng random, int number, IFeedback<TInput> feedback)
    {
        var program = DrawVaried(random.Fork(), number, feedback.FillCallsMax);
        if (number < SmallPrograms || number % 8 != 2)
        {
            return program;
        }

        var some = calls.Sample(1 << random.Between(0, 7), new Rnd(random.Next()), ConcurrentProgram<TInput>.SizeMax);
        var sequence = Fill(Gen.Elements(some), feedback.FillCallsMax, ref random).ToArray();
        return program.AtBranch(feedback.FindBoundary(sequence), random, static _ => true);
    }

    private List<TInput> Fill(Gen<TInput> source, int count, ref Prng random)
    {
        var (first, choices) = (new List<TInput>(), random.Chance(0.8) ? FillChoices : 1);
        _states.Clear();
        for (var left = count; left > 0; left--)
        {
            var call = source.Sample(choices, new Rnd(random.Next()), ConcurrentProgram<TInput>.SizeMax).MaxBy(Growth)!;
            first.AddRange(Apply(call) ? [call] : []);
        }

        return first;
    }

    private ConcurrentProgram<TInput> Unblocked(ConcurrentProgram<TInput> program)
    {
        _states.Clear();
        return model is { MayBlock: null, Outcomes: null } ? program : program with { Before = Array.FindAll(program.Before, Apply) };
    }

    private ValueTuple<object?> KeyOf(TInput call) => new(model.PartitionKey?.Invoke(call));

    /// <summary>
    /// How much a call grows the model's state. Leaving the initial state counts as growth, so that writing a new key of a map counts too.
    /// </summary>
    private int Growth(TInput call)
    {
        return Next(call) is [var next] ? Weight(next) - Weight(_states.GetValueOrDefault(KeyOf(call), model.Initial)) : 0;

        int Weight(TState state) => _prints.Of(state).Size + (model.StateComparer.Equals(state, model.Initial) ? 0 : 1);
    }

    /// <returns>False if the call would block.</returns>
    private bool Apply(TInput call)
    {
        if (Next(call) is not [var next])
        {
            return false;
        }

        _states[KeyOf(call)] = next;
        return true;
    }

    /// <summary>Returns an array with one possible state after the call; empty if the call would block.</summary>
    private TState[] Next(TInput call)
    {
        var state = _states.GetValueOrDefault(KeyOf(call), model.Initial);
        var before = _prints.Of(state);
        TState[] next = model.Blocks(state, call) ? [] : [model.OutcomesOf(state, call).First().State];
        return before == _prints.Of(state) ? next : throw Fingerprints.ChangedBy(call);
    }
}
